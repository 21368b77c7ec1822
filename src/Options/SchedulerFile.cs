using System.Collections.Immutable;
using ClusterRas.Fabric;
using static ClusterRas.Options.JsonTypes;

namespace ClusterRas.Options;

/// <summary>Reads schedulers.json.</summary>
public static class SchedulerFile
{
    public const string PathDefault = "/etc/clusterras/schedulers.json";
    private const string PathVariable = "CLUSTERRAS_SCHEDULER_CONFIG";

    private static readonly SchedulerSettings Defaults = new();

    private static readonly JsonMember<ImmutableArray<FailureKind>> Mark = new(
        "mark",
        "the failures for which a node is marked",
        ListOf(Choice("panic", "reboot", "silent").Select(KindOf), "a list of panic, reboot or silent", "[\"panic\"]")
            .Select(ValuesOf),
        Defaults.Mark
    );

    private static readonly JsonMember<ImmutableArray<string>> Check = new(
        "check",
        "a program that must succeed before a release",
        ListOf(Text("a string", "...").Select(WithoutNul), "an absolute path and its arguments", "[\"/bin/true\"]")
            .Select(ValuesOf)
            .Select(words =>
                words is [] or [['/', ..], ..]
                    ? words
                    : throw new BadValueException("does not begin with a path from /")
            ),
        Defaults.Check
    );

    private static readonly JsonMember<bool> Drain = new("drain", "drain unhealthy nodes", Flag, Defaults.Drain);
    private static readonly JsonMember<bool> Evict = new("evict", "evict the pods of a failed node", Flag);
    private static readonly JsonMember<bool> Cordon = new("cordon", "also cordon the node", Flag);
    private static readonly JsonMember<bool> HoldSuspects = new("hold_suspects", "hold repeat suspects", Flag);
    private static readonly JsonMember<bool> TellJobs = new("tell_jobs", "tell lost jobs why", Flag, Defaults.TellJobs);

    private static readonly JsonMember<int> DrainMaxPercent = new(
        "drain_max_percent",
        "the largest share of nodes that is drained",
        Number(1, 100),
        Defaults.DrainMaxPercent
    );

    private static readonly JsonMember<int> RebootsPerHour = new(
        "reboots_per_hour",
        "how many drained nodes may be rebooted",
        Number(0, 1000)
    );

    private static readonly JsonMember<TimeSpan> CheckTimeout = new(
        "check_timeout_ms",
        "how long the check may take",
        Milliseconds(1, 600_000, Defaults.CheckTimeout),
        Defaults.CheckTimeout
    );

    private static readonly JsonMember<TimeSpan> MaxAge = new(
        "max_age_ms",
        "the maximum age for a proof of death",
        Milliseconds(1000, 3_600_000, Defaults.MaxAge),
        Defaults.MaxAge
    );

    private static readonly JsonMember<TimeSpan> Interval = new(
        "interval_ms",
        "how often the scheduler is listed",
        Milliseconds(1000, 3_600_000, Defaults.Interval),
        Defaults.Interval
    );

    private static readonly JsonMember[] Members =
    [
        Mark,
        Drain,
        DrainMaxPercent,
        Check,
        CheckTimeout,
        Evict,
        MaxAge,
        Cordon,
        TellJobs,
        HoldSuspects,
        RebootsPerHour,
        Interval,
    ];

    private static readonly JsonFile Format = new("settings such as mark and drain", Members)
    {
        IsVersionRequired = false,
    };

    /// <summary>Whether it has the usual name, or else some of the settings and no version, which all other files need.</summary>
    public static bool IsSchedulerFile(ReadOnlySpan<byte> utf8, string path) =>
        Path.GetFileName(path) == Path.GetFileName(PathDefault)
        || (
            JsonFile.NamesIn(utf8) is var names
            && !names.Contains("version")
            && names.Overlaps(Members.Select(static member => member.Name))
        );

    /// <summary>Reads the file of this server. Only the default file may be missing.</summary>
    /// <param name="path">Null: that of the environment, or the default.</param>
    /// <returns>The settings, or else the first error.</returns>
    public static (SchedulerSettings? Settings, string? Error) Load(string? path)
    {
        path ??= Environment.GetEnvironmentVariable(PathVariable) is [_, ..] named ? named : null;
        if (path is null && !Path.Exists(PathDefault))
        {
            return (Defaults, null);
        }

        path ??= PathDefault;
        if (InputFile.Refusal(path, out var bytes) is { } refusal)
        {
            return (null, $"cannot read the settings in {path}: {refusal}");
        }

        var (settings, problems) = Read(bytes, path);
        var error = problems.FirstOrDefault(static problem => problem.Severity >= TopologySeverity.Error);
        return error is null ? (settings, null) : (null, error.ToString());
    }

    /// <summary>Reads a file's bytes. The settings are only usable if there is no error.</summary>
    public static (SchedulerSettings Settings, ImmutableArray<TopologyProblem> Problems) Read(
        ReadOnlySpan<byte> utf8,
        string path
    )
    {
        var values = Format.Read(utf8, path);
        var settings = new SchedulerSettings
        {
            Mark = values.Get(Mark),
            Drain = values.Get(Drain),
            DrainMaxPercent = values.Get(DrainMaxPercent),
            Check = values.Get(Check),
            CheckTimeout = values.Get(CheckTimeout),
            Evict = values.Get(Evict),
            MaxAge = values.Get(MaxAge),
            Cordon = values.Get(Cordon),
            TellJobs = values.Get(TellJobs),
            HoldSuspects = values.Get(HoldSuspects),
            RebootsPerHour = values.Get(RebootsPerHour),
            Interval = values.Get(Interval),
        };
        var problems = values
            .Problems.InOrderOfText()
            .Select(static problem =>
                problem.Severity == TopologySeverity.Error
                    ? problem with
                    {
                        Code = TopologyProblemCode.SchedulerSetting,
                    }
                    : problem
            );
        return (settings, [.. problems]);
    }

    private static JsonType<TimeSpan> Milliseconds(int min, int max, TimeSpan example) =>
        Number(min, max, (int)example.TotalMilliseconds, "ms").Select(static ms => TimeSpan.FromMilliseconds(ms));

    private static FailureKind KindOf(string word) =>
        word switch
        {
            "panic" => FailureKind.Panic,
            "reboot" => FailureKind.Reboot,
            _ => FailureKind.Unresponsive,
        };
}
