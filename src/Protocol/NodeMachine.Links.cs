using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

public sealed partial class NodeMachine
{
    // A link is suspect while a frame's acknowledgement is overdue. Before this time, its recovery does not make us resend to the master.
    private Instant repeatsFrom;

    private void OnLinkOpened(LinkId id)
    {
        if (links.Find(id) is { State: LinkState.Down } link)
        {
            // IsRefused says that the peer's machine runs but its rasd is down. Leave it set until the hello is accepted: a rasd that is
            // just starting sends no heartbeats yet, and must not be declared unresponsive in the meantime (S9).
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
            // Nothing listens at the address any more, so the rasd with which the handshake failed has exited.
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
            // Drop the frame before it is used to measure delays. Its timestamp may come from the clock of another boot.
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
                // The connection opened before our topology had this peer, so we ignored LinkOpened. The transport will not report it
                // again.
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
            // Frames from a peer that has not been accepted must change nothing but counters (S11).
            step.Note(new DiagnosticEvent.FrameDropped(link.Id, "before its hello"));
            return;
        }

        OnFrame(link, arrived);
    }

    /// <summary>Handles a frame from an accepted peer.</summary>
    private void OnFrame(Link link, Input.Arrived arrived)
    {
        handshake.OnOrdinaryFrame(link);
        // The frame's delay in transit, measured against the fastest frame on this link.
        var held = arrived.Frame.SentAt is { } sentAt ? link.Transit.Note(step.Now, sentAt) : TimeSpan.Zero;
        var wasSuspect = link.State == LinkState.Suspect;
        links.NoteFrame(step.Now, link, arrived.Frame, step);
        // A lossy link alternates between suspect and up, and each recovery resends our reports, which makes it alternate faster. So resend
        // at most once per LinkAckWithin (S12). Skipping a resend is safe: if the previous one was lost, the link becomes suspect again
        // when its acknowledgement is due.
        if (wasSuspect && link.State == LinkState.Up && step.Now >= repeatsFrom)
        {
            OnLinkWorks(link);
        }

        // The acknowledgements in this frame may have lowered the estimate of its delay.
        held = held < link.Transit.LastHeld ? held : link.Transit.LastHeld;
        Deliver(link.Id, link.Id.Peer, Aged(arrived.Frame.Message, held, link.Transit.Doubt), arrived.Frame.Lineage);
    }

    /// <summary>A link has come up or recovered. If it leads to the master, sends everything that is pending at once, because a flapping
    /// link may soon fail again.</summary>
    private void OnLinkWorks(Link link)
    {
        if (link.Id.Peer == raft.Leader)
        {
            repeatsFrom = step.Now + options.LinkAckWithin;

            // The master treats our handlers as gone if it has had no presence message for a while.
            handlers.Announce();
            reporter.OnMasterReached();
            presenceDue = step.Now;
        }
    }

    /// <summary>Corrects the times in a message for its delay in transit. A delayed report is older than it says, and may belong to an
    /// earlier incident (F3). A delayed AppendEntries or presence message proves only that its sender was alive when it was sent. A delayed
    /// handler call has used up part of its deadline (H5).</summary>
    /// <remarks>A report's window is not corrected. Only the witness knows it exactly, and the witness checks its own clock before it
    /// acks.</remarks>
    /// <param name="held">The measured delay on the last link.</param>
    /// <param name="doubt">How much longer the real delay may have been.</param>
    private Message Aged(Message message, TimeSpan held, TimeSpan doubt) =>
        message switch
        {
            Message.Reporting reporting => new Message.Reporting(
                reporting.Report with
                {
                    // The wait in our own queue is part of held, but the decoded RaisedAt already accounts for it, so add it back.
                    RaisedAt = reporting.Report.RaisedAt - held + (step.Now - (reporting.ReadAt ?? step.Now)),
                    Doubt = doubt,
                }
            ),
            Message.Presence presence => presence with { Held = presence.Held + held },
            // If we only relay this message, the encoder adds the time from ObservedAt until we send it on.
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
        // A lineage is a hash of the quorum recoveries that a node knows. Hellos list them, so another hello lets the side that lacks one
        // learn of it.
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

        Dispatch(link, from, message);
    }

    private void Dispatch(LinkId link, NodeId from, Message message)
    {
        switch (message)
        {
            case Message.LinkAck:
                break;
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
                break;
            case Message.LivenessProbe probe:
                OnProbe(link, from, probe);
                break;
            case Message.LivenessReply reply:
                watch.OnReply(from, reply, link.Peer);
                break;
            case Message.DeathQuery or Message.DeathReply or Message.SignsQuery or Message.SignsReply:
                deaths.OnMessage(from, message);
                break;
            case Message.Relayed relayed:
                if (links.Unwrap(step.Now, link.Peer, relayed, step) is { } inner)
                {
                    Deliver(link, relayed.Origin, inner, relayed.Lineage);
                }

                break;
            case Message.Reporting reporting:
                frames.Note(reporting.Report.Id, link);
                deaths.Note(reporting.Report);
                master.OnReport(reporting.Report, from);
                backend.OnMessage(from, message);
                break;
            case Message.Answering answering:
                reporter.OnAnswer(answering);
                break;
            case Message.Releasing releasing:
                master.OnReleasing(releasing);
                break;
            case Message.Presence presence:
                master.OnPresence(from, presence, step.Now - presence.Held);
                backend.OnMessage(from, message);
                break;
            case Message.AgentsObserved observed:
                agents.Note(from, observed.Seen, step.Now - observed.Held);
                break;
            case Message.Asking asking:
                judge.OnAsking(from, asking);
                break;
            case Message.Granting granting:
                proposals.OnGranting(granting);
                break;
            case Message.HandlerStart start:
                handlers.OnStart(from, start, links.Find(link)!.Transit.Doubt, IsCatchingUp);
                break;
            case Message.HandlerAnswer answer:
                master.OnHandlerAnswer(from, answer);
                break;
            case Message.AppendEntries append:
                backend.OnMessage(from, message);
                if (append.Term == raft.Term)
                {
                    copyLag.NoteMasterCommit(append.CommitIndex, raft.CommitIndex, step.Now);
                }

                break;
            case Message.InstallSnapshot install:
                OnInstallSnapshot(from, install);
                break;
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
                break;
            default:
                throw new InvalidOperationException($"no such message: {message.GetType().Name}");
        }
    }

    /// <summary>Whether a message is accepted from a node that knows of other recoveries than we do (R4). Reports, signs of life and the
    /// cluster's first entry are valid whoever is master. All other messages depend on a master's authority, which a recovery
    /// ends.</summary>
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
