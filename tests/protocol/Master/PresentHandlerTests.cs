using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>
/// H1: a connected handler is not recorded as absent just because the master has not heard of it for a while. It is on a node that does not
/// vote, and that has the same master before and after each outage.
/// </summary>
public class PresentHandlerTests
{
    private const int Victim = 5;
    private const int Other = 6;

    private static readonly HandlerDeclaration Fence = new(
        "fence",
        [EventKind.Panic],
        TimeSpan.FromSeconds(Other),
        true,
        false,
        false
    );

    // Presence is sent every two seconds, so some of these durations would pass by luck.
    [Theory]
    [InlineData(10.0)]
    [InlineData(10.5)]
    [InlineData(11.0)]
    [InlineData(11.5)]
    public void Master_ElectedAgainAfterAnOutage_KnowsWhoHasHandlers(double outage)
    {
        var cluster = WithHandler();
        var master = cluster.Master;
        int[] others = [.. Enumerable.Range(0, 5).Where(node => node != master)];
        Array.ForEach(others, node => cluster.Stop(node));

        // Only this node's log has the entry, so neither of the two that come back can be elected.
        cluster.Give(master, new Input.Asked(2, new EntryPayload.ChannelDeclared("people")));
        cluster.Run(outage);
        cluster.Give(master, new Input.Raised(cluster.Panic(Victim, master), new DeviceRef(0, 1)));
        Array.ForEach(others[..2], cluster.Start);

        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(Other).Any()).ShouldBeTrue();
        cluster.Master.ShouldBe(master);
    }

    [Theory]
    [InlineData(10.0)]
    [InlineData(10.5)]
    [InlineData(11.0)]
    [InlineData(11.5)]
    public void Node_CutOffForAWhile_TellsItsHandlersAsSoonAsItIsBack(double outage)
    {
        var cluster = WithHandler();
        foreach (var node in cluster.Running.Where(node => node != Other))
        {
            cluster.Cut(Other, node);
        }

        cluster.Run(outage);
        cluster.Heal();
        cluster.Give(1, new Input.Raised(cluster.Panic(Victim, 1), new DeviceRef(0, 1)));

        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(Other).Any()).ShouldBeTrue();
    }

    // The old hello was delayed on a cut rail, or in a dead process's connection, and suggests that the handlers are gone.
    [Fact]
    public void Hello_OfAnEarlierProcess_TakesNoHandlersAway()
    {
        var cluster = WithHandler();
        var master = cluster.Master;
        var old = cluster
            .Of<Effect.Send>(Other)
            .Where(send => send.Link.Peer == new NodeId(master))
            .Last(send => send.Frame.Message is Message.Hello { Answers: not 0 });
        cluster.Stop(Other);
        cluster.Start(Other);
        cluster.Give(Other, new Input.HandlersPresent([Fence.Name]));
        cluster.Run(3);

        var rail = new LinkId(new NodeId(Other), old.Link.Die, old.Link.Transport);
        cluster.Give(master, new Input.Arrived(rail, new Frame(0, 0, 0, old.Frame.Message)));
        cluster.Give(1, new Input.Raised(cluster.Panic(Victim, 1), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(Other).Any(), 0.5).ShouldBeTrue();
    }

    private static MiniCluster WithHandler()
    {
        var cluster = new MiniCluster(7, 5);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 7))
            .ShouldBeTrue();
        cluster.Give(Other, new Input.Asked(1, new EntryPayload.HandlerDeclared(Fence)));
        cluster.Give(Other, new Input.HandlersPresent([Fence.Name]));
        cluster.RunUntil(() => cluster.Status(Victim).State.Handlers.Count == 1).ShouldBeTrue();
        return cluster;
    }
}
