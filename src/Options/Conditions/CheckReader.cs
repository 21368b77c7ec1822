using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Options;

/// <summary>Reads the <c>checks</c> of a node or agent file.</summary>
internal static class CheckReader
{
    public static readonly NumberMember Interval = new("interval_seconds", 86_400, 60);
    public static readonly NumberMember Timeout = new("timeout_seconds", 3600, 45);
    public static readonly NumberMember Attempts = new("attempts", 100, 3);
    public static readonly ChoiceMember ExitCodes = new("exit_codes", ["nagios", "nhc", "npd"]);
    public static readonly ChoiceMember Unknown = new("unknown_severity", [.. ConditionRule.Severities]);
    public static readonly ChoiceMember Max = new("max_severity", [.. ConditionRule.Severities]);

    private static readonly JsonMemberForm Name = new("name", DnsLabel.Form, "\"scratch\"");
    private static readonly JsonMemberForm Command = new(
        "command",
        "a list of strings: the program's path and its arguments",
        """["/usr/sbin/nhc", "MARK_OFFLINE=0"]"""
    );
    private static readonly JsonMemberForm[] Forms =
    [
        Name,
        Command,
        Interval.Form,
        Timeout.Form,
        Attempts.Form,
        ExitCodes.Form,
        Unknown.Form,
        Max.Form,
    ];

    public static List<Said<CheckSetting>> Read(JsonMembers file, JsonMemberForm form, ProblemList problems)
    {
        var items = file.Get<JsonTree.Array>(form)?.Items ?? [];
        if (items.Count > CheckSetting.CountMax)
        {
            problems.Add(items[^1].Offset, Option, $"there are {items.Count} checks", form.Expected, "merge some");
        }

        return
        [
            .. items
                .Take(CheckSetting.CountMax)
                .Select(item => file.As<JsonTree.Object>(item, "an item of checks", form))
                .OfType<JsonTree.Object>()
                .Select(tree => Read(tree, problems))
                .OfType<Said<CheckSetting>>(),
        ];
    }

    private static Said<CheckSetting>? Read(JsonTree.Object tree, ProblemList problems)
    {
        var members = new JsonMembers(tree, "a check", Forms, problems);
        var reader = new MemberReader(members, problems);
        var check = new CheckSetting(members.GetLabel(Name) ?? "", ReadCommand(members, problems));
        check = check with
        {
            IntervalSeconds = reader.Read(Interval) ?? check.IntervalSeconds,
            TimeoutSeconds = reader.Read(Timeout) ?? check.TimeoutSeconds,
            Attempts = reader.Read(Attempts) ?? check.Attempts,
            ExitCodes = reader.Read(ExitCodes) ?? check.ExitCodes,
            UnknownSeverity = reader.Read(Unknown) ?? check.UnknownSeverity,
            MaxSeverity = reader.Read(Max) ?? check.MaxSeverity,
        };
        return check.Name.Length == 0 || check.Command.IsEmpty ? null : new(check, problems.At(tree.Offset));
    }

    private static ImmutableArray<string> ReadCommand(JsonMembers members, ProblemList problems)
    {
        if (members.Get<JsonTree.Array>(Command) is not { } list)
        {
            return [];
        }

        var wrong = list.Items.FirstOrDefault(item =>
            item is not JsonTree.Text text || text.Value.Contains('\0', StringComparison.Ordinal)
        );
        if (wrong is null && list.Items is [JsonTree.Text { Value.Length: > 0 }, ..])
        {
            return [.. list.Items.Cast<JsonTree.Text>().Select(text => text.Value)];
        }

        problems.Add(
            (wrong ?? list).Offset,
            Option,
            $"a check: command has {wrong?.Shown ?? "no program"}",
            Command.Expected,
            $"for example: {Command.Example}"
        );
        return [];
    }
}
