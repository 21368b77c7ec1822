using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Options.JsonTypes;

namespace ClusterRas.Options;

/// <summary>The members of a check.</summary>
internal static class CheckMembers
{
    public static readonly JsonMember<int> Interval = new(
        "interval_seconds",
        "the pause between two runs",
        Number(1, 86_400),
        fallback: 60
    );

    // Longer than the 30 s of NHC's own watchdog, which names the test that hung.
    public static readonly JsonMember<int> Timeout = new(
        "timeout_seconds",
        "the time after which it is killed",
        Number(1, 3600),
        fallback: 45
    );

    public static readonly JsonMember<int> Attempts = new(
        "attempts",
        "how many runs in a row must fail",
        Number(1, 100),
        fallback: 1
    );

    public static readonly JsonMember<string> ExitCodes = new(
        "exit_codes",
        "whose convention the exit codes follow",
        Choice("nagios", "nhc", "npd"),
        fallback: "nagios"
    );

    public static readonly JsonMember<string> UnknownSeverity = new(
        "unknown_severity",
        "the severity of a run that gives no result",
        Choice(ConditionRule.Severities),
        fallback: "warning"
    );

    public static readonly JsonMember<string> MaxSeverity = new(
        "max_severity",
        "no result is more severe than this",
        Choice(ConditionRule.Severities),
        fallback: "critical"
    );

    private static readonly JsonMember<string> Name = new(
        "name",
        "a unique name: a lower-case DNS label",
        Label("scratch"),
        isRequired: true
    );

    private static readonly JsonMember<ImmutableArray<string>> Program = ProgramLike(
        """["/usr/sbin/nhc", "MARK_OFFLINE=0"]"""
    );

    public static JsonType<ImmutableArray<Located<object>>> Checks { get; } =
        ListOf(
                ObjectOf(
                    "check",
                    [Name, Program, Interval, Timeout, Attempts, ExitCodes, UnknownSeverity, MaxSeverity]
                ),
                max: CheckSetting.CountMax
            )
            .Unique("check", check => check.Value.Find(Name))
            .Build(check => new CheckSetting(check.Get(Name), check.Get(Program))
            {
                IntervalSeconds = check.Get(Interval),
                TimeoutSeconds = check.Get(Timeout),
                Attempts = check.Get(Attempts),
                ExitCodes = check.Get(ExitCodes),
                UnknownSeverity = check.Get(UnknownSeverity),
                MaxSeverity = check.Get(MaxSeverity),
            });

    /// <summary>The member <c>command</c>. Unlike a handler's, its arguments may be empty.</summary>
    public static JsonMember<ImmutableArray<string>> ProgramLike(string example) =>
        new(
            "command",
            "the program's path and its arguments; no shell",
            Command(Text("a string", "").Select(WithoutNul), example)
                .Select(words =>
                    words[0].Value.Length > 0 ? ValuesOf(words) : throw new BadValueException("has no program")
                ),
            isRequired: true
        );
}
