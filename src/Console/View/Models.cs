using System.Text.Json.Serialization;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>A sentence for people, and how bad it is.</summary>
public sealed record Headline(Level Level, string Text)
{
    /// <summary>What to do about it; empty: no advice.</summary>
    public string Fix { get; init; } = "";

    /// <summary>The sentences of <see cref="Text"/>.</summary>
    public IReadOnlyList<HeadlinePart> Parts { get; init; } = [new(Text, null)];
}

/// <summary>One sentence of the headline.</summary>
/// <param name="Link">The address of its subject in the console, such as #/nodes/n3; null: it has no page.</param>
public sealed record HeadlinePart(string Text, string? Link);

/// <summary>How the control group stands, as the serving node sees it.</summary>
/// <param name="Live">Voters that are heard, and on whom there is no open report.</param>
/// <param name="CanLose">So many of the live ones may still fall silent at once before nobody can ack; negative: so many are missing.</param>
public sealed record QuorumView(int Voters, int Live, int Majority, int CanLose, string Words);

/// <summary>What a server has that an agent has not. Its state is in /api/v1/nodes.</summary>
/// <param name="Drain">draining or drained; null: neither.</param>
/// <param name="Rails">Per rail of the serving node: itself, heard, not heard, refused, or never.</param>
public sealed record MemberView(
    string Name,
    bool Voter,
    bool Master,
    string? Drain,
    IReadOnlyList<string> Rails,
    PanicReportingView PanicReporting
);

/// <summary>A declared handler.</summary>
public sealed record HandlerView(
    string Name,
    IReadOnlyList<string> Kinds,
    long DeadlineMs,
    bool Required,
    bool Idempotent
);

/// <summary>An active mute or maintenance window.</summary>
/// <param name="Subject">For display: what is muted, such as "n03 (maintenance)".</param>
public sealed record MuteView(long Id, string Subject, long UntilUnixMs, string By, string Why);

/// <summary>The first page: is the cluster whole.</summary>
/// <param name="Node">Who says all this.</param>
/// <param name="Version">Of that node's program.</param>
/// <param name="OtherVersions">Who is heard and runs another version, with both; empty: nobody.</param>
/// <param name="ClockDifferences">Who is heard and whose wall clock differs from the master's, and by how much; empty: nobody.</param>
/// <param name="Addresses">Where consoles of this cluster are, the serving node's first: a page whose node dies goes on to the next.</param>
public sealed record OverviewView(
    string Cluster,
    string ClusterId,
    string Node,
    string Version,
    string OtherVersions,
    string ClockDifferences,
    string? Master,
    long Term,
    string Role,
    long CommitIndex,
    Headline Headline,
    QuorumView Quorum,
    IReadOnlyList<MemberView> Members,
    IReadOnlyList<HandlerView> Handlers,
    int Outbox,
    string? StorageTrouble,
    string? Out,
    int OpenIncidents,
    IReadOnlyList<string> Addresses
)
{
    /// <summary>The health judgement; critical problems first.</summary>
    public IReadOnlyList<ProblemView> Problems { get; init; } = [];

    /// <summary>The number of active mutes and maintenance windows.</summary>
    public int MuteCount { get; init; }

    /// <summary>The first of them; those of the whole cluster first.</summary>
    public IReadOnlyList<MuteView> Mutes { get; init; } = [];

    /// <summary>The coverage line of <c>rasctl status</c>; null: the cluster has no agents and takes none.</summary>
    public string? Coverage { get; init; }

    /// <summary>It runs on etcd, which other clusters may share.</summary>
    public bool HasFleet { get; init; }
}

/// <summary>What one node last heard of another over one rail, by its own heartbeats.</summary>
public enum Sighting
{
    /// <summary>The node itself.</summary>
    Self,

    /// <summary>Within the silence time.</summary>
    Heard,

    /// <summary>Longer ago than half of the silence time.</summary>
    Late,

    /// <summary>Longer ago than the silence time.</summary>
    Silent,

    /// <summary>A live host refuses the connection.</summary>
    Refused,

    /// <summary>Never in the observer's process.</summary>
    Never,

    /// <summary>The observer itself is not heard, so nobody knows.</summary>
    Unknown,
}

/// <summary>One observer's row of one DIE.</summary>
public sealed record ContactRow(string By, IReadOnlyList<Sighting> Cells);

/// <summary>The matrix of one DIE: rows hear columns.</summary>
public sealed record RailMatrix(int Die, IReadOnlyList<ContactRow> Rows);

/// <summary>One link of the serving node, with what only its own end can measure.</summary>
/// <param name="Transport">The wire that carries it now, and those that carry copies.</param>
/// <param name="Why">Why it is refused, or else why no better wire carries it; empty: there is nothing to say.</param>
public sealed record OwnLink(
    string Peer,
    int Die,
    string Transport,
    string State,
    Level Level,
    double? RoundTripMs,
    double? JitterMs,
    double LossPercent,
    string Why
);

/// <summary>Who hears whom.</summary>
public sealed record LinksView(
    string Node,
    IReadOnlyList<string> Names,
    IReadOnlyList<RailMatrix> Matrices,
    IReadOnlyList<OwnLink> Own
);

/// <summary>A term as the serving node saw it begin.</summary>
public sealed record TermView(long Term, long UnixMs, string? Master, string Why);

/// <summary>The terms since the serving node has started, newest first.</summary>
public sealed record ElectionsView(long SinceUnixMs, IReadOnlyList<TermView> Terms, string Group, string GroupWhy);

/// <summary>One DIE of the map.</summary>
public sealed record MapDie(int Die, string Eid, string Address, string? Switch);

/// <summary>One node of the map.</summary>
/// <param name="Difference">What it runs with where that is not this map; empty: the same.</param>
public sealed record MapNode(
    int Id,
    string Name,
    string? Rack,
    bool Control,
    string? Cna,
    IReadOnlyList<MapDie> Dies,
    string Difference
);

/// <summary>The map in force.</summary>
public sealed record TopologyView(
    string Cluster,
    string Digest,
    long Version,
    string File,
    bool IsFileCurrent,
    IReadOnlyList<MapNode> Nodes,
    IReadOnlyList<string> Former
);

/// <summary>How old the picture is.</summary>
/// <param name="UnixMs">When the serving node read it, by its clock.</param>
/// <param name="MasterHeardMs">Since the master's last beat reached that node; null: it knows no master.</param>
/// <param name="AheadOfMasterMs">Taken from times of the serving node it gives the master's, to the second; null: not known.</param>
public sealed record AgeView(string Node, long UnixMs, string? Master, long? MasterHeardMs, long? AheadOfMasterMs)
{
    /// <summary>Null: that node's ledger is current.</summary>
    public Stream.Outage? Outage { get; init; }
}

/// <summary>JSON of the console, made by the compiler.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(OverviewView))]
[JsonSerializable(typeof(LinksView))]
[JsonSerializable(typeof(ElectionsView))]
[JsonSerializable(typeof(TopologyView))]
[JsonSerializable(typeof(AgeView))]
public sealed partial class ConsoleJson : JsonSerializerContext;
