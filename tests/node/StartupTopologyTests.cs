using ClusterRas.Fabric;
using ClusterRas.Options;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Tests;

/// <summary>Where a node listens that is started with an earlier map than its ledger's.</summary>
public sealed class StartupTopologyTests
{
    // Given to nobody (RFC 5737).
    private const string Elsewhere = "198.51.100.3:7400";

    private TimeSpan waited;
    private TimeSpan comesAfter;
    private TimeSpan stopsAfter = TimeSpan.MaxValue;

    [Fact]
    public void OutdatedFile_WhoseNodeHasMoved_ListensAtTheNewPlace()
    {
        Listen(["127.0.0.9:7400"], ["127.0.0.8:7400"]).ShouldBe(["127.0.0.8:7400"]);
        waited.ShouldBe(TimeSpan.Zero);
    }

    [Fact]
    public void Place_ThatComesLate_IsWaitedFor()
    {
        comesAfter = TimeSpan.FromSeconds(2);
        Listen(["127.0.0.9:7400"], ["127.0.0.8:7400"]).ShouldBe(["127.0.0.8:7400"]);
        waited.ShouldBe(comesAfter);
    }

    [Fact]
    public void Place_ThatThisMachineDoesNotHave_IsTheFilesAfterTenSeconds()
    {
        Listen(["127.0.0.9:7400"], [Elsewhere]).ShouldBe(["127.0.0.9:7400"]);
        waited.ShouldBe(TimeSpan.FromSeconds(10));
    }

    [Fact]
    public void Place_ThatIsWaitedFor_HoldsNoStopUp()
    {
        stopsAfter = TimeSpan.FromSeconds(1);
        Listen(["127.0.0.9:7400"], [Elsewhere]);
        waited.ShouldBe(stopsAfter);
    }

    [Fact]
    public void Place_WhereThisNodeMayNotListen_IsTheFiles()
    {
        string[] byFile = ["127.0.0.9:7400", "127.0.1.9:7400"];

        Listen(byFile, ["[fe80::1]:7400", "127.0.1.8:7400"]).ShouldBe([byFile[0], "127.0.1.8:7400"]);
        Listen(byFile, ["[fe80::1]:7400", byFile[0]]).ShouldBe(byFile);
    }

    [Fact]
    public void Place_OfOneRailAlone_IsTheFiles() =>
        Listen(["127.0.0.9:7400", "127.0.1.9:7400"], [Elsewhere, "127.0.1.8:7400"])
            .ShouldBe(["127.0.0.9:7400", "127.0.1.8:7400"]);

    /// <summary>Its adapter may only be late.</summary>
    [Fact]
    public void Place_ThatNeitherTopologyHasHere_IsTheNewest()
    {
        Listen(["198.51.100.2:7400"], [Elsewhere]).ShouldBe([Elsewhere]);
        waited.ShouldBe(TimeSpan.Zero);
    }

    /// <summary>The map has the node's two addresses the other way round, and the adapter of one is dead.</summary>
    [Fact]
    public void Place_OfTheFile_ThatAnotherDieHasNow_IsNotTaken()
    {
        Listen(["127.0.0.9:7400", Elsewhere], [Elsewhere, "127.0.0.9:7400"]).ShouldBe([Elsewhere, "127.0.0.9:7400"]);
        waited.ShouldBe(TimeSpan.Zero);
    }

    private string[] Listen(string[] byFile, string[] byLedger)
    {
        var (file, ledger) = (ClusterTopology(byFile), ClusterTopology(byLedger));
        var options = new NodeOptions
        {
            Topology = file,
            TopologyPath = "map.json",
            Node = file.Nodes[0],
            DataFolder = "",
            Listen = [.. file.Nodes[0].Dies.Select(die => die.Grpc)],
            Listening = new ListenPlan([], isInsecure: true),
            Boot = new BootId(1),
            BootCounterPath = "",
            Protocol = new ProtocolOptions(),
        };
        var places = StartupTopology.Listen(
            NullLogger.Instance,
            options,
            TopologyFileStatus.Outdated,
            new TopologyStatus(ledger, 1, [], []),
            IsHere,
            IsStoppedWithin
        );
        return [.. places.Select(place => place.ToString())];

        bool IsHere(HostPort place) =>
            StartupTopology.IsHere(place) && (waited >= comesAfter || byFile.Contains($"{place}"));
    }

    private bool IsStoppedWithin(TimeSpan span)
    {
        waited += span;
        return waited >= stopsAfter;
    }

    private static Topology ClusterTopology(string[] places) =>
        Topology.Create(
            "c",
            [new TopologyNode(new NodeId(0), "n1", null, [.. places.Select((place, die) => DieAt(place, die))])]
        );

    private static TopologyDie DieAt(string place, int die)
    {
        HostPort.TryParse(place, out var grpc).ShouldBeTrue();
        return new TopologyDie(new Die(die), new Eid(0xfd00_0000_0000_0000, (ulong)(die + 1)), grpc);
    }
}
