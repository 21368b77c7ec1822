using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text;
using static ClusterRas.Fabric.TopologyProblemCode;
using static ClusterRas.Fabric.TopologySeverity;

namespace ClusterRas.Fabric;

/// <summary>One rule of maps: its code, how bad it is to break it, and why.</summary>
/// <param name="Code">Its number.</param>
/// <param name="Severity">How bad it is to break it.</param>
/// <param name="Why">What would fail at run time; a sentence without its full stop.</param>
public sealed record TopologyRule(TopologyProblemCode Code, TopologySeverity Severity, string Why)
{
    private static readonly FrozenDictionary<TopologyProblemCode, TopologyRule> ByCode = AllRules()
        .ToFrozenDictionary(rule => rule.Code);

    /// <summary>Every rule, in the order of the codes.</summary>
    public static ImmutableArray<TopologyRule> All { get; } = [.. ByCode.Values.OrderBy(rule => rule.Code)];

    /// <summary>The code as tools read it: <c>eid-taken</c>.</summary>
    public string Name { get; } = NameOf(Code);

    /// <summary>The rule with this code.</summary>
    public static TopologyRule Of(TopologyProblemCode code) => ByCode[code];

    /// <summary>As tools read it: <c>warning</c>.</summary>
    public static string WordOf(TopologySeverity severity) =>
        severity switch
        {
            Note => "note",
            Warning => "warning",
            Error => "error",
            _ => "unusable",
        };

    private static TopologyRule[] AllRules() =>
        [
            new(Unreadable, Unusable, "rasd does not start if it cannot read its files"),
            new(Syntax, Unusable, "a file that cannot be parsed cannot be checked or used"),
            new(NoSettings, Unusable, "a topology cannot be built without any settings"),
            new(WrongType, Error, "rasd does not start with a value of the wrong type"),
            new(UnknownMember, Error, "a misspelt member would silently leave its default in effect"),
            new(DuplicateMember, Error, "it is ambiguous which of the two applies"),
            new(MissingMember, Error, "this member has no default"),
            new(TopologyProblemCode.Version, Error, "members may mean something else in another format version"),
            new(TopologyProblemCode.Name, Error, "names are used as DNS labels, and DNS ignores case"),
            new(SiteName, Error, "racks and switches are compared by exact name"),
            new(TopologyProblemCode.NodeId, Error, "ids index fixed-size tables on every node"),
            new(EidForm, Error, "sysSentry compares eids as 39-character text, so an ack never matches another form"),
            new(EidUnset, Error, "an all-zero eid identifies no node"),
            new(
                EidCase,
                Warning,
                "a stock kernel compares the eid as typed with the lower-case one in an ack, so no ack matches"
            ),
            new(CnaRange, Error, "the driver rejects it, leaving the node unreachable over UVB"),
            new(
                CnaBroadcast,
                Error,
                "0xffffff is the broadcast CNA: broadcasts skip the node, and its acks go to every node"
            ),
            new(Address, Error, "the other nodes cannot connect to this address"),
            new(IdTaken, Error, "the two nodes' votes and reports would be indistinguishable"),
            new(NameTaken, Error, "a command that names one node could act on the other"),
            new(
                CnaTaken,
                Error,
                "both nodes' reports would be attributed to one, and the other would get no acks over UVB"
            ),
            new(EidTaken, Error, "reports from one DIE would be attributed to the other"),
            new(AddressTaken, Error, "only one node can listen on an address and port"),
            new(NodeCount, Error, "a cluster has at most 32 nodes, and some sysSentry editions support only 16"),
            new(
                LargeCluster,
                Note,
                "sysSentry's 16-node edition rejects longer lists; with 2 DIEs and 18 or more nodes, reading /proc/sentry_urma_comm/client_info overruns a kernel buffer"
            ),
            new(
                TopologyProblemCode.DieCount,
                Error,
                "each DIE or address belongs to one rail (network), and every node must be on every rail"
            ),
            new(
                ControlSize,
                Error,
                "an even number of voters tolerates no more failures than one fewer, and can split evenly"
            ),
            new(ControlMember, Error, "the first start waits for every voter listed in control"),
            new(ControlDomain, Warning, "if it fails, the cluster loses quorum and acks no panic"),
            new(SharedSwitch, Warning, "if that switch fails, both rails fail together"),
            new(JettyRange, Error, "sysSentry rejects it, so no URMA link comes up"),
            new(JettyDiffers, Error, "a node addresses its peers by its own jetty id, so their links never come up"),
            new(TopologyProblemCode.Timeout, Error, "sysSentry rejects it and keeps the previous window"),
            new(WindowNeverSent, Warning, "a stock kernel rounds the window down to 0 seconds and sends no report"),
            new(
                WindowTooShort,
                Warning,
                "a stock kernel first checks for an ack one second after sending, so it would see none"
            ),
            new(
                WindowFraction,
                Note,
                "a stock kernel uses whole seconds, and the remainder can be mistaken for the boot counter"
            ),
            new(TuningRange, Error, "values outside this range are untested, and the timing guarantees do not hold"),
            new(TuningProfile, Error, "the cluster would not run with the intended timing"),
            new(TuningElection, Error, "the cluster would hold needless elections or split its votes"),
            new(TuningSilence, Error, "healthy nodes would be declared unresponsive, or reports would arrive late"),
            new(
                TuningLink,
                Warning,
                "one failed rail can trigger an election, because heartbeats are rerouted too late"
            ),
            new(
                TuningWindow,
                Warning,
                "an ack that waits for a failover, or for the node to stop responding, would miss the window"
            ),
            new(GapPair, Error, "an invalid gap excludes no link"),
            new(Option, Error, "rasd does not start on this node"),
            new(
                HandlerDeadline,
                Warning,
                "the ack may be sent before the handler finishes, as recorded rather than handled"
            ),
            new(Command, Error, "sysSentry rejects the whole command and applies none of it"),
            new(
                Setting,
                Error,
                "sysSentry rejects it, reports only that some parameters failed, and keeps the old value"
            ),
            new(NotOfTheMap, Note, "these are per-node sysSentry settings, which a topology does not hold"),
            new(
                EidMissing,
                Error,
                "UnifiedBus addresses a DIE by its eid, and a stock kernel without one sends no reports"
            ),
            new(CnaMissing, Warning, "a stock kernel without a CNA sends no reports, even over URMA"),
            new(LocalEidFirst, Error, "the driver rejects a list that does not start with the local eid"),
            new(DieOrder, Error, "reports that arrive on the wrong rail are dropped"),
            new(DiesSwapped, Warning, "with its DIEs on the wrong rails, none of the node's links come up"),
            new(ListLength, Error, "the driver rejects a list of more than 32 entries"),
            new(
                UnknownPeer,
                Error,
                "a panicking kernel waits for this peer in every round, and the intended peer gets no report"
            ),
            new(OneWay, Error, "a node drops reports from peers that it does not list"),
            new(MeshGap, Warning, "on this transport the two nodes depend on others to receive their reports"),
            new(OwnCna, Note, "a panicking kernel waits up to 1.2 s for itself in every round"),
            new(AssumedPeers, Note, "eids and CNAs were matched to nodes by their position in the lists"),
            new(TwoNodes, Note, "the other node cannot elect itself, so a panic of the master is not acked"),
            new(
                LinkLocal,
                Warning,
                "link-local addresses need a zone, which differs per host; rasd does not listen on them"
            ),
            new(MixedLoopback, Warning, "other machines cannot reach a loopback address"),
            new(Ignored, Note, "this input has no effect on the topology"),
            new(NotImported, Warning, "scripts are never run, so the topology may lack what this command sets"),
            new(Assumed, Note, "if the assumption is wrong, the topology does not match the nodes"),
            new(Unresolved, Error, "scripts are never run, and a guessed value could give a wrong topology"),
            new(NeedsFlag, Warning, "rasd does not start with this file alone"),
            new(CheckOnNode, Note, "whether rasd starts depends on the node's own files and resolver"),
            new(IneffectiveRule, Warning, "the kernel log rule loads, but may never match or set its condition"),
            new(
                SchedulerSetting,
                Error,
                "rasd keeps its last valid scheduler settings, and without any only marks failed nodes"
            ),
        ];

    private static string NameOf(TopologyProblemCode code)
    {
        var text = new StringBuilder();
        foreach (var letter in code.ToString())
        {
            text.Append(char.IsAsciiLetterUpper(letter) && text.Length > 0 ? "-" : "")
                .Append(char.ToLowerInvariant(letter));
        }

        return text.ToString();
    }
}
