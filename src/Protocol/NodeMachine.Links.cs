using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

public sealed partial class NodeMachine
{
    private readonly PeerProcesses processes = new();
    private readonly Dictionary<LinkId, string> refusals = [];
    private readonly Dictionary<LinkId, string> refusedBy = [];
    private Instant repeatsFrom;
    private ClusterId clusterJudged;
    private Lineage announcedLineage;
    private long retiredReported;
    private int featureLevelJudged = FeatureLevels.Initial;

    private void OnLinkOpened(LinkId id)
    {
        if (links.Find(id) is { State: LinkState.Down } link)
        {
            // Still "refused" until its hello is through: an agent that starts is neither heard nor silent (S9).
            link.State = LinkState.Opening;
            link.OpenedAt = step.Now;
            SendHello(link);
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
            refusals.Remove(link.Id);
            refusedBy.Remove(link.Id);
        }

        if (link.State != LinkState.Down)
        {
            link.State = LinkState.Down;
            step.Note(new DiagnosticEvent.LinkDown(link.Id, closed.Loss));
            links.TakeElsewhere(step.Now, link, step);
            link.Reset();
            backend.OnLinkDown(link.Id.Peer);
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
        if (IsOfAnotherProcess(link, arrived.Frame))
        {
            // Before anything is measured by it: its clock may be that of another boot.
            DropOfAnotherProcess(arrived);
            return;
        }

        if (arrived.Frame.Message is Message.Hello greeting)
        {
            if (link is null)
            {
                OnStranger(arrived.Link, greeting, arrived.Frame);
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
            OnRefused(link.Id, refused.Reason);
            NoteRejected(link);
            return;
        }

        if (arrived.Frame.Message is Message.Hello hello)
        {
            OnHello(link, hello, arrived.Frame);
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
        if (refusedBy.Count > 0)
        {
            // A refusal may have come late: who speaks to us has let us in.
            link.IsRefused &= !refusedBy.Remove(link.Id);
        }

        var held = arrived.Frame.SentAt is { } sentAt ? link.Transit.Note(step.Now, sentAt) : TimeSpan.Zero;
        var wasSuspect = link.State == LinkState.Suspect;
        links.NoteFrame(step.Now, link, arrived.Frame, step);
        // A link that loses much is suspect and sound by turns, the faster the more is said again over it (S12). Nothing waits for
        // that: if the last round was lost, the link is suspect once more when its acknowledgement is due.
        if (wasSuspect && link.State == LinkState.Up && step.Now >= repeatsFrom)
        {
            NoteCarries(link);
        }

        // What it acknowledges may have shown that it was not held for so long.
        held = held < link.Transit.LastHeld ? held : link.Transit.LastHeld;
        Deliver(link.Id, link.Id.Peer, Aged(arrived.Frame.Message, held, link.Transit.Doubt), arrived.Frame.Lineage);
    }

    /// <summary>A node that answers is not silent, whatever keeps the link from coming up.</summary>
    private void NoteRejected(Link link) => link.NoteLoss(step.Now, LinkLoss.Rejected, options.SilentAfter * 2);

    private void OnRefused(LinkId link, string reason)
    {
        if (refusedBy.GetValueOrDefault(link) != reason)
        {
            refusedBy[link] = reason;
            step.Note(new DiagnosticEvent.RefusedByPeer(link, reason));
        }
    }

    /// <summary>What a peer's former process had written may still come, over an older connection (ADR 46).</summary>
    private bool IsOfAnotherProcess(Link? link, Frame frame) =>
        frame.Message switch
        {
            Message.Hello hello => processes.IsFormer(step.Now, hello, frame.SentAt),
            // Who refuses need not have said hello.
            Message.Refused => false,
            _ => link is { State: not LinkState.Down } && frame.Process != link.Process,
        };

    private void DropOfAnotherProcess(Input.Arrived arrived)
    {
        step.Note(new DiagnosticEvent.FrameDropped(arrived.Link, DiagnosticEvent.FrameDropped.OfAnotherProcess));
        if (
            arrived.Frame.Message is not Message.Hello
            && links.Find(arrived.Link) is { IsUsable: true } link
            && step.Now - link.HelloSentAt >= options.HeartbeatEvery
        )
        {
            // It may be the next one, whose hello was lost behind a late one of the former. Whoever runs there answers.
            SendHello(link, wantsAnswer: true);
        }
    }

    /// <summary>A link that did not carry does so again; the next cut may be near, where one flaps.</summary>
    private void NoteCarries(Link link)
    {
        if (link.Id.Peer == raft.Leader)
        {
            repeatsFrom = step.Now + options.LinkAckWithin;

            // After a while without a word of them, the handlers here count as gone.
            TellHandlers();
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
                TellRecoveryAgain(link);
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
                OnAsking(from, asking);
                return true;
            case Message.Granting granting:
                OnGranting(granting);
                return true;
            case Message.HandlerStart start:
                OnHandlerStart(from, start, links.Find(link)!.Transit.Doubt);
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

    private void SendHello(Link link) => SendHello(link, wantsAnswer: !link.IsUsable);

    private void SendHello(Link link, bool wantsAnswer)
    {
        link.HelloSentAt = step.Now;
        var hello = new Message.Hello(
            self,
            identity.Boot,
            disk,
            raft.Cluster,
            activeTopology.Digest,
            nonce,
            link.PeerNonceSeen,
            wantsAnswer
        )
        {
            AnswersSentAt = link.PeerHelloSentAt,
            Recoveries = backend.Recoveries,
            RelatedDigests = activeTopology.Kin,
            Version = identity.Version,
            SupportedFeatureLevel = identity.SupportedFeatureLevel,
            Timing = options.Timing,
            VotePreference = identity.VotePreference,
            HasLostLedger = identity.HasLostLedger && raft.Cluster.IsNone,
        };
        LinkTable.Emit(step.Now, link, hello, step);
    }

    private void OnHello(Link link, Message.Hello hello, Frame frame)
    {
        if (RefusalOf(link, hello) is { } reason)
        {
            if (hello.Cluster == raft.Cluster && backend.Recoveries.Count > hello.Recoveries.Count)
            {
                // Whose disk is out shall know by whom, and believes only what answers its own nonce.
                (link.PeerNonceSeen, link.PeerHelloSentAt) = (hello.Nonce, frame.SentAt);
                SendHello(link);
            }

            if (hello.Node == link.Id.Peer)
            {
                NoteRejected(link);
            }

            Refuse(link, reason);
            return;
        }

        var isAnother = link.IsUsable && link.PeerNonce != hello.Nonce;
        if (isAnother)
        {
            // Another process of the peer: it numbers from the start, and must answer our nonce like any other.
            link.State = LinkState.Opening;
            link.Reset();
        }

        (link.PeerNonceSeen, link.PeerHelloSentAt, link.Process) = (hello.Nonce, frame.SentAt, frame.Process);
        if (hello.Answers == nonce && processes.IsLatest(hello))
        {
            // An empty disk belongs to no cluster yet, and believes no recovery before it does: another cluster's may be told, too.
            if (hello.Cluster == raft.Cluster && backend.Learn(hello) is { } whyRetired)
            {
                Refuse(link, whyRetired);
                return;
            }

            Accept(link, hello, frame.SentAt);
        }

        // A late one may have taken the link from the process that runs, which is asked at once.
        if (hello.WantsAnswer || (isAnother && !link.IsUsable))
        {
            SendHello(link);
        }
    }

    private void Accept(Link link, Message.Hello hello, Instant? sentAt)
    {
        var isNewProcess = peers.Hellos.GetValueOrDefault(hello.Node)?.Nonce != hello.Nonce;
        if (isNewProcess)
        {
            links.ResetListening(hello.Node);
            peers.Restarts.NoteHello(step.Now, hello.Node, hello.Nonce);
        }

        peers.Hellos[hello.Node] = hello;
        links.NoteTiming(hello.Node, hello.Timing);
        processes.Note(step.Now, hello, sentAt);
        backend.OnPeerAccepted(hello, isNewProcess);
        if (!link.IsUsable)
        {
            link.State = LinkState.Up;
            link.PeerNonce = hello.Nonce;
            refusals.Remove(link.Id);
            refusedBy.Remove(link.Id);
            step.Note(new DiagnosticEvent.LinkUp(link.Id));
            NoteCarries(link);
        }

        link.Measure(step.Now, hello, sentAt);
        link.NoteHello(step.Now);
        link.IsRefused = false;
        backend.OnPeerLinked(link, hello);
    }

    private string? RefusalOf(Link link, Message.Hello hello)
    {
        if (hello.Node != link.Id.Peer)
        {
            return $"expected {activeTopology.Name(link.Id.Peer)} on this link, but {activeTopology.Name(hello.Node)} answered: check the addresses in the topology";
        }

        if (activeTopology.WhyForeign(hello) is { } foreign)
        {
            return foreign;
        }

        if (activeTopology.IsTakenOut && hello.Cluster.IsNone)
        {
            // It would tell a new cluster the log of the one that it was taken out of.
            return $"{activeTopology.Name(self)} was removed from cluster {raft.Cluster}: stop rasd there";
        }

        return !hello.Cluster.IsNone && !raft.Cluster.IsNone && hello.Cluster != raft.Cluster
            ? $"cluster id mismatch: theirs {hello.Cluster}, ours {raft.Cluster}; check that both nodes use the right data directory, or repeat an interrupted rasctl ledger restore"
            : backend.RefusalOf(hello) ?? features.RefusalOf(hello, State.FeatureLevel);
    }

    private void Refuse(Link link, string reason)
    {
        if (refusals.GetValueOrDefault(link.Id) != reason)
        {
            refusals[link.Id] = reason;
            step.Note(new DiagnosticEvent.PeerRefused(link.Id, reason));
        }

        // Who is out answers no hello. It would be heard with each new connection, and a master waits for the vector of whom it hears.
        link.PeerNonceSeen = backend.RetiredBy == 0 ? link.PeerNonceSeen : 0;
        LinkTable.Emit(step.Now, link, new Message.Refused(reason), step);
        step.Emit(new Effect.CloseLink(link.Id, reason));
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

    /// <summary>Once at the end of a step in which it changed whom this node belongs to: peers that were let in before are
    /// checked again, and informed of a recovery.</summary>
    private void JudgePeers()
    {
        if (
            (raft.Cluster, backend.Lineage, backend.RetiredBy) == (clusterJudged, announcedLineage, retiredReported)
            && State.FeatureLevel == featureLevelJudged
        )
        {
            return;
        }

        featureLevelJudged = State.FeatureLevel;
        LearnFromPeers();
        var isRecovery = backend.Lineage != announcedLineage;
        (clusterJudged, announcedLineage, retiredReported) = (raft.Cluster, backend.Lineage, backend.RetiredBy);
        foreach (var link in links.All)
        {
            if (!link.IsUsable || !peers.Hellos.TryGetValue(link.Id.Peer, out var hello))
            {
                continue;
            }

            if (isRecovery)
            {
                SendHello(link);
            }

            if (RefusalOf(link, hello) is { } reason)
            {
                Refuse(link, reason);
            }
        }
    }

    /// <summary>What was told of recoveries before this node belonged to a cluster counts from now on, if it is of this one.</summary>
    private void LearnFromPeers()
    {
        foreach (var link in links.All)
        {
            if (
                link.IsUsable
                && peers.Hellos.TryGetValue(link.Id.Peer, out var hello)
                && RefusalOf(link, hello) is null
            )
            {
                backend.Learn(hello);
            }
        }
    }

    /// <summary>One side lacks the other's recoveries: repeats the hello, at most once per heartbeat interval.</summary>
    private void TellRecoveryAgain(LinkId id)
    {
        if (links.Find(id) is { IsUsable: true } link && step.Now - link.HelloSentAt >= options.HeartbeatEvery)
        {
            SendHello(link);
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
