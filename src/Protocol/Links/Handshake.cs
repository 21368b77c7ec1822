using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Exchanges hellos with peers, decides which peers may join this node, and remembers refusals (protocol.md 7).</summary>
/// <remarks>A link is usable only after the peer has echoed this process's random nonce. That proves that the peer's hello is recent, and
/// was not left in a queue by a process that has ended since.</remarks>
internal sealed class Handshake(BackendContext context, ulong nonce, Backend backend, FeatureLevelGate features, LinkTable links)
{
    private readonly NodeIdentity identity = context.Identity;
    private readonly NodeId self = context.Self;
    private readonly DiskId disk = context.Disk;
    private readonly ActiveTopology activeTopology = context.ActiveTopology;
    private readonly ProtocolOptions options = context.Options;
    private readonly StateVersions states = context.States;
    private readonly PeerView peers = context.Peers;
    private readonly StepContext step = context.Step;
    private readonly ILogReplica raft = backend.Log;
    private readonly PeerProcesses processes = new();

    // The last reason for which we refused the peer, and the peer refused us. A refused peer keeps dialling, so only a new reason is logged.
    private readonly Dictionary<LinkId, string> refusals = [];
    private readonly Dictionary<LinkId, string> refusedBy = [];

    // The values against which the connected peers were last checked.
    private ClusterId checkedCluster = backend.Log.Cluster;
    private Lineage checkedLineage = backend.Lineage;
    private long checkedRetiredBy = backend.RetiredBy;
    private int checkedFeatureLevel = FeatureLevels.Initial;

    /// <summary>Called when a link becomes usable.</summary>
    public required Action<Link> LinkUp { get; init; }

    /// <summary>Why either side has refused the other, or empty if neither has.</summary>
    public string RefusalOn(LinkId link) => refusals.GetValueOrDefault(link) ?? refusedBy.GetValueOrDefault(link, "");

    public void ForgetRefusals(LinkId link)
    {
        refusals.Remove(link);
        refusedBy.Remove(link);
    }

    /// <summary>A peer sends ordinary frames only after it has accepted us, so a refusal that we still hold from it is outdated.</summary>
    public void OnOrdinaryFrame(Link link)
    {
        if (refusedBy.Count > 0)
        {
            link.IsRefused &= !refusedBy.Remove(link.Id);
        }
    }

    public void SendHello(Link link) => SendHello(link, wantsAnswer: !link.IsUsable);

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

    public void OnHello(Link link, Message.Hello hello, Frame frame)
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
            ForgetRefusals(link.Id);
            step.Note(new DiagnosticEvent.LinkUp(link.Id));
            LinkUp(link);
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
            : backend.RefusalOf(hello) ?? features.RefusalOf(hello, states.Committed.FeatureLevel);
    }

    public void Refuse(Link link, string reason)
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

    public void OnRefused(Link link, string reason)
    {
        if (refusedBy.GetValueOrDefault(link.Id) != reason)
        {
            refusedBy[link.Id] = reason;
            step.Note(new DiagnosticEvent.RefusedByPeer(link.Id, reason));
        }

        NoteRejected(link);
    }

    /// <summary>A node that answers is not silent, whatever keeps the link from coming up.</summary>
    private void NoteRejected(Link link) => link.NoteLoss(step.Now, LinkLoss.Rejected, options.SilentAfter * 2);

    /// <summary>What a peer's former process had written may still come, over an older connection (ADR 46).</summary>
    public bool IsOfAnotherProcess(Link? link, Frame frame) =>
        frame.Message switch
        {
            Message.Hello hello => processes.IsFormer(step.Now, hello, frame.SentAt),
            // Who refuses need not have said hello.
            Message.Refused => false,
            _ => link is { State: not LinkState.Down } && frame.Process != link.Process,
        };

    public void DropOfAnotherProcess(Input.Arrived arrived)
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

    /// <summary>While our disk knows no cluster we keep asking: an answer may have been lost.</summary>
    public void RepeatHellos()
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
    public void RecheckPeers()
    {
        if (
            (raft.Cluster, backend.Lineage, backend.RetiredBy) == (checkedCluster, checkedLineage, checkedRetiredBy)
            && states.Committed.FeatureLevel == checkedFeatureLevel
        )
        {
            return;
        }

        checkedFeatureLevel = states.Committed.FeatureLevel;
        LearnFromPeers();
        var isRecovery = backend.Lineage != checkedLineage;
        (checkedCluster, checkedLineage, checkedRetiredBy) = (raft.Cluster, backend.Lineage, backend.RetiredBy);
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
    public void RepeatHelloForRecovery(LinkId id)
    {
        if (links.Find(id) is { IsUsable: true } link && step.Now - link.HelloSentAt >= options.HeartbeatEvery)
        {
            SendHello(link);
        }
    }
}
