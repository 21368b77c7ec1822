using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

public sealed partial class NodeMachine
{
    private readonly Dictionary<NodeId, Message.Hello> peers = [];
    private readonly PeerProcesses processes = new();
    private readonly Dictionary<LinkId, string> refusals = [];
    private readonly Dictionary<LinkId, string> refusedBy = [];
    private Instant repeatsFrom;

    private void OnLinkOpened(LinkId id)
    {
        if (links.Find(id) is { State: LinkState.Down } link)
        {
            // Still "refused" until its hello is through: an agent that starts is neither heard nor silent (S9).
            link.State = LinkState.Opening;
            link.OpenedAt = outlet.Now;
            link.Transit.Open(outlet.Now);
            SendHello(link);
        }
    }

    private void OnLinkClosed(Input.LinkClosed closed)
    {
        if (links.Find(closed.Link) is not { } link)
        {
            return;
        }

        link.IsRefused = closed.Loss == LinkLoss.Refused;
        if (link.State != LinkState.Down)
        {
            link.State = LinkState.Down;
            outlet.Note(new Fact.LinkDown(link.Id, closed.Loss));
            links.TakeElsewhere(outlet.Now, link, outlet);
            link.Reset();
        }

        TellHealth(link.Id.Peer);
    }

    private void OnArrived(Input.Arrived arrived)
    {
        if (arrived.Link == echo.Id)
        {
            OnSelfBeat(arrived.Frame.Sequence);
            return;
        }

        var link = links.Find(arrived.Link);
        if (arrived.Frame.Message is Message.Hello greeting)
        {
            if (link is null)
            {
                OnStranger(arrived.Link, greeting);
                return;
            }

            if (link.State == LinkState.Down)
            {
                // It was open before the map had its peer, and is not told to be open a second time.
                OnLinkOpened(link.Id);
            }
        }

        if (link is null or { State: LinkState.Down })
        {
            outlet.Note(new Fact.FrameDropped(arrived.Link, "no such link, or not open"));
            return;
        }

        if (arrived.Frame.Message is Message.Hello late && processes.IsFormer(outlet.Now, late, arrived.Frame.SentAt))
        {
            // Before anything is measured by it: its clock may be that of another boot.
            outlet.Note(new Fact.FrameDropped(link.Id, "of a process that has ended"));
            return;
        }

        var held = arrived.Frame.SentAt is { } sentAt ? link.Transit.Note(outlet.Now, sentAt) : TimeSpan.Zero;
        switch (arrived.Frame.Message)
        {
            case Message.Hello hello:
                link.NoteProcess(outlet.Now, hello.Nonce, arrived.Frame.SentAt);
                OnHello(link, hello, arrived.Frame.SentAt);
                return;
            case Message.Refused refused:
                if (refusedBy.GetValueOrDefault(link.Id) != refused.Reason)
                {
                    refusedBy[link.Id] = refused.Reason;
                    outlet.Note(new Fact.RefusedByPeer(link.Id, refused.Reason));
                }

                return;
            default:
                break;
        }

        if (!link.IsUsable)
        {
            // Not let in yet: bytes that fail at the door change nothing but counters (S11).
            outlet.Note(new Fact.FrameDropped(link.Id, "before its hello"));
            return;
        }

        var wasSuspect = link.State == LinkState.Suspect;
        links.NoteFrame(outlet.Now, link, arrived.Frame, outlet);
        // A link that loses much is suspect and sound by turns, the faster the more is said again over it (S12). Nothing waits for
        // that: if the last round was lost, the link is suspect once more when its acknowledgement is due.
        if (wasSuspect && link.State == LinkState.Up && outlet.Now >= repeatsFrom)
        {
            NoteCarries(link);
        }

        // What it acknowledges may have shown that it was not held for so long.
        held = held < link.Transit.LastHeld ? held : link.Transit.LastHeld;
        Deliver(link.Id, link.Id.Peer, Aged(arrived.Frame.Message, held), arrived.Frame.Lineage);
    }

    /// <summary>A link that did not carry does so again; the next cut may be near, where one flaps.</summary>
    private void NoteCarries(Link link)
    {
        if (link.Id.Peer == raft.Leader)
        {
            repeatsFrom = outlet.Now + options.LinkAckWithin;

            // After a while without a word of them, the handlers here count as gone.
            TellHandlers();
            reporter.OnMasterReached();
            presenceDue = outlet.Now;
        }
    }

    /// <summary>A word that was held on its way is older than it says, and may belong to an earlier claim (F3); a master's beat
    /// and a node's presence say that it was there then, and not that it is; and a handler's start has used up some of its time (H5).</summary>
    /// <remarks>A word's window is left as it came: the witness alone knows it, and asks its own clock before it lets go.</remarks>
    private Message Aged(Message message, TimeSpan held) =>
        message switch
        {
            Message.Reporting reporting => reporting with
            {
                Report = reporting.Report with { RaisedAt = reporting.Report.RaisedAt - held },
            },
            Message.Presence presence => presence with { Held = presence.Held + held },
            Message.AppendEntries append when held >= options.BeatEvery => append with { Held = append.Held + held },
            Message.HandlerStart start => start with
            {
                Call = start.Call with { Deadline = start.Call.Deadline - held },
            },
            Message.Relayed relayed => relayed with { Inner = Aged(relayed.Inner, held) },
            _ => message,
        };

    private void Deliver(LinkId link, NodeId from, Message message, Lineage lineage)
    {
        if (lineage != raft.Lineage)
        {
            if (from == link.Peer)
            {
                TellRecoveryAgain(link);
            }

            if (!IsForAnyLineage(message))
            {
                outlet.Note(new Fact.FrameDropped(link, "of another lineage"));
                return;
            }
        }

        switch (message)
        {
            case Message.LinkAck:
                break;
            case Message.Heartbeat heartbeat:
                NoteMapOf(from, heartbeat.MapVersion);
                links.NoteVector(outlet.Now, from, heartbeat.Vector);
                if (from == link.Peer)
                {
                    links.NoteBeat(outlet.Now, link, heartbeat.TakesTurns);
                    if (from == raft.Leader)
                    {
                        links.FollowMaster(outlet.Now, link, heartbeat.TakesTurns);
                    }
                }

                ReviewSuspects();
                break;
            case Message.LifeProbe probe:
                OnProbe(link, from, probe);
                break;
            case Message.LifeReply reply:
                watch.OnReply(from, reply, link.Peer);
                break;
            case Message.Relayed relayed:
                if (links.Unwrap(outlet.Now, relayed, outlet) is { } inner)
                {
                    Deliver(link, relayed.Origin, inner, relayed.Lineage);
                }

                break;
            case Message.Adopt adopt:
                raft.Adopt(adopt.Founding);
                break;
            case Message.Reporting reporting:
                frames.Note(reporting.Report.Id, link);
                master.OnReport(reporting.Report);
                raft.ConsiderLastWords();
                break;
            case Message.Answering answering:
                reporter.OnAnswer(answering);
                break;
            case Message.Releasing releasing:
                master.OnReleasing(releasing);
                break;
            case Message.Presence presence:
                master.OnPresence(from, presence, outlet.Now - presence.Held);
                keeper.OnPresence(from, presence.Disk);
                break;
            case Message.Asking asking:
                OnAsking(from, asking);
                break;
            case Message.Granting granting:
                OnGranting(granting);
                break;
            case Message.HandlerStart start:
                OnHandlerStart(from, start);
                break;
            case Message.HandlerAnswer answer:
                master.OnHandlerAnswer(from, answer);
                break;
            default:
                raft.OnMessage(from, message);
                break;
        }
    }

    private void SendHello(Link link)
    {
        link.HelloSentAt = outlet.Now;
        var hello = new Message.Hello(
            self,
            identity.Life,
            disk,
            raft.Cluster,
            map.Digest,
            nonce,
            link.PeerNonceSeen,
            !link.IsUsable
        )
        {
            Recoveries = raft.Recoveries,
            MapKin = map.Kin,
            Version = identity.Version,
        };
        LinkTable.Emit(outlet.Now, link, hello, outlet);
    }

    private void OnHello(Link link, Message.Hello hello, Instant? sentAt)
    {
        if (RefusalOf(link, hello) is { } reason)
        {
            if (hello.Cluster == raft.Cluster && raft.Recoveries.Count > hello.Recoveries.Count)
            {
                // Whose disk is out shall know by whom, and believes only what answers its own nonce.
                link.PeerNonceSeen = hello.Nonce;
                SendHello(link);
            }

            Refuse(link, reason);
            return;
        }

        link.Transit.Meet(outlet.Now, hello.Life.Boot);
        if (link.IsUsable && link.PeerNonce != hello.Nonce)
        {
            // Another process of the peer: it numbers from the start, and must answer our nonce like any other.
            link.State = LinkState.Opening;
            link.Reset();
        }

        link.PeerNonceSeen = hello.Nonce;
        if (hello.Answers == nonce)
        {
            // An empty disk belongs to no cluster yet, and believes no recovery before it does: another cluster's may be told, too.
            if (hello.Cluster == raft.Cluster && raft.Learn(hello.Recoveries) is { } whyRetired)
            {
                Refuse(link, whyRetired);
                return;
            }

            Accept(link, hello, sentAt);
        }

        if (hello.WantsAnswer)
        {
            link.NoteAnew();
            SendHello(link);
        }
    }

    private void Accept(Link link, Message.Hello hello, Instant? sentAt)
    {
        if (peers.GetValueOrDefault(hello.Node)?.Nonce != hello.Nonce)
        {
            links.NoteListensAnew(hello.Node);
            raft.NoteStartedAnew(hello.Node);
        }

        peers[hello.Node] = hello;
        processes.Note(outlet.Now, hello, sentAt);
        raft.NoteDisk(hello.Node, hello.Disk);
        if (!link.IsUsable)
        {
            link.State = LinkState.Up;
            link.PeerNonce = hello.Nonce;
            refusals.Remove(link.Id);
            refusedBy.Remove(link.Id);
            outlet.Note(new Fact.LinkUp(link.Id));
            NoteCarries(link);
        }

        link.NoteHello(outlet.Now);
        link.IsRefused = false;
        if (hello.Cluster.IsNone && !raft.Cluster.IsNone && outlet.Now - link.FoundingToldAt >= options.HeartbeatEvery)
        {
            // Who stood still answers a minute's hellos at once, and need not be told with each. If this is lost, it asks again.
            link.FoundingToldAt = outlet.Now;
            raft.TellFounding(hello.Node);
        }

        TryFound();
    }

    private string? RefusalOf(Link link, Message.Hello hello)
    {
        if (hello.Node != link.Id.Peer)
        {
            return $"node {hello.Node} speaks where {link.Id.Peer} is expected";
        }

        if (map.WhyForeign(hello) is { } foreign)
        {
            return foreign;
        }

        if (map.IsTakenOut && hello.Cluster.IsNone)
        {
            // It would tell a new cluster the log of the one that it was taken out of.
            return $"{map.Name(self)} was taken out of the map of cluster {raft.Cluster}: stop rasd there";
        }

        // Also a disk that belongs to no cluster yet may have been declared lost: it had a seat from the first entry on, and may never have read that.
        return !hello.Cluster.IsNone && !raft.Cluster.IsNone && hello.Cluster != raft.Cluster
            ? $"another cluster: theirs {hello.Cluster}, ours {raft.Cluster}"
            : raft.WhyRetired ?? raft.WhyApart(hello.Recoveries, new Voter(hello.Node, hello.Disk));
    }

    private void Refuse(Link link, string reason)
    {
        if (refusals.GetValueOrDefault(link.Id) != reason)
        {
            refusals[link.Id] = reason;
            outlet.Note(new Fact.PeerRefused(link.Id, reason));
        }

        LinkTable.Emit(outlet.Now, link, new Message.Refused(reason), outlet);
        outlet.Emit(new Effect.CloseLink(link.Id, reason));
        if (link.IsUsable)
        {
            // It was let in before: nothing counts any more that comes before the connection has ended.
            link.State = LinkState.Opening;
            link.Reset();
        }
    }

    /// <summary>While our disk knows no cluster we keep asking: an answer may have been lost.</summary>
    private void RepeatHellos()
    {
        if (!raft.Cluster.IsNone)
        {
            return;
        }

        foreach (var link in links.All)
        {
            if (link.IsUsable)
            {
                SendHello(link);
            }
        }
    }
}
