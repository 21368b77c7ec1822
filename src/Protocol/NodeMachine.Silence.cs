using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Who is missed, who is asked, and on whose word a node is called silent (protocol.md 10).</summary>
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
            // What peers have sent has waited as long in the same queue: that is not their silence.
            links.OnPaused(step.Now, took);
            watch.OnPaused(took, echo.TakenUpTo);
            if (took >= ReportedPauseMin)
            {
                step.Note(new DiagnosticEvent.Starved(took));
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
            // An observation that waited in this node's queue is as old as one that waited in the network.
            if (step.Now - observed.At < ReportedPauseMin)
            {
                step.Send(leader, new Message.AgentsObserved(observed.Seen) { ObservedAt = observed.At });
            }
        }
    }

    private void OnProbe(LinkId cameBy, NodeId asker, Message.LivenessProbe probe) =>
        links.Reply(step.Now, cameBy, asker, new Message.LivenessReply(probe.Number, identity.Boot), step);

    /// <summary>What this node hears, for the master only; the other peers wait for the next beat.</summary>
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
