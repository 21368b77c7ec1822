using System.CommandLine;
using System.CommandLine.Parsing;

namespace ClusterRas.SiteBench;

/// <summary>The command line.</summary>
internal sealed class SiteOptions(ParseResult parsed)
{
    private static readonly string[] Parts = ["idle", "rasctl", "silent", "ack", "storm", "agent", "drains"];

    private static readonly Option<int[]> AgentsOption = Numbers(
        "--agents",
        "Numbers of synthetic agents, separated by commas.",
        (10, 50_000),
        [100, 1000, 10_000]
    );
    private static readonly Option<string[]> OnlyOption = new("--only")
    {
        Description = $"Measure only these, separated by commas: {string.Join(", ", Parts)}.",
        DefaultValueFactory = _ => [.. Parts.Except(["drains"])],
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = result =>
            result.Tokens[0].Value.Split(',') is var names && names.All(Parts.Contains)
                ? names
                : Refuse<string[]>(result, $"--only: expected {string.Join(", ", Parts)}"),
    };
    private static readonly Option<bool> EtcdOption = new("--etcd")
    {
        Description = "Run the servers on etcd instead of the embedded Raft.",
    };
    private static readonly Option<int> PanicsOption = Number(
        "--panics",
        "Panics in a storm, if there are that many agents.",
        (1, 50_000),
        1000
    );
    private static readonly Option<int[]> LogKibOption = Numbers(
        "--log-kib",
        "Sizes of the kernel log that each panic sends, separated by commas.",
        (0, 64),
        [0, 32]
    );
    private static readonly Option<int> FaultsOption = Number(
        "--faults",
        "Nodes that are drained at once.",
        (1, 10_000),
        1000
    );
    private static readonly Option<string?> SchedulerOption = new Option<string?>("--scheduler")
    {
        Description = "Measure the drains only in this scheduler.",
    }.AcceptOnlyFromAmong("slurm", "kubernetes");
    private static readonly Option<int> RoundsOption = Number("--rounds", "Storms of each kind.", (1, 100), 3);
    private static readonly Option<int> IdleOption = Number(
        "--idle",
        "Seconds of each idle measurement.",
        (1, 3600),
        30
    );
    private static readonly Option<string> ProfileOption = new Option<string>("--profile")
    {
        Description = "The servers' timing profile; calm tolerates a busy host.",
        DefaultValueFactory = _ => "default",
    }.AcceptOnlyFromAmong("default", "calm");
    private static readonly Option<string?> NotifyOption = new Option<string?>("--notify")
    {
        Description = "Give the servers a webhook, which gets groups of incidents or each one.",
    }.AcceptOnlyFromAmong("groups", "each");
    private static readonly Option<string?> HandlerOption = new Option<string?>("--handler")
    {
        Description = "Give the servers a handler for panics, which is required or optional.",
    }.AcceptOnlyFromAmong("required", "optional");
    private static readonly Option<int> HandlerMsOption = Number(
        "--handler-ms",
        "How long each call of the handler takes.",
        (0, 60_000),
        2000
    );
    private static readonly Option<int> MemoryOption = Number(
        "--memory-mib",
        "Limit each server's heap as a cgroup of this size would, and fail if its resident memory exceeds that size. 0: no limit.",
        (0, 1 << 20),
        0
    );
    private static readonly Option<string?> MarkdownOption = new("--markdown")
    {
        Description = "Also write the result to this file.",
    };
    private static readonly Option<string> HomeOption = new("--home") { Hidden = true, Required = true };

    public IEnumerable<int> Agents => parsed.GetRequiredValue(AgentsOption).Distinct().Order();

    public bool UsesEtcd => parsed.GetValue(EtcdOption);

    public int Panics => parsed.GetValue(PanicsOption);

    public IEnumerable<int> LogKib => parsed.GetRequiredValue(LogKibOption);

    public int Faults => parsed.GetValue(FaultsOption);

    public string[] Schedulers => parsed.GetValue(SchedulerOption) is { } name ? [name] : ["slurm", "kubernetes"];

    public int Rounds => parsed.GetValue(RoundsOption);

    public TimeSpan Idle => TimeSpan.FromSeconds(parsed.GetValue(IdleOption));

    public string Profile => parsed.GetRequiredValue(ProfileOption);

    public string? Notify => parsed.GetValue(NotifyOption);

    public StormHandler? Handler =>
        parsed.GetValue(HandlerOption) is { } kind ? new(kind == "required", parsed.GetValue(HandlerMsOption)) : null;

    public MemoryLimit? Memory => parsed.GetValue(MemoryOption) is > 0 and var mib ? new(mib) : null;

    public string? Markdown => parsed.GetValue(MarkdownOption);

    public string Home => parsed.GetRequiredValue(HomeOption);

    public static RootCommand CreateCommand() =>
        new("Measure three servers with many synthetic agents, and the real agent beside Serf.")
        {
            AgentsOption,
            OnlyOption,
            EtcdOption,
            PanicsOption,
            LogKibOption,
            FaultsOption,
            SchedulerOption,
            RoundsOption,
            IdleOption,
            ProfileOption,
            NotifyOption,
            HandlerOption,
            HandlerMsOption,
            MemoryOption,
            MarkdownOption,
            HomeOption,
        };

    public bool Measures(string part) => parsed.GetRequiredValue(OnlyOption).Contains(part);

    private static Option<int> Number(string name, string description, (int Min, int Max) range, int usual) =>
        new(name)
        {
            Description = description,
            DefaultValueFactory = _ => usual,
            CustomParser = result => Parse(result, name, result.Tokens[0].Value, range),
        };

    private static Option<int[]> Numbers(string name, string description, (int Min, int Max) range, int[] usual) =>
        new(name)
        {
            Description = description,
            DefaultValueFactory = _ => usual,
            Arity = ArgumentArity.ExactlyOne,
            CustomParser = result =>
                [.. result.Tokens[0].Value.Split(',').Select(text => Parse(result, name, text, range))],
        };

    private static int Parse(ArgumentResult result, string name, string text, (int Min, int Max) range) =>
        int.TryParse(text, out var number) && number >= range.Min && number <= range.Max
            ? number
            : Refuse<int>(result, $"{name}: expected {range.Min} to {range.Max}, not \"{text}\"");

    private static T Refuse<T>(ArgumentResult result, string message)
    {
        result.AddError(message);
        return default!;
    }
}
