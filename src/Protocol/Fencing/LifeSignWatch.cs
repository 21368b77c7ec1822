using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>
/// Remembers signs of life for <see cref="DeathRule"/>, such as a connection that was refused for a while. Link health keeps only the
/// current state. A later heartbeat from the node cancels a sign, because it shows that the sign preceded the crash.
/// </summary>
/// <remarks>
/// Refused connections block the proof of death unless a crash kernel's report explains them. A sign that the node may have rebooted, or
/// "moved on", withdraws the proof for good. This class does not depend on the log: a node can crash and reboot before its incident is
/// committed here.
/// </remarks>
internal sealed class LifeSignWatch(ILiveness liveness, StepContext step)
{
    // A node can also show that it runs by writing a signal to etcd. That is seen later than a heartbeat sent at the same time, so backdate
    // it, or it would look like life after that heartbeat.
    private static readonly TimeSpan StoreDelay = TimeSpan.FromSeconds(2);

    // Since when each address has refused connections, which means that a kernel runs there without rasd.
    private readonly Dictionary<LinkId, Instant> refusedSince = [];

    // When each node last showed that it may have rebooted. See LifeSigns.HasMovedOn.
    private readonly Dictionary<NodeId, Instant> movedOnAt = [];

    // The last request to join with each node's name.
    private readonly Dictionary<NodeId, (BootId Boot, Instant At)> claims = [];

    // When each node's kernel module, and its crash kernel, first reported the panic of that boot.
    private readonly Dictionary<(NodeId Node, ReportOrigin Origin), (BootId Boot, Instant At)> panics = [];

    // The agents that have a sign which TakeNews has not returned yet.
    private readonly SortedSet<NodeId> news = [];
    private readonly AgentTurns newsTurns = new();

    /// <summary>The agents whose kernel has refused the last probe that was noted.</summary>
    public IEnumerable<NodeId> RefusingAgents =>
        refusedSince.Keys.Select(static link => link.Peer).Where(static node => node.IsAgent);

    /// <summary>Another refused probe of this agent would change nothing.</summary>
    public bool KeepsRefusing(NodeId agent) =>
        refusedSince.TryGetValue(ProbeOf(agent), out var since) && !liveness.MayHaveSpokenAfter(agent, since);

    /// <summary>Some of the agents that have a new sign, or that may have been heard after their panic. The others stay for the next call.</summary>
    public List<NodeId> TakeNews()
    {
        foreach (var ((node, _), panic) in panics)
        {
            if (node.IsAgent && liveness.MayHaveSpokenAfter(node, panic.At + DeathRule.LastFrameWithin))
            {
                news.Add(node);
            }
        }

        var taken = newsTurns.Next(news);
        news.ExceptWith(taken);
        return taken;
    }

    /// <summary>Has <see cref="TakeNews"/> return the node if it is an agent.</summary>
    public void AddNews(NodeId node)
    {
        if (node.IsAgent)
        {
            news.Add(node);
        }
    }

    public void Note(Input input)
    {
        switch (input)
        {
            case Input.LinkOpened opened:
                refusedSince.Remove(opened.Link);
                MovedOn(opened.Link.Peer, step.Now);
                break;
            case Input.LinkClosed closed:
                OnClosed(closed.Link, closed.Loss);
                break;
            case Input.FromStore { News: StoreEvent.Signalled signalled }:
                MovedOn(signalled.Signal.Node, step.Now - StoreDelay);
                break;
            case Input.NameClaimed claimed:
                claims[claimed.Node] = (claimed.Boot, step.Now);
                AddNews(claimed.Node);
                break;
            case Input.Raised raised:
                Note(raised.Report);
                break;
            default:
                break;
        }
    }

    /// <summary>Notes when a signed panic was raised. The time of its log entry would not do, because a node may read the log late.</summary>
    /// <remarks>Only one boot is kept for each node, so a late report of another boot must not replace the announced one.</remarks>
    public void Note(Report report)
    {
        if (
            report is { AgeIsAtLeast: false, Event.VictimNode: { } node }
            && DeathRule.IsSignedPanic(report.Event)
            && report.Event.VictimBoot == liveness.AnnouncedBoot(node)?.Id
        )
        {
            var (boot, origin) = (report.Event.VictimBoot, report.Id.Origin);
            panics[(node, origin)] = (boot, Earlier(PanicAt(node, boot, origin), report.RaisedAt)!.Value);
            if (refusedSince.ContainsKey(ProbeOf(node)))
            {
                AddNews(node);
            }
        }
    }

    /// <summary>Treats the result of probing an agent like the result of dialling a peer. An accepted probe counts like a peer's rejection,
    /// because both show that a program runs there.</summary>
    public void Note(NodeId agent, AgentState? state) =>
        OnClosed(
            ProbeOf(agent),
            state switch
            {
                AgentState.Refused => LinkLoss.Refused,
                AgentState.Accepted => LinkLoss.Rejected,
                _ => LinkLoss.Unreachable,
            }
        );

    /// <summary>
    /// The log has a new boot of an agent. That boot explains the join request and the answers at its address, so drop them.
    /// </summary>
    /// <remarks>Heartbeats normally cancel such signs, but a server that is catching up on the log may never hear that boot.</remarks>
    public void NoteBoot(NodeId agent, NodeBoots? before, NodeBoots after)
    {
        refusedSince.Remove(ProbeOf(agent));
        movedOnAt.Remove(agent);
        foreach (var origin in (ReadOnlySpan<ReportOrigin>)[ReportOrigin.KernelModule, ReportOrigin.CrashKernel])
        {
            if (PanicAt(agent, after.Current.Id, origin) is null)
            {
                panics.Remove((agent, origin));
            }
        }

        if (
            claims.TryGetValue(agent, out var claim)
            && (claim.Boot == after.Current.Id || claim.Boot == after.Previous?.Id || claim.Boot == before?.Current.Id)
        )
        {
            claims.Remove(agent);
        }
    }

    public LifeSigns Of(NodeId node)
    {
        var (boot, heard) = (liveness.AnnouncedBoot(node)?.Id ?? default, HeardAt(node));
        var crashKernel = PanicAt(node, boot, ReportOrigin.CrashKernel);
        Instant? answers = null;
        if (node.IsAgent)
        {
            answers = refusedSince.TryGetValue(ProbeOf(node), out var since) && !(heard > since) ? since : null;
        }
        else
        {
            foreach (var (link, since) in refusedSince)
            {
                answers = link.Peer == node && !(heard > since) ? Earlier(answers, since) : answers;
            }
        }

        // A join request is a sign of life unless a heartbeat or the same boot's panic came after it. The second case matters when a
        // boot panics so soon after joining that no heartbeat arrived in between. If the request counts, its boot is returned in place of
        // the one last heard, so that DeathRule sees whether another boot runs.
        var panic = Earlier(PanicAt(node, boot, ReportOrigin.KernelModule), crashKernel);
        var isClaimed =
            claims.TryGetValue(node, out var claim) && !(heard > claim.At) && !(claim.Boot == boot && panic > claim.At);
        return new LifeSigns(
            isClaimed ? claim.Boot : boot,
            Ago(heard),
            Ago(panic),
            Ago(crashKernel),
            Ago(answers),
            isClaimed || (movedOnAt.TryGetValue(node, out var at) && !(heard > at))
        );
    }

    // An agent has no link, so its probes are stored under a made-up link id.
    private static LinkId ProbeOf(NodeId agent) => new(agent, default, TransportKind.Grpc);

    private static Instant? Earlier(Instant? one, Instant? other) => one is null || other < one ? other : one;

    // A crash kernel keeps refusing connections for as long as it runs. If the refusals stop, or a program answers, the node may have
    // rebooted.
    private void OnClosed(LinkId link, LinkLoss loss)
    {
        var wasRefused = refusedSince.Remove(link, out var since) && !(HeardAt(link.Peer) > since);
        if (loss == LinkLoss.Refused)
        {
            refusedSince[link] = wasRefused ? since : step.Now;
            AddNews(link.Peer);
        }
        else if (wasRefused || loss == LinkLoss.Rejected)
        {
            MovedOn(link.Peer, step.Now);
        }
    }

    private void MovedOn(NodeId node, Instant at)
    {
        movedOnAt[node] = movedOnAt.TryGetValue(node, out var known) ? Instant.Max(known, at) : at;
        AddNews(node);
    }

    private Instant? HeardAt(NodeId node) =>
        liveness.AnnouncedBoot(node) is { } boot ? liveness.SpokeNotBefore(node, boot) : null;

    private Instant? PanicAt(NodeId node, BootId boot, ReportOrigin origin) =>
        panics.TryGetValue((node, origin), out var panic) && panic.Boot == boot ? panic.At : null;

    private long? Ago(Instant? at) =>
        at is { } then ? Math.Clamp((long)(step.Now - then).TotalMilliseconds, 0, LifeSigns.AgoMsMax) : null;
}
