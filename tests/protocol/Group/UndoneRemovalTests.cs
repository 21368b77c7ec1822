using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>A voter that the map has no more, to whom the master has no link, gets its seat back because its removal found no majority.</summary>
public class UndoneRemovalTests : TopologyChangeFixture
{
    [Fact]
    public void Handover_AfterSuchAnUndo_IsRefusedInWords()
    {
        var cluster = Joined(5, 3);
        var gone = cluster.Master == 2 ? 1 : 2;
        var staying = Enumerable.Range(0, 3).Where(node => node != gone).ToArray();
        cluster.Stop(gone);
        var next = cluster.TopologyOf([.. staying, 3, 4], [.. staying, 3]);
        var first = cluster.Master;
        Ask(cluster, first, Proposal(cluster.Topology, next));
        cluster.RunUntil(() => Run(cluster, next, 1, first)).ShouldBeTrue();

        // A disk that takes nothing changes no group.
        cluster.Stall(first);
        cluster.RunUntil(() => Run(cluster, next, 1, staying)).ShouldBeTrue();

        // Whoever is master then has started with the map that has it not.
        Array.ForEach(staying, node => cluster.Stop(node));
        Array.ForEach(staying, cluster.Start);
        cluster.Effects.Clear();
        cluster.RunUntil(() => Removing(cluster, gone) is not null).ShouldBeTrue();
        var master = Removing(cluster, gone)!.Value;
        foreach (var other in cluster.Running.Where(node => node != master))
        {
            cluster.Cut(master, other);
        }

        // The nodes that it follows are drawn up anew.
        var stranger = cluster.Add(next);
        cluster.Stop(stranger);
        cluster.Give(master, HelloOf(new NodeId(stranger), cluster.Status(master).Cluster, next));
        cluster.RunUntil(() => VotersOf(cluster, master).Contains(gone), 1).ShouldBeTrue();
        var asked = Ask(cluster, master, new EntryPayload.HandoverAsked(null, new AuditDetails("anna", "", 0)));
        cluster.Run(0.01);
        Answer(cluster, asked).ShouldNotBeNull().ShouldContain("cannot take over");
    }

    private static int? Removing(MiniCluster cluster, int gone) =>
        cluster
            .Effects.Where(seen =>
                seen.Effect is Effect.Persist persist
                && persist.Write.Append.Any(entry =>
                    entry.Payload is EntryPayload.GroupChanged { IsAddition: false } change
                    && change.Changed.Node.Value == gone
                )
            )
            .Select(seen => (int?)seen.Node)
            .FirstOrDefault();

    private static Input.Arrived HelloOf(NodeId stranger, ClusterId cluster, Topology topology) =>
        new(
            new LinkId(stranger, new Die(0), TransportKind.Grpc),
            new Frame(
                0,
                0,
                0,
                new Message.Hello(stranger, default, new DiskId(9), cluster, topology.Digest.ToString(), 9, 0, true)
                {
                    RelatedDigests = [topology.Digest.ToString()],
                }
            )
        );
}
