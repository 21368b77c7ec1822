namespace ClusterRas.Protocol.Tests;

/// <summary>Inputs that never pause must not keep a node from what is due (S12).</summary>
public class CrowdedLoopTests
{
    // As the loop of rasd does it: a timer is looked at behind an input, a moment later.
    [Fact]
    public void Inputs_LessThanAMillisecondApart_KeepNoHeartbeatAndNoElectionBack()
    {
        var bed = new NodeBed();
        bed.Follows(1);
        var said = new List<Message>();
        for (var input = 0; input < 4_000; input++)
        {
            bed.Does(new Input.Withdrawn(1), afterMs: 0.25);
            if (bed.NextWake <= bed.Now + TimeSpan.FromMilliseconds(0.05))
            {
                bed.Does(new Input.Woke(), afterMs: 0.05);
                said.AddRange(bed.Said<Message>());
            }
        }

        said.OfType<Message.Heartbeat>().ShouldNotBeEmpty();
        said.OfType<Message.PreVote>().ShouldNotBeEmpty();
    }
}
