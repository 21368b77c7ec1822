namespace ClusterRas.Daemon.Tests;

/// <summary>A call into a driver cannot be cancelled, and a sick machine is where last words are said.</summary>
public sealed class HangingDriverTests
{
    [Fact]
    public async Task Node_WhoseUrmaDriverNeverAnswers_SaysSoCarriesWordsAndStops()
    {
        using var cluster = new RealCluster(nodeCount: 3, dieCount: 2, control: 3);
        var witness = cluster[1];
        witness.Transports = new NativeTransports(cluster.Folder, witness, "urma,grpc", urmaFault: "init-hangs on");
        await cluster.StartAsync(cluster.Nodes);

        await cluster.AckedAsync(witness.Kernel.Tell(RealCluster.Panic(3)));

        await cluster.SaidAsync(witness, "its driver does not answer");
        (await cluster.LinksAsync(witness)).ShouldContain("no urma: its driver does not answer");
        (await witness.StopAsync()).ShouldBe(0);
    }
}
