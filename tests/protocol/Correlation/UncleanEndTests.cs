using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>F6: a node asks for the end of its previous boot to be recorded.</summary>
public class UncleanEndTests
{
    private const int Victim = 2;

    private readonly MiniCluster cluster = new(3);
    private ulong requests;

    private IEnumerable<Incident> Incidents => cluster.Status(cluster.Master).State.Incidents.Values;

    [Fact]
    public void WholeClusterCrash_GetsOneClosedIncident_AndStartsNoHandler()
    {
        RebootAll();
        var fence = new HandlerDeclaration(
            "fence",
            [EventKind.Silent, EventKind.Panic],
            TimeSpan.FromSeconds(5),
            true,
            true,
            false
        );
        Ask(new EntryPayload.HandlerDeclared(fence)).ShouldBe("");
        var ended = cluster.BootOf(Victim);
        var late = cluster.Panic(Victim, 1);
        RebootAll();
        cluster.Give(1, new Input.HandlersPresent(["fence"]));

        Record(ended).ShouldBe("");
        Record(ended).ShouldBe("");

        var incident = Incidents.ShouldHaveSingleItem();
        (incident.Kind, incident.Boot, incident.Closed).ShouldBe((EventKind.Silent, ended, CloseReason.Rebooted));
        (incident.IsFoundAtBoot, incident.FellSilent, incident.ClosedAt).ShouldBe((true, false, incident.Id.Index));

        cluster.Give(1, new Input.Raised(late, null));
        cluster.Run(5);
        Incidents.ShouldHaveSingleItem().Kind.ShouldBe(EventKind.Panic, "a witness's late report explains it");
        cluster.Of<Effect.StartHandler>().ShouldBeEmpty();
        cluster.Status(cluster.Master).Voters.Count.ShouldBe(3);
    }

    [Fact]
    public void BootsThatNeverJoined_AreRecordedToo_AndDoNotHideTheNextPanic()
    {
        RebootAll();
        var first = cluster.BootOf(Victim);
        cluster.Boot[Victim]++;
        var unjoined = cluster.BootOf(Victim);
        RebootAll();
        Record(first).ShouldBe("");
        Record(unjoined).ShouldBe("");

        cluster.Give(1, new Input.Raised(cluster.Panic(Victim, 1), null));
        cluster.Run(1);

        Incidents
            .Select(one => (one.Boot, one.IsOpen))
            .ShouldBe([(first, false), (unjoined, false), (cluster.BootOf(Victim), true)]);
    }

    [Fact]
    public void BootWithAnIncident_GetsNoSecond()
    {
        RebootAll();
        var ended = cluster.BootOf(Victim);
        cluster.Give(1, new Input.Raised(cluster.Panic(Victim, 1), null));
        cluster.Run(1);
        RebootAll();

        Record(ended).ShouldBe("");

        Incidents.ShouldHaveSingleItem().IsFoundAtBoot.ShouldBeFalse();
    }

    [Fact]
    public void SilenceThatTheBootSurvived_DoesNotStandForItsEnd()
    {
        RebootAll();
        var ended = cluster.BootOf(Victim);
        cluster.Freeze(Victim);
        cluster.Run(5);
        cluster.Thaw(Victim);
        cluster.Run(5);
        RebootAll();

        Record(ended).ShouldBe("");

        Incidents
            .Select(one => (one.SurvivedIncidents, one.Closed))
            .ShouldBe([(0, CloseReason.HeardAgain), (1, CloseReason.Rebooted)]);
    }

    [Fact]
    public void RunningBoot_IsRefused()
    {
        RebootAll();
        Record(cluster.BootOf(Victim)).ShouldBe("the boot has not ended");
        Incidents.ShouldBeEmpty();
    }

    private string Record(BootIdentity ended) => Ask(UncleanEnd.Request(new NodeId(Victim), ended, 0));

    private string Ask(EntryPayload request)
    {
        cluster.Give(Victim, new Input.Asked(++requests, request));
        cluster.Run(1);
        return cluster.Of<Effect.Granted>(Victim).Single(granted => granted.Nonce == requests).Refusal;
    }

    private void RebootAll()
    {
        int[] nodes = [0, 1, 2];
        Array.ForEach(nodes, node => cluster.Stop(node));
        cluster.Run(30);
        foreach (var node in nodes)
        {
            cluster.Boot[node]++;
            cluster.Start(node);
        }

        cluster.Run(5);
    }
}
