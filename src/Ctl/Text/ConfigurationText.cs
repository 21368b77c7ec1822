using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Text;

/// <summary>One node's digests and checks, for <c>nodes show</c>.</summary>
internal static class ConfigurationText
{
    private const ulong CurrentWithinMs = 5000;

    public static string Digests(NodeConfiguration configuration, NodeRole role)
    {
        var own = $"rules {Shown(configuration.RulesDigest)}, checks {Shown(configuration.ChecksDigest)}";
        return role == NodeRole.Agent
            ? own
            : $"{own}, channels {Shown(configuration.ChannelsDigest)}, handlers {Shown(configuration.HandlersDigest)}";

        static string Shown(string digest) => digest.Length > 0 ? digest : "none";
    }

    /// <param name="configuration">Null: the node has not reported it.</param>
    public static void WriteChecks(Page page, NodeConfiguration? configuration)
    {
        if (configuration is null)
        {
            page.Line("checks unknown: the node has not reported them in this boot", Tone.Uneasy);
            return;
        }

        if (configuration.AgeMs > CurrentWithinMs)
        {
            page.Line(
                $"the node did not answer; this is its report of {Spans.OfMs(configuration.AgeMs)} ago",
                Tone.Uneasy
            );
        }

        if (configuration.Checks.Count == 0)
        {
            page.Line("no checks are configured");
            return;
        }

        var sheet = new Sheet("CHECK", "RESULT", "LAST RUN", "INTERVAL", "REASON");
        foreach (var check in configuration.Checks)
        {
            var tone = check.Passed ? Tone.Good : Tone.Bad;
            sheet.Add(
                Printable.Of(check.Name),
                new Cell(CheckJson.ResultOf(check), check.HasLastRunAgeMs ? tone : Tone.Uneasy),
                check.HasLastRunAgeMs ? $"{Spans.OfMs(check.LastRunAgeMs + configuration.AgeMs)} ago" : "",
                Spans.OfMs(check.IntervalSeconds * 1000UL),
                Printable.Of(check.Reason)
            );
        }

        page.Table(sheet);
    }
}
