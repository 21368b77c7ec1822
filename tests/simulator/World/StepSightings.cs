using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>What is seen of the steps of one process: its input, then each effect.</summary>
internal sealed class StepSightings(Cluster cluster, NodeId node)
{
    private bool wasRoutine;

    public void See(Instant now, Input input, List<Effect> effects, Instant nextWake)
    {
        var (taken, asked, isVoid) = (Topics.Of(input), Topic.None, false);
        foreach (var effect in effects)
        {
            asked |= Topics.OfDecided(effect);
            isVoid |=
                effect
                    is Effect.Note
                    {
                        Diagnostic: DiagnosticEvent.FrameDropped
                        {
                            Reason: DiagnosticEvent.FrameDropped.OfAnotherProcess
                        }
                    };
        }

        var isRoutine = (taken | asked).IsRoutine();
        taken |= isRoutine && wasRoutine ? Topic.None : Topic.Step;
        wasRoutine = isRoutine;
        cluster.See(new Sighting.Took(cluster.Now, node, now, input, nextWake, taken) { IsVoid = isVoid });

        // What a step calls committed justifies all else that it asks for; only for the ledger it stands behind the write.
        if ((asked & Topic.Commit) != 0)
        {
            SeeDecided(now, effects, isCommit: true);
        }

        SeeDecided(now, effects, isCommit: false);
    }

    private void SeeDecided(Instant now, List<Effect> effects, bool isCommit)
    {
        foreach (var effect in effects)
        {
            if ((effect is Effect.Committed or Effect.Restored) == isCommit)
            {
                cluster.See(new Sighting.Decided(cluster.Now, node, now, effect));
            }
        }
    }
}
