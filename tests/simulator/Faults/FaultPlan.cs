using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults;

/// <summary>A handler that is connected at one node, and how it behaves.</summary>
/// <param name="SilentPermille">Calls that it never answers.</param>
/// <param name="FailsPermille">Calls that it answers with a failure.</param>
internal sealed record HandlerPlan(
    HandlerDeclaration Declaration,
    NodeId Node,
    TimeSpan AnswersWithin,
    int SilentPermille,
    int FailsPermille
)
{
    /// <summary>Most programs are set up on several nodes, and here on the next one, too. By what is drawn already, so that a seed stays what it is.</summary>
    public bool IsAt(NodeId node, int nodeCount) =>
        node == Node || (Declaration.Deadline.Milliseconds % 3 != 0 && node.Value == (Node.Value + 1) % nodeCount);
}

/// <summary>All that will happen to one simulated cluster. Made from the seed alone and always printed.</summary>
/// <param name="StartAt">When each node's agent starts first.</param>
/// <param name="WithoutCounter">Nodes whose kernel was armed by somebody else: tag 0.</param>
/// <param name="DelayMin">Least one-way delay of the network.</param>
/// <param name="DelayMax">Most one-way delay while there is no noise.</param>
/// <param name="FsyncMax">Most time that a sound disk takes.</param>
/// <param name="FaultsEnd">From here on everything is mended.</param>
/// <param name="End">When the run ends.</param>
/// <param name="LogEntriesMax">Few entries are kept before a snapshot replaces them; null: as in the product.</param>
internal sealed record FaultPlan(
    ulong Seed,
    Shape Shape,
    ImmutableArray<TimeSpan> StartAt,
    NodeSet WithoutCounter,
    TimeSpan DelayMin,
    TimeSpan DelayMax,
    TimeSpan FsyncMax,
    ImmutableArray<HandlerPlan> Handlers,
    ImmutableArray<Fault> Faults,
    TimeSpan FaultsEnd,
    TimeSpan End,
    int? LogEntriesMax
)
{
    // A little more than one seed in a hundred. A prime, so that every kind of fault has its turn among them.
    private const ulong RealLedgerEvery = 97;

    /// <summary>The disks are the product's own ledger on SQLite, in step with the simulated ones, and each run of an agent is recorded and
    /// replayed.</summary>
    public bool OnRealLedger { get; init; }

    /// <summary>The rhythms of this life.</summary>
    public TimingProfile Profile { get; init; } = TimingProfile.Default;

    /// <summary>The election and the log are in a model of etcd, not in the embedded Raft.</summary>
    public bool UsesStore { get; init; }

    /// <summary>Small ones, which fill up; null: as in the product.</summary>
    public TableLimits? Tables { get; init; }

    /// <summary>These nodes make a snapshot every few entries, whenever the others do.</summary>
    /// <remarks>Each node compacts a long log at other places, since commits come in batches. Short logs of one length would stay in step.</remarks>
    public NodeSet CompactsSoon { get; init; }

    /// <summary>What every node of it goes by at first, but for <see cref="CompactsSoon"/>.</summary>
    public ProtocolOptions Options => OptionsUnder(Profile.Tuning);

    /// <summary>Its nodes may have two rhythms for a while.</summary>
    public bool IsRetimed => Has<Fault.Retime>(Faults);

    /// <summary>What a node goes by that begins with this map.</summary>
    public ProtocolOptions OptionsOf(NodeId node, Topology topology)
    {
        var options =
            TimingProfile.Of(topology.Tuning) == TimingProfile.Default ? Options : OptionsUnder(topology.Tuning);
        return CompactsSoon.Contains(node)
            ? options with
            {
                LogEntriesMax = Math.Min(2, options.LogEntriesMax),
            }
            : options;
    }

    /// <summary>One of these faults, or of their parts, is such.</summary>
    public static bool Has<T>(IEnumerable<Fault> faults)
        where T : Fault =>
        faults.Any(static fault => fault is T || (fault is Fault.Series series && Has<T>(series.Parts)));

    /// <summary>Whether this seed's disks are real ledgers: those of multiples of 97 are.</summary>
    public static bool IsOnRealLedger(ulong seed) => seed % RealLedgerEvery == 0;

    public override string ToString()
    {
        var text = new StringBuilder();
        var culture = CultureInfo.InvariantCulture;
        text.Append(culture, $"seed {Seed}: {Shape}; network {DelayMin.TotalMilliseconds:0.###} to ");
        text.Append(
            culture,
            $"{DelayMax.TotalMilliseconds:0.###} ms; fsync up to {FsyncMax.TotalMilliseconds:0.###} ms"
        );
        text.Append(culture, $"; untagged {WithoutCounter}; faults until {FaultsEnd.TotalSeconds:0.000} s");
        text.Append(culture, $"; end {End.TotalSeconds:0.000} s");
        text.Append(culture, $"; snapshot after {LogEntriesMax?.ToString(culture) ?? "many"} entries");
        text.Append(CompactsSoon == default ? "" : $", sooner at {CompactsSoon}");
        text.Append(Tables is null ? "" : $"; tables of {Tables}");
        text.Append(Profile == TimingProfile.Default ? "" : $"; profile {Profile}");
        text.Append(UsesStore ? "; on a store" : "");
        text.Append(OnRealLedger ? "; on real ledgers\n" : "\n");
        foreach (var handler in Handlers)
        {
            text.Append(culture, $"  handler {handler}\n");
        }

        foreach (var fault in Faults)
        {
            text.Append(culture, $"  {fault.At.TotalSeconds, 10:0.000000} {fault.Kind}: {fault}\n");
        }

        return text.ToString();
    }

    private ProtocolOptions OptionsUnder(Tuning tuning)
    {
        var options = TunedProtocol.Of(tuning) with { UvbEnabled = Shape.Uvb };
        options = LogEntriesMax is { } entries ? options with { LogEntriesMax = entries } : options;
        return Tables?.Apply(options) ?? options;
    }
}
