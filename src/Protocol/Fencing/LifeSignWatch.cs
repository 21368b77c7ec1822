using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Remembers signs of life that link health forgets. A sign counts until the node is heard after it.</summary>
/// <remarks>It does not depend on the log: a node can crash and reboot before its incident is committed here.</remarks>
internal sealed class LifeSignWatch(ILiveness liveness, StepContext step)
{
    // A write to the store is seen later than a heartbeat that left with it.
    private static readonly TimeSpan StoreDelay = TimeSpan.FromSeconds(2);

    private readonly Dictionary<LinkId, Instant> refusedSince = [];
    private readonly Dictionary<NodeId, Instant> movedOnAt = [];
    private readonly Dictionary<NodeId, (BootId Boot, Instant At)> claims = [];
    private readonly Dictionary<(NodeId Node, ReportOrigin Origin), (BootId Boot, Instant At)> panics = [];

    /// <summary>The agents whose kernel has refused the last probe that was noted.</summary>
    public IEnumerable<NodeId> RefusingAgents =>
        refusedSince.Keys.Select(static link => link.Peer).Where(static node => node.IsAgent);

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
                break;
            case Input.Raised raised:
                Note(raised.Report);
                break;
            default:
                break;
        }
    }

    /// <summary>Dates a signed panic. The log cannot, because a node may read it late.</summary>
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
        }
    }

    /// <summary>Takes the result of probing an agent as it takes that of dialling a peer.</summary>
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

    /// <summary>The log has a later boot of an agent. That explains its join and what has answered at its address so far.</summary>
    /// <remarks>A server that catches up may never hear that boot, so no heartbeat would end these signs.</remarks>
    public void NoteBoot(NodeId agent, NodeBoots? before, NodeBoots after)
    {
        refusedSince.Remove(ProbeOf(agent));
        movedOnAt.Remove(agent);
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

        // A boot can panic so soon after its own join that no heartbeat is known in between.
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

    private static LinkId ProbeOf(NodeId agent) => new(agent, default, TransportKind.Grpc);

    private static Instant? Earlier(Instant? one, Instant? other) => one is null || other < one ? other : one;

    private void OnClosed(LinkId link, LinkLoss loss)
    {
        var wasRefused = refusedSince.Remove(link, out var since) && !(HeardAt(link.Peer) > since);
        if (loss == LinkLoss.Refused)
        {
            refusedSince[link] = wasRefused ? since : step.Now;
        }
        else if (wasRefused || loss == LinkLoss.Rejected)
        {
            MovedOn(link.Peer, step.Now);
        }
    }

    private void MovedOn(NodeId node, Instant at) =>
        movedOnAt[node] = movedOnAt.TryGetValue(node, out var known) ? Instant.Max(known, at) : at;

    private Instant? HeardAt(NodeId node) =>
        liveness.AnnouncedBoot(node) is { } boot ? liveness.SpokeNotBefore(node, boot) : null;

    private Instant? PanicAt(NodeId node, BootId boot, ReportOrigin origin) =>
        panics.TryGetValue((node, origin), out var panic) && panic.Boot == boot ? panic.At : null;

    private long? Ago(Instant? at) =>
        at is { } then ? Math.Clamp((long)(step.Now - then).TotalMilliseconds, 0, LifeSigns.AgoMsMax) : null;
}
