using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

public sealed class RestartingAgentTests
{
    [Theory]
    [InlineData(3, 0.9, 0.1)]
    [InlineData(3, 0.5, 0.5)]
    [InlineData(5, 0.9, 0.1)]
    [InlineData(5, 0.1, 0.1)]
    public void RestartLoop_DoesNotHideAnotherNodesDeath(int nodes, double up, double down)
    {
        var cluster = Joined(nodes, nodes);
        var (looping, victim) = ((cluster.Master + 1) % nodes, (cluster.Master + 2) % nodes);
        Loop(cluster, looping, up, down, seconds: 3);
        cluster.Stop(victim);

        Loop(cluster, looping, up, down, seconds: 6);

        Silent(cluster).ShouldBe([victim]);
    }

    [Fact]
    public void Node_HeardOnlyByTheRestartingAgent_IsNotSilent()
    {
        var cluster = Joined(3, 3);
        var (looping, distant) = ((cluster.Master + 1) % 3, (cluster.Master + 2) % 3);
        cluster.Cut(cluster.Master, distant);

        // Each process first reports that it hears nobody, and no probe is answered.
        cluster.Distance[(distant, looping)] = TimeSpan.FromMilliseconds(40);
        cluster.Rewrite = static (_, message) =>
            message is Message.Relayed { Inner: Message.LivenessReply } ? new Message.LinkAck() : message;
        Loop(cluster, looping, 0.9, 0.1, seconds: 15);

        Silent(cluster).ShouldBeEmpty();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void StoppedAgent_WhoseDialsTimeOut_IsSilentOnlyIfThatLasts(bool starts)
    {
        var cluster = Joined(3, 3);
        var stopped = (cluster.Master + 1) % 3;
        cluster.Stop(stopped, LinkLoss.Refused);
        cluster.Run(5);

        for (var dial = 0; dial < (starts ? 2 : 3); dial++)
        {
            foreach (var peer in cluster.Running)
            {
                foreach (var link in cluster.Status(peer).Links.Where(link => link.Link.Peer == new NodeId(stopped)))
                {
                    cluster.Give(peer, new Input.LinkClosed(link.Link, LinkLoss.Unreachable));
                }
            }

            cluster.Run(1);
        }

        if (starts)
        {
            cluster.Start(stopped);
            cluster.Run(3);
        }

        Silent(cluster).ShouldBe(starts ? [] : [stopped]);
    }

    private static int[] Silent(MiniCluster cluster) =>
        [
            .. cluster
                .Running.SelectMany(node => cluster.Status(node).State.Incidents.Values)
                .Select(incident => incident.Victim.Value)
                .Distinct(),
        ];

    private static void Loop(MiniCluster cluster, int node, double up, double down, double seconds)
    {
        for (var passed = 0.0; passed < seconds; passed += up + down)
        {
            cluster.Stop(node, LinkLoss.Refused);
            cluster.Run(down);
            cluster.Start(node);
            cluster.Run(up);
        }
    }
}
