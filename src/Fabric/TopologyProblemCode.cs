namespace ClusterRas.Fabric;

/// <summary>The topology validation rules. <see cref="TopologyRule"/> explains each one.</summary>
public enum TopologyProblemCode
{
    /// <summary>A file that cannot be opened.</summary>
    Unreadable,

    /// <summary>Not JSON, not UTF-8, or too long; nothing else was checked.</summary>
    Syntax,

    /// <summary>A text without a single line that sets anything.</summary>
    NoSettings,

    /// <summary>A value of another JSON type than the format has.</summary>
    WrongType,

    /// <summary>A member that the format does not have.</summary>
    UnknownMember,

    /// <summary>A member that is there twice.</summary>
    DuplicateMember,

    /// <summary>A member that must be there and is not.</summary>
    MissingMember,

    /// <summary>A version of the format that this program does not read.</summary>
    Version,

    /// <summary>A name that is not a DNS label in lower case.</summary>
    Name,

    /// <summary>An invalid rack or switch name.</summary>
    SiteName,

    /// <summary>A node id out of range.</summary>
    NodeId,

    /// <summary>An eid that is not in full form.</summary>
    EidForm,

    /// <summary>An eid that is all zero.</summary>
    EidUnset,

    /// <summary>A node's own eid that was given to a stock kernel with upper-case letters.</summary>
    EidCase,

    /// <summary>A CNA out of range.</summary>
    CnaRange,

    /// <summary>CNA 16777215.</summary>
    CnaBroadcast,

    /// <summary>A gRPC address that is not host:port.</summary>
    Address,

    /// <summary>An id that another node has.</summary>
    IdTaken,

    /// <summary>A name that another node has.</summary>
    NameTaken,

    /// <summary>A CNA that another node has, or that a list has twice.</summary>
    CnaTaken,

    /// <summary>An eid that another DIE has, or that a list has twice.</summary>
    EidTaken,

    /// <summary>A gRPC address that another DIE has.</summary>
    AddressTaken,

    /// <summary>No nodes, or too many.</summary>
    NodeCount,

    /// <summary>More nodes than early sysSentry releases support, which the operator has allowed.</summary>
    LargeCluster,

    /// <summary>A node without DIEs, with too many, or with another number than the other nodes have.</summary>
    DieCount,

    /// <summary>A control group of another size than 1, 3 or 5.</summary>
    ControlSize,

    /// <summary>A control group entry that names no node, or appears twice.</summary>
    ControlMember,

    /// <summary>A rack or switch that takes a majority of the control group with it.</summary>
    ControlDomain,

    /// <summary>Both rails through one switch.</summary>
    SharedSwitch,

    /// <summary>A jetty id out of range.</summary>
    JettyRange,

    /// <summary>Nodes with different jetty ids.</summary>
    JettyDiffers,

    /// <summary>A timeout that is no whole number of 0 to 3,600,000 ms.</summary>
    Timeout,

    /// <summary>A window that a stock kernel never sends.</summary>
    WindowNeverSent,

    /// <summary>A window too short to be acked through a stock kernel.</summary>
    WindowTooShort,

    /// <summary>A window with a part of a second.</summary>
    WindowFraction,

    /// <summary>A timing value or limit out of range.</summary>
    TuningRange,

    /// <summary>An unknown timing profile.</summary>
    TuningProfile,

    /// <summary>Timing with which elections would never end, or any pause would start one.</summary>
    TuningElection,

    /// <summary>Timing with which live nodes would be declared unresponsive.</summary>
    TuningSilence,

    /// <summary>A failed rail would be detected only after the election timeout.</summary>
    TuningLink,

    /// <summary>A window shorter than a failover or than detecting an unresponsive node.</summary>
    TuningWindow,

    /// <summary>A gap that names no valid pair of nodes, or a DIE that does not exist.</summary>
    GapPair,

    /// <summary>An invalid rasd option.</summary>
    Option,

    /// <summary>A required handler that may take longer than the window of its events.</summary>
    HandlerDeadline,

    /// <summary>A command line that sysSentry would not take.</summary>
    Command,

    /// <summary>A value that sysSentry, or its kernel drivers, would not take.</summary>
    Setting,

    /// <summary>A setting that is not part of a topology.</summary>
    NotOfTheMap,

    /// <summary>A node whose own eids are not given.</summary>
    EidMissing,

    /// <summary>A node whose own CNA is not given.</summary>
    CnaMissing,

    /// <summary>A list that does not begin with the node's own eid.</summary>
    LocalEidFirst,

    /// <summary>DIEs in another order than <c>--eid</c>, or than on other nodes.</summary>
    DieOrder,

    /// <summary>A node whose two eids look swapped: each has the prefix that the other DIE has everywhere else.</summary>
    DiesSwapped,

    /// <summary>A list of more than 32 eids or CNAs.</summary>
    ListLength,

    /// <summary>An entry of a list that no node has.</summary>
    UnknownPeer,

    /// <summary>A node that lists a peer which does not list it.</summary>
    OneWay,

    /// <summary>Two nodes that do not list each other.</summary>
    MeshGap,

    /// <summary>A list of CNAs with the node's own.</summary>
    OwnCna,

    /// <summary>Peers that are known from one node's lists only.</summary>
    AssumedPeers,

    /// <summary>A cluster of two nodes.</summary>
    TwoNodes,

    /// <summary>An IPv6 link-local gRPC address.</summary>
    LinkLocal,

    /// <summary>A loopback address among other machines' addresses.</summary>
    MixedLoopback,

    /// <summary>Input that was left out, such as an unknown column.</summary>
    Ignored,

    /// <summary>A sentryctl command whose effect is known only when the script runs.</summary>
    NotImported,

    /// <summary>A guess about a script or a host list, such as a node name taken from a comment.</summary>
    Assumed,

    /// <summary>A setting that can only be checked on the node.</summary>
    CheckOnNode,

    /// <summary>A value in a script that is known only at run time.</summary>
    Unresolved,

    /// <summary>A node file with which rasd starts only if a flag is added.</summary>
    NeedsFlag,

    /// <summary>A kernel log rule that loads, but probably does not do what was meant.</summary>
    IneffectiveRule,

    /// <summary>A value in schedulers.json is invalid.</summary>
    SchedulerSetting,
}
