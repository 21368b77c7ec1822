using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

public sealed partial class NodeMachine
{
    private Instant repeatsFrom;

    private void OnLinkOpened(LinkId id)
    {
        if (links.Find(id) is { State: LinkState.Down } link)
        {
            // Still "refused" until its hello is through: an agent that starts is neither heard nor silent (S9).
            link.State = LinkState.Opening;
            link.OpenedAt = step.Now;
            handshake.SendHello(link);
        }
    }

    private void OnLinkClosed(Input.LinkClosed closed)
    {
        if (links.Find(closed.Link) is not { } link)
        {
            return;
        }

        link.NoteLoss(step.Now, closed.Loss, options.SilentAfter * 2);
        if (closed.Loss == LinkLoss.Refused)
        {
            // The rasd that could not join has ended.
            handshake.ForgetRefusals(link.Id);
        }

        if (link.State != LinkState.Down)
        {
            link.State = LinkState.Down;
            step.Note(new DiagnosticEvent.LinkDown(link.Id, closed.Loss));
            links.TakeElsewhere(step.Now, link, step);
            link.Reset();
            backend.OnLinkDown(link.Id.Peer);
        }

        NoteHealth(link.Id.Peer);
    }

    private void OnArrived(Input.Arrived arrived)
    {
        if (arrived.Link == echo.Id)
        {
            OnSelfBeat(arrived.Frame.Sequence);
            return;
        }

        var link = links.Find(arrived.Link);
        if (handshake.IsOfAnotherProcess(link, arrived.Frame))
        {
            // Before anything is measured by it: its clock may be that of another boot.
            handshake.DropOfAnotherProcess(arrived);
            return;
        }

        if (arrived.Frame.Message is Message.Hello greeting)
        {
            if (link is null)
            {
                OnUnknownPeer(arrived.Link, greeting, arrived.Frame);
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
            step.Note(new DiagnosticEvent.FrameDropped(arrived.Link, "no such link, or not open"));
            return;
        }

        if (arrived.Frame.Message is Message.Refused refused)
        {
            handshake.OnRefused(link, refused.Reason);
            return;
        }

        if (arrived.Frame.Message is Message.Hello hello)
        {
            handshake.OnHello(link, hello, arrived.Frame);
            return;
        }

        if (!link.IsUsable)
        {
            // Not let in yet: bytes that fail at the door change nothing but counters (S11).
            step.Note(new DiagnosticEvent.FrameDropped(link.Id, "before its hello"));
            return;
        }

        OnFrame(link, arrived);
    }

    /// <summary>A frame of a peer that is let in.</summary>
    private void OnFrame(Link link, Input.Arrived arrived)
    {
        handshake.OnOrdinaryFrame(link);
        var held = arrived.Frame.SentAt is { } sentAt ? link.Transit.Note(step.Now, sentAt) : TimeSpan.Zero;
        var wasSuspect = link.State == LinkState.Suspect;
        links.NoteFrame(step.Now, link, arrived.Frame, step);
        // A link that loses much is suspect and sound by turns, the faster the more is said again over it (S12). Nothing waits for
        // that: if the last round was lost, the link is suspect once more when its acknowledgement is due.
        if (wasSuspect && link.State == LinkState.Up && step.Now >= repeatsFrom)
        {
            OnLinkWorks(link);
        }

        // What it acknowledges may have shown that it was not held for so long.
        held = held < link.Transit.LastHeld ? held : link.Transit.LastHeld;
        Deliver(link.Id, link.Id.Peer, Aged(arrived.Frame.Message, held, link.Transit.Doubt), arrived.Frame.Lineage);
    }

    /// <summary>A link that did not carry does so again; the next cut may be near, where one flaps.</summary>
    private void OnLinkWorks(Link link)
    {
        if (link.Id.Peer == raft.Leader)
        {
            repeatsFrom = step.Now + options.LinkAckWithin;

            // After a while without a word of them, the handlers here count as gone.
            handlers.Announce();
            reporter.OnMasterReached();
            presenceDue = step.Now;
        }
    }

    /// <summary>A word that was held on its way is older than it says, and may belong to an earlier claim (F3); a master's beat
    /// and a node's presence say that it was there then, and not that it is; and a handler's start has used up some of its time (H5).</summary>
    /// <remarks>A word's window is left as it came: the witness alone knows it, and asks its own clock before it lets go.</remarks>
    private Message Aged(Message message, TimeSpan held, TimeSpan doubt) =>
        message switch
        {
            Message.Reporting reporting => new Message.Reporting(
                reporting.Report with
                {
                    // The wait in this node's queue is part of held, and the decoded instant has aged by it already.
                    RaisedAt = reporting.Report.RaisedAt - held + (step.Now - (reporting.ReadAt ?? step.Now)),
                    Doubt = doubt,
                }
            ),
            Message.Presence presence => presence with { Held = presence.Held + held },
            // On a relay, the codec adds the wait from now until it is passed on.
            Message.AgentsObserved observed => observed with { Held = observed.Held + held, ObservedAt = step.Now },
            Message.AppendEntries append when held >= options.BeatEvery => append with { Held = append.Held + held },
            Message.HandlerStart start => start with
            {
                Call = start.Call with { Deadline = start.Call.Deadline - held },
            },
            Message.Relayed relayed => relayed with
            {
                Inner = Aged(relayed.Inner, held, relayed.Destination == self ? doubt : default),
            },
            _ => message,
        };

    private void Deliver(LinkId link, NodeId from, Message message, Lineage lineage)
    {
        if (lineage != backend.Lineage)
        {
            if (from == link.Peer)
            {
                handshake.RepeatHelloForRecovery(link);
            }

            if (!IsForAnyLineage(message))
            {
                step.Note(new DiagnosticEvent.FrameDropped(link, "from a different cluster or recovery"));
                return;
            }
        }

        _ = Dispatch(link, from, message);
    }

    private bool Dispatch(LinkId link, NodeId from, Message message)
    {
        // Every case returns a value and there is no default, so a forgotten kind of message fails the build.
        switch (message)
        {
            case Message.LinkAck:
                return true;
            case Message.Heartbeat heartbeat:
                NoteTopologyVersion(from, heartbeat.TopologyVersion);
                links.NoteVector(step.Now, from, heartbeat.Vector);
                peers.Restarts.NoteVector(step.Now, from, heartbeat.Vector);
                if (from == link.Peer)
                {
                    links.NoteBeat(step.Now, link, heartbeat.TakesTurns);
                    if (from == raft.Leader)
                    {
                        links.FollowMaster(step.Now, link, heartbeat.TakesTurns);
                    }
                }

                ReviewSuspects();
                return true;
            case Message.LivenessProbe probe:
                OnProbe(link, from, probe);
                return true;
            case Message.LivenessReply reply:
                watch.OnReply(from, reply, link.Peer);
                return true;
            case Message.DeathQuery or Message.DeathReply or Message.SignsQuery or Message.SignsReply:
                deaths.OnMessage(from, message);
                return true;
            case Message.Relayed relayed:
                if (links.Unwrap(step.Now, link.Peer, relayed, step) is { } inner)
                {
                    Deliver(link, relayed.Origin, inner, relayed.Lineage);
                }

                return true;
            case Message.Reporting reporting:
                frames.Note(reporting.Report.Id, link);
                deaths.Note(reporting.Report);
                master.OnReport(reporting.Report, from);
                backend.OnMessage(from, message);
                return true;
            case Message.Answering answering:
                reporter.OnAnswer(answering);
                return true;
            case Message.Releasing releasing:
                master.OnReleasing(releasing);
                return true;
            case Message.Presence presence:
                master.OnPresence(from, presence, step.Now - presence.Held);
                backend.OnMessage(from, message);
                return true;
            case Message.AgentsObserved observed:
                agents.Note(from, observed.Seen, step.Now - observed.Held);
                return true;
            case Message.Asking asking:
                judge.OnAsking(from, asking);
                return true;
            case Message.Granting granting:
                proposals.OnGranting(granting);
                return true;
            case Message.HandlerStart start:
                handlers.OnStart(from, start, links.Find(link)!.Transit.Doubt, IsCatchingUp);
                return true;
            case Message.HandlerAnswer answer:
                master.OnHandlerAnswer(from, answer);
                return true;
            case Message.AppendEntries append:
                backend.OnMessage(from, message);
                if (append.Term == raft.Term)
                {
                    copyLag.NoteMasterCommit(append.CommitIndex, raft.CommitIndex, step.Now);
                }

                return true;
            case Message.InstallSnapshot install:
                OnInstallSnapshot(from, install);
                return true;
            case Message.Adopt:
            case Message.PreVote:
            case Message.PreVoteReply:
            case Message.RequestVote:
            case Message.RequestVoteReply:
            case Message.AppendEntriesReply:
            case Message.TimeoutNow:
            // These two get here only inside a relayed message. The handshake takes the direct ones.
            case Message.Hello:
            case Message.Refused:
                backend.OnMessage(from, message);
                return true;
            case null:
                throw new ArgumentNullException(nameof(message));
        }
    }

    /// <summary>Words are everybody's, and so is whether somebody is there and which cluster this is; all else is said under a
    /// master's authority.</summary>
    private static bool IsForAnyLineage(Message message) =>
        message
            is Message.Heartbeat
                or Message.LinkAck
                or Message.LivenessProbe
                or Message.LivenessReply
                or Message.Relayed
                or Message.Reporting
                or Message.Adopt;
}
