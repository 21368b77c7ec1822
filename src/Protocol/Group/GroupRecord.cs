using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The control group's state apart from the voter list: its last change, recoveries, lost disks and drained nodes.</summary>
/// <remarks>It has a bounded number of items per node, so it does not grow with the log. <see cref="RaftLog"/> tracks the voter
/// list.</remarks>
public sealed record GroupRecord
{
    private const int LossesPerNodeMax = 16;

    public static readonly GroupRecord Empty = new();

    /// <summary>The newest change of voters or recovery; null: the group is still the first one.</summary>
    public Entry? Newest { get; init; }

    /// <summary>All recoveries. None may be dropped, because they list the disks that must stay excluded.</summary>
    public ImmutableList<Entry> Recoveries { get; init; } = [];

    /// <summary>The last disk that each node has lost, with the entry that says so.</summary>
    public ImmutableSortedDictionary<NodeId, (DiskId Disk, LogIndex Index)> DisksLost { get; init; } =
        ImmutableSortedDictionary<NodeId, (DiskId, LogIndex)>.Empty;

    /// <summary>The drained nodes, each with the boot that was drained and the entry that did it.</summary>
    public ImmutableSortedDictionary<NodeId, (BootIdentity Boot, LogIndex Index)> Stops { get; init; } =
        ImmutableSortedDictionary<NodeId, (BootIdentity, LogIndex)>.Empty;

    /// <summary>The change in <see cref="Newest"/>; null if there is none, or if that entry is a recovery.</summary>
    public EntryPayload.GroupChanged? Change => Newest?.Payload as EntryPayload.GroupChanged;

    /// <summary>The recent lost disks of each node, oldest first. The last one is not enough: restoring an old copy of the data directory
    /// brings an earlier disk id back.</summary>
    private EquatableArray<(Voter Voter, LogIndex Index)> Losses { get; init; }

    /// <summary>The entries that a snapshot must keep.</summary>
    internal IEnumerable<LogIndex> Retained =>
        DisksLost
            .Values.Select(lost => lost.Index)
            .Concat(Losses.Select(loss => loss.Index))
            .Concat(Stops.Values.Select(stop => stop.Index))
            .Concat(Recoveries.Select(recovery => recovery.Index))
            .Concat(Newest is { } newest ? [newest.Index] : []);

    /// <summary>This is the disk that the node lost most recently. It no longer votes or counts for a majority.</summary>
    public bool IsLost(Voter voter) => DisksLost.TryGetValue(voter.Node, out var lost) && lost.Disk == voter.Disk;

    /// <summary>This disk id must not become a voter again, even if the node has lost another since (S1). Only the last
    /// <see cref="LossesPerNodeMax"/> losses of a node are remembered.</summary>
    public bool WasEverLost(Voter voter)
    {
        foreach (var loss in Losses.AsSpan())
        {
            if (loss.Voter == voter)
            {
                return true;
            }
        }

        return IsLost(voter);
    }

    /// <summary>The node is draining or drained.</summary>
    public bool IsStopping(NodeId node) => Stops.ContainsKey(node);

    public GroupRecord Apply(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.GroupChanged => this with { Newest = entry },
            EntryPayload.Recovered recovered => this with
            {
                Newest = entry,
                Recoveries = Recoveries.Add(entry),
                DisksLost = DisksLost.SetItems(
                    recovered.Lost.Select(voter => KeyValuePair.Create(voter.Node, (voter.Disk, entry.Index)))
                ),
            },
            EntryPayload.DiskLost lost => this with
            {
                DisksLost = DisksLost.SetItem(lost.Node, (lost.Old, entry.Index)),
                Losses =
                [
                    .. Losses.Where(loss => loss.Voter.Node != lost.Node),
                    .. Losses.Where(loss => loss.Voter.Node == lost.Node).TakeLast(LossesPerNodeMax - 1),
                    (new Voter(lost.Node, lost.Old), entry.Index),
                ],
            },
            EntryPayload.StopPlanned { IsOff: true } off => this with { Stops = Stops.Remove(off.Node) },
            EntryPayload.StopPlanned stop => this with { Stops = Stops.SetItem(stop.Node, (stop.Boot, entry.Index)) },
            // A drain applies to one boot, so it ends when the node joins with another.
            EntryPayload.Joined joined when Stops.TryGetValue(joined.Node, out var stop) && stop.Boot != joined.Boot =>
                this with
                {
                    Stops = Stops.Remove(joined.Node),
                },
            _ => this,
        };
}
