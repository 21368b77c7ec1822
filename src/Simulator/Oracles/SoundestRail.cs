using System.Collections.Immutable;
using System.Numerics;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2, where rails are bad and not cut: what a master sends over one rail does not go over one that loses most of its beats, while
/// another loses none.</summary>
/// <remarks>It would come all the same, after its acknowledgement was missed: each word would take longer than it need.</remarks>
internal sealed class SoundestRail(ProtocolOptions options) : IOracle
{
    private const int Newest = 32;
    private const int Most = 18;

    // One that was cut and is sound again has lost as many, and none lately.
    private const uint Latest = 0xFF;
    private const int MostOfLatest = 4;

    // A peer that stands still sends none, and to who waits for them they are lost.
    private readonly TimeSpan missedAfter = options.HeartbeatEvery * 3;
    private readonly RoadTable<Rail> rails = new();
    private readonly RoadTable<ulong> lastProbe = new();
    private readonly NodeTable<TimeSpan> ranAt = new();

    public string Name => "L2";

    public Topic Sees => Topic.BeatTaken | Topic.BeatDecided | Topic.AppendDecided | Topic.FrameDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (chronicle.Shape.DieCount < 2)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Started:
                foreach (var other in chronicle.Shape.Topology.Nodes)
                {
                    Forget(sighting.Node, other.Id);
                    Forget(other.Id, sighting.Node);
                }

                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.Paused } }:
                // Its entries may leave before its next beat does.
                NoteRun(sighting, chronicle.Shape.Topology.Nodes);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: var fact } }:
                Note(sighting.Node, fact);
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Heartbeat } beat }
                when beat.Link.Peer != sighting.Node:
                NoteRun(sighting, chronicle.Shape.Topology.Nodes);
                ref var lost = ref rails[beat.Link.Peer, sighting.Node, beat.Link.Die];
                lost = lost.HeardAt is null ? lost : lost with { Beats = lost.Beats + 1, Lost = (lost.Lost << 1) | 1 };
                return null;
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Heartbeat } come }:
                ref var heard = ref rails[sighting.Node, come.Link];
                // One more has come: mostly the newest, and where they were held, many at once.
                var left = heard.Lost & (heard.Lost - 1);
                heard = heard with
                {
                    HeardAt = sighting.At,
                    InARow = sighting.At - heard.HeardAt < missedAfter ? heard.InARow + 1 : 0,
                    Lost = left,
                    Proven = BitOperations.PopCount(left & Latest) >= MostOfLatest ? BitOperations.PopCount(left) : 0,
                };
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.AppendEntries append } send }
                when append.Probe > lastProbe[sighting.Node, send.Link.Peer, default]:
                // One that is sent again takes whatever other road there is.
                lastProbe[sighting.Node, send.Link.Peer, default] = append.Probe;
                return FirstEntries.IsBeforeFirstCommit(append, chronicle) ? null : Judge(sighting.Node, send.Link);
            default:
                return null;
        }
    }

    /// <summary>Who stands still cannot tell what is lost meanwhile from what was never sent.</summary>
    private void NoteRun(Sighting awake, ImmutableArray<TopologyNode> nodes)
    {
        if (awake.At - ranAt.GetValueOrDefault(awake.Node) > missedAfter)
        {
            foreach (var peer in nodes)
            {
                for (var die = 0; die < Limits.DieCountMax; die++)
                {
                    ref var rail = ref rails[awake.Node, peer.Id, new Die(die)];
                    rail = rail with { Lost = 0, Proven = 0 };
                }
            }
        }

        ranAt[awake.Node] = awake.At;
    }

    private void Forget(NodeId node, NodeId peer)
    {
        for (var die = 0; die < Limits.DieCountMax; die++)
        {
            rails[node, peer, new Die(die)] = default;
        }

        lastProbe[node, peer, default] = 0;
    }

    private void Note(NodeId node, Fact fact)
    {
        switch (fact)
        {
            case Fact.LinkUp up:
                // What the connection before it has lost says nothing of this one.
                rails[node, up.Link] = new Rail(true, null, 0, 0, 0, 0);
                break;
            case Fact.LinkSound sound:
                rails[node, sound.Link] = rails[node, sound.Link] with { IsSound = true };
                break;
            case Fact.LinkSuspect suspect:
                rails[node, suspect.Link] = rails[node, suspect.Link] with { IsSound = false };
                break;
            case Fact.LinkDown down:
                rails[node, down.Link] = default;
                break;
            default:
                break;
        }
    }

    private string? Judge(NodeId node, LinkId used)
    {
        if (rails[node, used] is not { Beats: >= Newest, Proven: >= Most and var lost })
        {
            return null;
        }

        for (var die = 0; die < Limits.DieCountMax; die++)
        {
            if (rails[node, used.Peer, new Die(die)] is { IsSound: true, InARow: >= Newest, Lost: 0 })
            {
                return $"{node} sends {used.Peer} its entries on {used.Die}, which has lost {lost} of {Newest} beats, and {new Die(die)} has lost none";
            }
        }

        return null;
    }

    /// <summary>One rail as the node at its end finds it.</summary>
    /// <param name="IsSound">It acknowledges in time.</param>
    /// <param name="HeardAt">The last beat came then; null: none has on this connection, and what is missing before the first was not lost.</param>
    /// <param name="InARow">Beats that have come one soon after the other.</param>
    /// <param name="Beats">Of the peer since the first that came.</param>
    /// <param name="Lost">One bit for each of the newest of them, set if it has not come.</param>
    /// <param name="Proven">So many were missing when the last one came, if it still loses some: before that nobody can tell lost ones from late ones.</param>
    private readonly record struct Rail(bool IsSound, TimeSpan? HeardAt, int InARow, int Beats, uint Lost, int Proven);
}
