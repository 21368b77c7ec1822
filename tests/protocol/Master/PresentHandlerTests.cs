using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>H1: a handler that is connected is not called absent because its master has not heard of it for a while. It is at a node without
/// a vote, which keeps its master through every outage.</summary>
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

    // Presence is said each two seconds, so some of these would be lucky.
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

        // Its log alone has this, so that neither of the two who come back can be elected.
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

    // It was held on a rail that was cut, or in the connection of a process that is gone, and says that its handlers have gone.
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
