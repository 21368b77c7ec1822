using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Feeds the detection of unresponsive nodes, which <see cref="SilenceWatch"/> performs (protocol.md 10).</summary>
public sealed partial class NodeMachine
{
    private long selfBeatNumber;

    private void WatchSilence()
    {
        if (links.BeatNumber != selfBeatNumber)
        {
            BeatToSelf();
        }

        watch.Wake();
    }

    /// <summary>Sends a heartbeat to this node itself, to measure the delay in our own receive queue: see <see cref="SelfLink"/>.</summary>
    private void BeatToSelf()
    {
        selfBeatNumber = links.BeatNumber;
        echo.Send(step.Now, identity.Boot, step);
    }

    private void OnSelfBeat(ulong number)
    {
        if (echo.OnArrived(step.Now, number) is not { } took)
        {
            return;
        }

        if (took >= PauseNoticed)
        {
            // Our heartbeat to ourselves goes through the same receive queue as the peers' heartbeats. If it was delayed, so were theirs,
            // and that time must not count as their silence.
            links.OnPaused(step.Now, took);
            watch.OnPaused(took, echo.TakenUpTo);
            if (took >= ReportedPauseMin)
            {
                step.Note(new DiagnosticEvent.Starved(took));
            }
        }

        ReviewSuspects();
    }

    /// <summary>Call this when evidence may have arrived that was missing to declare a probed node unresponsive, such as a heartbeat.
    /// The incident then opens at once, and not at the next periodic review.</summary>
    private void ReviewSuspects()
    {
        foreach (var node in watch.Overdue())
        {
            master.ReviewSilence(node);
        }
    }

    private void OnAgentsObserved(Input.AgentsObserved observed)
    {
        agents.Note(self, observed.Seen, observed.At);
        deaths.Note(observed.Seen);
        if (raft.IsReady)
        {
            admission.Review();
            expiry.Review();
        }

        if (raft.Leader is { } leader && leader != self)
        {
            // Drop an observation that has waited too long in our own queue. It is as stale as one that the network has delayed.
            if (step.Now - observed.At < ReportedPauseMin)
            {
                step.Send(leader, new Message.AgentsObserved(observed.Seen) { ObservedAt = observed.At });
            }
        }
    }

    private void OnProbe(LinkId cameBy, NodeId asker, Message.LivenessProbe probe) =>
        links.Reply(step.Now, cameBy, asker, new Message.LivenessReply(probe.Number, identity.Boot), step);

    /// <summary>Sends the master an extra heartbeat, whose vector says when we last heard each node on each rail. The other peers get the
    /// vector with the next regular heartbeat.</summary>
    private void SendVector()
    {
        if (raft.Leader is { } leader && leader != self)
        {
            step.Send(
                leader,
                new Message.Heartbeat(identity.Boot, links.Vector(step.Now))
                {
                    TopologyVersion = activeTopology.Version,
                }
            );
        }
    }
}
