using System.Runtime.CompilerServices;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator;

/// <summary>The maps that were committed, as the nodes say, and with which each node runs. Judges nothing.</summary>
/// <param name="first">With which all begin.</param>
internal sealed class TopologyHistory(Topology first)
{
    private static readonly ConditionalWeakTable<string, TopologyReading> Readings = [];

    private readonly SortedDictionary<long, EntryPayload.TopologyChanged> committed = [];
    private readonly Dictionary<NodeId, long> runs = [];
    private readonly NodeTable<Topology> inForce = new();

    // When a process last had each of the others.
    private readonly Dictionary<Topology, TimeSpan> givenUp = new(ReferenceEqualityComparer.Instance);

    /// <summary>The newest that was committed; null: none was.</summary>
    public EntryPayload.TopologyChanged? Newest => committed.Count > 0 ? committed[committed.Keys.Max()] : null;

    /// <summary>The version that was committed; null: it was not.</summary>
    public EntryPayload.TopologyChanged? Find(long version) => committed.GetValueOrDefault(version);

    /// <summary>With which version a node runs.</summary>
    public long VersionAt(NodeId node) => runs.GetValueOrDefault(node);

    /// <summary>The newest map has no such node.</summary>
    public bool IsOut(NodeId node) => Newest is { } newest && newest.Former.Any(former => former.Node == node);

    /// <summary>The map of an entry, whose ids may be all that any cluster can have; null: there is none, or it is no map.</summary>
    public static Topology? Read(string? text) =>
        text is not null
        && Readings.GetValue(text, static text =>
            TopologyFile.Read(text, "map", new() { NodeCountMax = Limits.NodeCountMax })
        )
            is TopologyReading.Accepted accepted
            ? accepted.Topology
            : null;

    /// <summary>The map with which a node runs has another node.</summary>
    public bool Knows(NodeId node, NodeId other) => inForce.GetValueOrDefault(node, first).FindNode(other) is not null;

    /// <summary>The map with which a node runs has the victim of these words, at the address that they name.</summary>
    public bool KnowsVictim(NodeId node, EventReport report) =>
        HasVictim(inForce.GetValueOrDefault(node, first), report);

    /// <summary>The newest map, or one with which a process has run since then, has nobody whom these words are about.</summary>
    public bool WasNobodys(EventReport report, TimeSpan since) =>
        !HasVictim(Read(Newest?.Text) ?? first, report)
        || inForce.All.Any(run => !HasVictim(run.Value, report))
        || givenUp.Any(topology => topology.Value >= since && !HasVictim(topology.Key, report));

    /// <summary>The newest committed map that has this node has it at addresses that are not its machine's.</summary>
    public bool IsMisaddressed(NodeId node) =>
        committed.Values.Select(change => Read(change.Text)?.FindNode(node)).LastOrDefault(one => one is not null)
            is { } listed
        && listed.Dies[0].Eid != first[node].Dies[0].Eid;

    /// <summary>Whom words are about, by a map that has them all; null: nobody.</summary>
    public static NodeId? VictimOf(EventReport report, Topology topology) =>
        report.VictimNode
        ?? (report.VictimEid is { } eid ? topology.FindDie(eid)?.Node.Id : null)
        ?? (report.VictimCna is { } cna ? topology.FindNode(cna)?.Id : null);

    /// <summary>It runs with the newest map, and is in it.</summary>
    public bool IsUpToDate(NodeId node) => VersionAt(node) == (Newest?.Version ?? 0) && !IsOut(node);

    /// <summary>The newest map that a disk knows to be committed; null: none.</summary>
    public static EntryPayload.TopologyChanged? Of(StoredState state) =>
        (state.Snapshot?.Entries ?? [])
            .Concat(state.Entries.Where(entry => entry.Index.CompareTo(state.CommitIndex) <= 0))
            .Select(entry => entry.Payload)
            .OfType<EntryPayload.TopologyChanged>()
            .MaxBy(change => change.Version);

    /// <summary>A disk has some map, committed or not.</summary>
    public static bool Has(StoredState state) =>
        (state.Snapshot?.Entries ?? [])
            .Concat(state.Entries)
            .Any(entry => entry.Payload is EntryPayload.TopologyChanged);

    /// <summary>Some map that was committed has no such node.</summary>
    public bool WasOut(NodeId node) => committed.Values.Any(change => change.Former.Any(former => former.Node == node));

    private static bool HasVictim(Topology topology, EventReport report) =>
        VictimOf(report, topology) is { } victim && topology.FindNode(victim) is not null;

    private void GiveUp(Sighting sighting)
    {
        if (inForce.Remove(sighting.Node, out var topology))
        {
            givenUp[topology] = sighting.At;
        }
    }

    private void Run(Sighting sighting, Topology topology, long version)
    {
        GiveUp(sighting);
        (inForce[sighting.Node], runs[sighting.Node]) = (topology, version);
    }

    public void Take(Sighting sighting)
    {
        switch (sighting)
        {
            case Sighting.Started started:
                Run(started, started.Topology ?? first, Of(started.State)?.Version ?? 0);
                break;
            case Sighting.Stopped:
                GiveUp(sighting);
                break;
            case Sighting.Decided { Effect: Effect.Committed effect }:
                foreach (var entry in effect.Entries)
                {
                    if (entry.Payload is EntryPayload.TopologyChanged change)
                    {
                        committed.TryAdd(change.Version, change);
                    }
                }

                break;
            case Sighting.Decided { Effect: Effect.TopologyTaken taken }:
                Run(sighting, taken.Topology, taken.Version);
                break;
            default:
                break;
        }
    }
}
