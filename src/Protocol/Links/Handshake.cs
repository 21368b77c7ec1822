using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Exchanges hellos with peers, decides which peers may join this node, and remembers refusals (protocol.md 7).</summary>
/// <remarks>A link is usable only after the peer has echoed this process's random nonce. That proves that the peer's hello is recent, and
/// was not left in a queue by a process that has ended since. A "recovery" is an operator's rebuilding of a cluster that has lost its
/// majority, and a "lineage" identifies a cluster together with its recoveries. A disk is "retired" if a recovery excluded it or its log
/// has diverged.</remarks>
internal sealed class Handshake(
    BackendContext context,
    ulong nonce,
    Backend backend,
    FeatureLevelGate features,
    LinkTable links
)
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
                // The peer has missed a recovery, which may have excluded its disk. Tell it before refusing it. It believes only a hello
                // that echoes its own nonce.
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
            // The peer has restarted. Its frame numbers start again, and the new process must echo our nonce before the link is usable.
            link.State = LinkState.Opening;
            link.Reset();
        }

        (link.PeerNonceSeen, link.PeerHelloSentAt, link.Process) = (hello.Nonce, frame.SentAt, frame.Process);
        if (hello.Answers == nonce && processes.IsLatest(hello))
        {
            // Learn of recoveries only from a peer of our own cluster. A node with an empty disk has no cluster yet, and could otherwise
            // adopt the recoveries of a foreign one.
            if (hello.Cluster == raft.Cluster && backend.Learn(hello) is { } whyRetired)
            {
                Refuse(link, whyRetired);
                return;
            }

            Accept(link, hello, frame.SentAt);
        }

        // A delayed hello from a former process may just have reset the link. Send a hello at once, so that the running process can restore
        // it.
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
            // The peer may be about to bootstrap a new cluster, and would adopt the old cluster's log from this removed node.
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

        // A node with a retired disk stops echoing the peer's nonce. Otherwise the peer would accept it briefly on each new connection, and
        // a master waits for the heartbeats of every node that it hears before it declares anyone unresponsive.
        link.PeerNonceSeen = backend.RetiredBy == 0 ? link.PeerNonceSeen : 0;
        LinkTable.Emit(step.Now, link, new Message.Refused(reason), step);
        step.Emit(new Effect.CloseLink(link.Id, reason));
        if (link.IsUsable)
        {
            // The peer had been accepted. Ignore whatever still arrives before the connection closes.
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

    /// <summary>A peer that takes part in a failed handshake is running, so it must not be declared unresponsive (protocol.md
    /// 10).</summary>
    private void NoteRejected(Link link) => link.NoteLoss(step.Now, LinkLoss.Rejected, options.SilentAfter * 2);

    /// <summary>Whether a frame comes from another process of the peer than the current one. After the peer restarts, frames of its former
    /// process can still arrive over an older connection.</summary>
    public bool IsOfAnotherProcess(Link? link, Frame frame) =>
        frame.Message switch
        {
            Message.Hello hello => processes.IsFormer(step.Now, hello, frame.SentAt),
            // A peer may refuse us without having sent a hello, so we may not know its process.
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
            // The sender may be the newer process, if a delayed hello of the former one arrived after its own. Ask again; only the running
            // process can answer.
            SendHello(link, wantsAnswer: true);
        }
    }

    /// <summary>Repeats our hello until this node has a cluster. A peer that has one answers with the bootstrap entry, and that answer may
    /// have been lost.</summary>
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

    /// <summary>Runs at the end of each step. If our cluster, recoveries, retirement or feature level have changed, checks the accepted
    /// peers again and tells them of a new recovery.</summary>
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

    /// <summary>Applies the recoveries in hellos that arrived before this node had a cluster, and that were therefore ignored.</summary>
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

    /// <summary>Repeats the hello after a frame of another lineage, so that the side that has missed a recovery learns of it. It does so at
    /// most once per heartbeat interval.</summary>
    public void RepeatHelloForRecovery(LinkId id)
    {
        if (links.Find(id) is { IsUsable: true } link && step.Now - link.HelloSentAt >= options.HeartbeatEvery)
        {
            SendHello(link);
        }
    }
}
