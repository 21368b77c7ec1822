using System.CommandLine;
using ClusterRas.Ctl.Text;

namespace ClusterRas.Ctl.Commands;

/// <summary>An option that takes a timestamp or an age. UTC is the default zone, as in rasctl's output.</summary>
internal static class TimeOption
{
    public static Option<DateTimeOffset?> Create(string name, string description, TimeProvider clock) =>
        new(name)
        {
            Description = description,
            HelpName = "TIME",
            CustomParser = result =>
            {
                var text = result.Tokens.Count == 1 ? result.Tokens[0].Value : "";
                var time = Views.TimeText.Parse(text.Trim(), clock.GetUtcNow());
                if (time is null)
                {
                    result.AddError(
                        $"{name} takes an age such as 30m, 2h or 7d, or a time such as 2026-11-20 or 2026-11-20T12:00:00Z, not \"{Printable.Of(text)}\"."
                    );
                }

                return time;
            },
        };
}
