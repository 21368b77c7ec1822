using System.CommandLine;
using System.Globalization;
using ClusterRas.Ctl.Text;

namespace ClusterRas.Ctl.Commands;

/// <summary>An option that takes a timestamp or an age. UTC is the default zone, as in rasctl's output.</summary>
internal static class TimeOption
{
    // A script may pass a time from a server whose clock is ahead.
    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromMinutes(1);

    /// <summary>Refuses a range in which nothing can have happened, because its empty answer would look like good news.</summary>
    public static void RequireRange(
        ParseResult parsed,
        Option<DateTimeOffset?> since,
        Option<DateTimeOffset?>? until,
        TimeProvider clock
    )
    {
        if (parsed.GetValue(since) is not { } start)
        {
            return;
        }

        var now = clock.GetUtcNow();
        if (start > now + ClockSkewMax)
        {
            throw RefusedException.Usage(
                $"--since is in the future, so the range is empty. Times are UTC, and it is now {Spans.Second((ulong)now.ToUnixTimeMilliseconds())}."
            );
        }

        if (until is not null && parsed.GetValue(until) is { } end)
        {
            // Two equal ages are read from the clock a moment apart.
            if (start == end || parsed.GetResult(since)!.Tokens[0].Value == parsed.GetResult(until)!.Tokens[0].Value)
            {
                throw RefusedException.Usage(
                    "--since and --until are the same moment, so the range is empty. A date means 00:00 UTC."
                        + $"\n  for that whole day: --since {Day(start)} --until {Day(start.AddDays(1))}"
                );
            }

            if (start > end)
            {
                throw RefusedException.Usage("--since is later than --until; swap them.");
            }
        }
    }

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

    private static string Day(DateTimeOffset time) =>
        time.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
}
