namespace ClusterRas.Protocol.Tests;

/// <summary>Inputs that never pause must not keep a node from what is due (S12).</summary>
public class CrowdedLoopTests
{
    // As the loop of rasd does it: a timer is looked at behind an input, a moment later.
    [Fact]
    public void Inputs_LessThanAMillisecondApart_KeepNoHeartbeatAndNoElectionBack()
    {
        var fixture = new NodeFixture();
        fixture.Follows(1);
        var reported = new List<Message>();
        for (var input = 0; input < 4_000; input++)
        {
            fixture.Does(new Input.Withdrawn(1), afterMs: 0.25);
            if (fixture.NextWake <= fixture.Now + TimeSpan.FromMilliseconds(0.05))
            {
                fixture.Does(new Input.Woke(), afterMs: 0.05);
                reported.AddRange(fixture.Sent<Message>());
            }
        }

        reported.OfType<Message.Heartbeat>().ShouldNotBeEmpty();
        reported.OfType<Message.PreVote>().ShouldNotBeEmpty();
    }
}
