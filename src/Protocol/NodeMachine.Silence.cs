using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Who is missed, who is asked, and on whose word a node is called silent (protocol.md 10).</summary>
public sealed partial class NodeMachine
{
    /// <summary>Who has not read the newest map by then may never: its disk is full, or it is of an older version.</summary>
    private static readonly TimeSpan ReadsMapWithin = TimeSpan.FromSeconds(5);

    private long selfBeatNumber;

    private void WatchSilence()
    {
        if (links.BeatNumber != selfBeatNumber)
        {
            BeatToSelf();
        }

        watch.Wake();
    }

    private void BeatToSelf()
    {
        selfBeatNumber = links.BeatNumber;
        echo.Send(outlet.Now, identity.Life, outlet);
    }

    private void OnSelfBeat(ulong number)
    {
        if (echo.OnArrived(outlet.Now, number) is not { } took)
        {
            return;
        }

        if (took >= PauseNoticed)
        {
            // What peers have sent has waited as long in the same queue: that is not their silence.
            links.OnPaused(outlet.Now, took);
            watch.OnPaused(took, echo.TakenUpTo);
            if (took >= PauseTold)
            {
                outlet.Note(new Fact.Starved(took));
            }
        }

        ReviewSuspects();
    }

    /// <summary>A word that was missing may have come: whoever is silent by it is called so now, and not with the next review.</summary>
    private void ReviewSuspects()
    {
        foreach (var node in watch.Overdue())
        {
            master.ReviewSilence(node);
        }
    }

    private void OnProbe(LinkId cameBy, NodeId asker, Message.LifeProbe probe) =>
        links.Reply(outlet.Now, cameBy, asker, new Message.LifeReply(probe.Number, identity.Life), outlet);

    /// <summary>What this node hears, for the master only; the other peers wait for the next beat.</summary>
    private void TellVector()
    {
        if (raft.Leader is { } leader && leader != self)
        {
            outlet.Send(
                leader,
                new Message.Heartbeat(identity.Life, links.Vector(outlet.Now)) { MapVersion = map.Version }
            );
        }
    }

    private Life? ToldLife(NodeId node) => node == self ? identity.Life : peers.GetValueOrDefault(node)?.Life;

    private DiskId ToldDisk(NodeId node) => node == self ? disk : peers.GetValueOrDefault(node)?.Disk ?? default;

    /// <summary>The process of a node that is heard; null: none. Held frames may still come of a life that the log knows to be over.</summary>
    private ulong? ProcessOf(NodeId node) =>
        links.IsHeard(outlet.Now, node)
        && peers.GetValueOrDefault(node) is { } hello
        && hello.Life != book.Lives.GetValueOrDefault(node)?.Previous
            ? hello.Nonce
            : null;

    /// <summary>When a node last lived, by what it has sent in this life or answered through others; null: nothing.</summary>
    private Instant? LivedAt(NodeId node, Life life) => LivedAt(node, life, links.LivedAt(node));

    private Instant? SpokeAt(NodeId node, Life life) => LivedAt(node, life, links.SpokeAt(node));

    private Instant? LivedAt(NodeId node, Life life, Instant? byLinks)
    {
        if (node == self)
        {
            // It has no link to itself, and while it is master nobody else refutes what was said of it.
            return life == identity.Life ? outlet.Now : null;
        }

        var heard = peers.GetValueOrDefault(node)?.Life == life ? byLinks : null;
        return watch.AnswerOf(node, life) is { } answer && (heard is null || answer > heard) ? answer : heard;
    }

    /// <summary>What is known of a silent node: of our own links, and of all whom we hear.</summary>
    private EntryPayload.SilenceSeen EvidenceOf(IncidentId incident, NodeId node)
    {
        var now = outlet.Now;
        var sights = new List<LastSight>();
        foreach (var link in links.All)
        {
            if (link.Id.Peer == node)
            {
                long? agoMs = link.HeardAt is { } at ? (long)(now - at).TotalMilliseconds : null;
                sights.Add(new LastSight(self, link.Id.Die, agoMs, link.IsRefused));
            }
        }

        foreach (var other in links.Peers)
        {
            if (other == node || !links.IsHeard(now, other) || !links.Vectors.TryGetValue(other, out var said))
            {
                continue;
            }

            var sinceMs = (long)(now - said.At).TotalMilliseconds;
            foreach (var heard in said.Vector)
            {
                if (heard.Node == node)
                {
                    long? agoMs = heard.AgoMs < 0 ? null : heard.AgoMs + sinceMs;
                    sights.Add(new LastSight(other, heard.Die, agoMs, heard.Refused));
                }
            }
        }

        return new EntryPayload.SilenceSeen(
            incident,
            watch.AskedFor(node),
            new([.. sights.OrderBy(sight => sight.By).ThenBy(sight => sight.Die.Value)])
        );
    }

    private bool? IsThere(NodeId node) =>
        node == self
        || watch.HasSignOf(node)
        || links.IsHeardBySomebody(outlet.Now, node)
        || links.HealthOf(outlet.Now, node) == NodeHealth.AgentDown
            ? true
        : links.IsSilentHere(outlet.Now, node) ? false
        // A peer has passed on what it said.
        : links.HasListened(outlet.Now) ? true
        : null;

    /// <summary>Whether the master's side has lost a node (protocol.md 10): told and silent are never mixed.</summary>
    private SilenceVerdict SilenceOf(NodeId node)
    {
        var now = outlet.Now;
        if (watch.HasSignOf(node) || !watch.WasAskedInVain(node))
        {
            return SilenceVerdict.Heard;
        }

        var refused = links.HealthOf(now, node) == NodeHealth.AgentDown;
        var voters = 1;
        // Also of those who are on their way out of the map: what they hear is heard (S9).
        foreach (var other in links.Peers)
        {
            if (other == node || !links.IsHeard(now, other))
            {
                continue;
            }

            var silentAfter = links.RhythmOf(node).SilentAfter;
            if (restarts.ListenedInLoop(now, other, node, watch.SignOf(node), silentAfter) is { } listened)
            {
                voters += listened > silentAfter && IsVoterNow(other) ? 1 : 0;
                continue;
            }

            // Who is out of the map goes by an old one: what it hears counts, and nobody waits for it to listen.
            var isWaitedFor = map.Has(other);
            if (links.FreshVector(now, other, node) is not { } vector)
            {
                if (isWaitedFor)
                {
                    // We hear it but do not know what it hears: wait for its next beat.
                    return SilenceVerdict.Heard;
                }

                continue;
            }

            var isLinked = false;
            foreach (var heard in vector)
            {
                if (heard.Node == node)
                {
                    isLinked = true;
                    refused |= heard.Refused && isWaitedFor;
                    if (heard.AgoMs >= 0 && heard.AgoMs <= links.RhythmOf(node).SilentAfter.TotalMilliseconds)
                    {
                        return SilenceVerdict.Heard;
                    }
                }
            }

            var isYetToLink = !isLinked && now - links.AddedAt(node) < ReadsMapWithin;
            if (isYetToLink || !links.HasListened(now, other, node))
            {
                if (isWaitedFor)
                {
                    // It has only just started, or has another map, and whom it has not heard may be heard by its next beat.
                    return SilenceVerdict.Heard;
                }

                continue;
            }

            voters += IsVoterNow(other) ? 1 : 0;
        }

        if (
            store is null ? voters < (raft.Voters.Count / 2) + 1 : !refused && !store.IsAbsent(node, watch.SignOf(node))
        )
        {
            return SilenceVerdict.Heard;
        }

        return refused ? SilenceVerdict.AgentDown : SilenceVerdict.Silent;
    }
}
