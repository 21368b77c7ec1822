using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S9: nobody is called silent whom the master, or somebody whom the master hears, has just heard, or may hear as soon as it has listened for as
/// long as that takes; nor whose machine answers that its agent is down.</summary>
internal sealed class FalseSilence(ProtocolOptions options, Hearing hearing) : IOracle
{
    private readonly RouteTable<LinkLoss?> lost = new();
    private readonly NodeTable<EquatableArray<LinkId>> links = new();
    private readonly NodeTable<TimeSpan> startedAt = new();

    // What a peer's process before had said last, when its connection ended or the next one's began: read late, it is true all the same.
    private readonly Dictionary<(NodeId Hearer, NodeId Peer), Hearing.PeerVector> former = [];

    // A process is heard only after its hello: what comes before that, the network has held of the one before.
    private readonly Dictionary<(NodeId Hearer, NodeId Peer), TimeSpan> greetedAt = [];

    // The first hello of each of a peer's processes.
    private readonly Dictionary<(NodeId Hearer, NodeId Peer), List<TimeSpan>> processesMet = [];

    public string Name => "S9";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees => Topic.HelloTaken | Topic.InputTaken | Topic.Persist | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        NoteRoutes(sighting);
        if (
            sighting is not Sighting.Decided { Effect: Effect.Persist persist }
            || !chronicle.IsMaster(sighting.Node)
            || hearing.Of(sighting.Node) is not { } here
        )
        {
            return null;
        }

        foreach (var entry in persist.Write.Append)
        {
            if (
                SilentBy(entry, chronicle) is { } victim
                && (
                    WhoHears(here, victim, chronicle)
                    ?? WhoIsUnasked(here, victim, sighting.Node, entry.Index, sighting.At, chronicle)
                    ?? WhoHasJustStarted(sighting.Node, here, victim, sighting.At, chronicle)
                    ?? WhoRefuses(sighting.Node, victim, chronicle)
                    ?? WhoLeft(sighting.Node, entry, victim, chronicle)
                )
                    is { } reason
            )
            {
                return $"{sighting.Node} calls {victim} silent, but {reason}";
            }
        }

        return null;
    }

    /// <summary>Whom an entry calls silent; also one of whom somebody has told, for there are handlers that begin only then.</summary>
    public static NodeId? SilentBy(Entry entry, Chronicle chronicle) =>
        entry.Payload switch
        {
            EntryPayload.Opened { Kind: EventKind.Silent } opened => opened.Victim,
            EntryPayload.FellSilent fell => chronicle.Log.Find(fell.Incident)?.Opened.Victim,
            _ => null,
        };

    private void NoteRoutes(Sighting sighting)
    {
        switch (sighting)
        {
            case Sighting.Started:
                lost.Clear(sighting.Node);
                links.Remove(sighting.Node);
                startedAt[sighting.Node] = sighting.At;
                break;
            case Sighting.Took { Input: Input.Arrived arrived, Hello: not null }:
                NoteProcess((sighting.Node, arrived.Link.Peer), sighting.At);
                greetedAt[(sighting.Node, arrived.Link.Peer)] = sighting.At;
                // It opens a link, too: the refusal is not the last that is known of it.
                lost[sighting.Node, arrived.Link] = null;
                break;
            case Sighting.Took { Input: Input.LinkClosed closed }:
                lost[sighting.Node, closed.Link] = closed.Loss;
                NoteFormer(sighting.Node, closed.Link.Peer);
                break;
            case Sighting.Took { Input: Input.LinkOpened opened }:
                lost[sighting.Node, opened.Link] = null;
                NoteFormer(sighting.Node, opened.Link.Peer);
                break;
            case Sighting.Decided { Effect: Effect.TopologyTaken taken }:
                // What a link was told before its peer left the map says nothing to the one that is there since it is back.
                var before = links.GetValueOrDefault(sighting.Node);
                foreach (var link in before.Count > 0 ? taken.Links.Except(before) : [])
                {
                    lost[sighting.Node, link] = null;
                }

                links[sighting.Node] = taken.Links;
                break;
            default:
                break;
        }
    }

    private void NoteFormer(NodeId hearer, NodeId peer)
    {
        if (hearing.Of(hearer) is { } ears && ears.Vectors.TryGetValue(peer, out var reported))
        {
            former[(hearer, peer)] = reported;
        }
    }

    // What it does not hear yet is no silence, if it is of the map. Its former process may have said something that is on its way.
    private string? WhoHasJustStarted(NodeId hearer, Hearing.Ears here, NodeId victim, TimeSpan at, Chronicle chronicle)
    {
        foreach (var (other, reported) in here.Vectors.All)
        {
            if (
                other != victim
                && !chronicle.Topologies.IsOut(other)
                && !(former.TryGetValue((hearer, other), out var before) && before == reported)
                && here.Ran - reported.At <= options.HeartbeatEvery
                && startedAt.TryGetValue(other, out var started)
                && greetedAt.GetValueOrDefault((hearer, other)) > started
                && reported.TakenAt > started + Hearing.Blur
                && at - started < options.SilentAfter - Hearing.Blur
                && !IsInRestartLoop((hearer, other), here, victim, at)
            )
            {
                return Say(
                    $"{other} has started only {(at - started).TotalMilliseconds:0} ms ago, and may hear it yet"
                );
            }
        }

        return null;
    }

    private void NoteProcess((NodeId Hearer, NodeId Peer) pair, TimeSpan at)
    {
        if (greetedAt.GetValueOrDefault(pair) <= startedAt.GetValueOrDefault(pair.Peer))
        {
            processesMet.TryAdd(pair, []);
            processesMet[pair].Add(at);
        }
    }

    // A peer that has run three processes over three timeouts since the victim's last heartbeat is not waited for (protocol.md 10).
    private bool IsInRestartLoop((NodeId Hearer, NodeId Peer) pair, Hearing.Ears here, NodeId victim, TimeSpan at) =>
        processesMet
            .GetValueOrDefault(pair)
            ?.FindAll(met => !here.Vectors.TryGetValue(victim, out var last) || met > last.TakenAt)
            is [var first, _, _, ..]
        && at - first > (options.SilentAfter * 3) - Hearing.Blur;

    private string? WhoRefuses(NodeId master, NodeId victim, Chronicle chronicle)
    {
        var isRefused = false;
        foreach (var die in chronicle.Shape.Topology[victim].Dies)
        {
            if (lost[master, victim, die.Die] is not { } loss)
            {
                return null;
            }

            isRefused |= loss == LinkLoss.Refused;
        }

        return isRefused ? "its machine refuses connections, so its agent alone is down" : null;
    }

    // Of whom somebody has told it may still be news.
    private static string? WhoLeft(NodeId master, Entry entry, NodeId victim, Chronicle chronicle) =>
        entry.Payload is EntryPayload.Opened
        && chronicle.Topologies.IsOut(victim)
        && chronicle.Topologies.VersionAt(master) == chronicle.Topologies.Newest?.Version
            ? "it was removed from the map, and may be switched off"
            : null;

    private string? WhoHears(Hearing.Ears here, NodeId victim, Chronicle chronicle)
    {
        var silentAfter = options.SilentAfter - Hearing.Blur;
        if (here.HeardAgo(victim) is { } ago && ago < silentAfter)
        {
            return Say($"heard it {ago.TotalMilliseconds:0} ms ago itself");
        }

        foreach (var (other, (at, vector)) in here.Vectors.All)
        {
            // Older ones stand for a peer that is not heard either. Nobody waits for the next word of who is out of the map.
            var isNewest = options.HeartbeatEvery + (chronicle.Topologies.IsOut(other) ? TimeSpan.Zero : Hearing.Blur);
            if (other == victim || here.Ran - at > isNewest)
            {
                continue;
            }

            foreach (var heard in vector)
            {
                if (heard.Node == victim && heard.AgoMs >= 0 && heard.AgoMs < silentAfter.TotalMilliseconds)
                {
                    return Say($"{other} heard it {heard.AgoMs} ms before it last said so");
                }

                if (heard.Node == victim && heard.Refused && !chronicle.Topologies.WasOut(other))
                {
                    return $"its machine refuses the connections of {other}, so its agent alone is down";
                }
            }
        }

        return null;
    }

    // Whoever is heard may hear it, and a majority has to say that it does not.
    private string? WhoIsUnasked(
        Hearing.Ears here,
        NodeId victim,
        NodeId master,
        LogIndex index,
        TimeSpan now,
        Chronicle chronicle
    )
    {
        foreach (var (other, (at, _)) in here.Vectors.All)
        {
            var ago = here.Ran - at;
            if (
                other != victim
                && other != master
                && !chronicle.Topologies.IsOut(other)
                && ago > (options.HeartbeatEvery * 2) + Hearing.Blur
                && ago < options.SilentAfter - Hearing.Blur
                && !IsInRestartLoop((master, other), here, victim, now)
            )
            {
                return Say($"has not known for {ago.TotalMilliseconds:0} ms what {other} hears");
            }
        }

        // A change of the group may stand behind it in the same write.
        var voters = chronicle
            .Groups.ViewOf(master)
            .LastOrDefault(view => view.Entry.Index.CompareTo(index) < 0)
            .Voters;
        var count = voters.Count(voter =>
            voter.Node == master
            || (
                here.Vectors.TryGetValue(voter.Node, out var reported)
                && here.Ran - reported.At < options.SilentAfter + Hearing.Blur
            )
        );
        return count > voters.Count / 2 ? null : Say($"hears {count} of {voters.Count} voters");
    }

    private static string Say(FormattableString text) => FormattableString.Invariant(text);
}
