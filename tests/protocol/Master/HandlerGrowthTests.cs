using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.HandlerCallTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>A node that hangs goes silent, and panics when its watchdog fires. The handlers of both kinds run (H2, H5).</summary>
public class HandlerGrowthTests
{
    private static readonly HandlerDeclaration Fence = Drain with { Name = "fence", Kinds = [EventKind.Silent] };

    private static MiniCluster Silent(params HandlerDeclaration[] handlers)
    {
        var cluster = With(handlers);
        cluster.Stop(4);
        cluster.RunUntil(() => cluster.Status(cluster.Master).State.Incidents.Count == 1, 3).ShouldBeTrue();
        cluster.Run(0.2);
        return cluster;
    }

    private static Incident Incident(MiniCluster cluster) =>
        cluster.Status(cluster.Master).State.Incidents.Values.ShouldHaveSingleItem();

    private static string[] Starts(MiniCluster cluster) =>
        [.. cluster.Of<Effect.StartHandler>().Select(start => start.Call.Handler)];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Panic_OfASilentNode_StartsItsHandlersAndWaitsForThem(bool isMasterNew)
    {
        var cluster = Silent(Drain);
        Starts(cluster).ShouldBeEmpty();
        Incident(cluster).Called.ShouldBeEmpty("nobody is late");
        if (isMasterNew)
        {
            cluster.Stop(cluster.Master);
            cluster.RunUntil(() => cluster.Running.Any(node => cluster.Status(node).IsReady), 5).ShouldBeTrue();
            cluster.Run(0.5);
        }

        var witness = Witness(cluster);
        cluster.Give(witness, new Input.Raised(cluster.Panic(4, witness), new DeviceRef(0, 1)));
        var call = Started(cluster).Call;
        call.Kind.ShouldBe(EventKind.Panic);
        cluster.Run(0.5);
        cluster.Of<Effect.Release>(witness).ShouldBeEmpty();
        Answers(cluster, call.Incident, Drain.Name);
        cluster.RunUntil(() => cluster.Of<Effect.Release>(witness).Any(), 1).ShouldBeTrue();
        cluster.Of<Effect.Release>(witness).Single().Verdict.ShouldBe(Verdict.Handled);
    }

    [Theory]
    [InlineData("Fatal exception", "Fatal exception")]
    [InlineData("", "Restarting system")]
    public void Message_OfARebootThatBecomesAPanic_IsThePanicsIfItHasOne(string text, string expected)
    {
        var cluster = Silent(Drain with { Kinds = [EventKind.Panic] });
        Incident(cluster).Message.ShouldBe("");

        Raise(EventKind.KernelReboot, 1, "Restarting system");
        Incident(cluster).Message.ShouldBe("Restarting system");
        Raise(EventKind.Panic, 2, text);

        Incident(cluster).Message.ShouldBe(expected);
        Started(cluster).Call.Message.ShouldBe(expected);

        void Raise(EventKind kind, ulong msgid, string message)
        {
            var witness = Witness(cluster);
            var report = cluster.Panic(4, witness, msgid);
            var eventReport = report.Event with
            {
                Id = report.Id with { Kind = kind },
                Detail = new EventDetail.Text(message),
            };
            cluster.Give(witness, new Input.Raised(report with { Event = eventReport }, new DeviceRef(0, 1)));
            cluster.RunUntil(() => Incident(cluster).Kind == kind).ShouldBeTrue();
        }
    }

    [Fact]
    public void Panic_OfASilentNode_WhoseHandlersHaveHadTheirVerdict_StartsTheNewOnesAndWaitsForNobody()
    {
        var cluster = Silent(Drain, Fence, Fence with { Name = "page", Kinds = [EventKind.Silent, EventKind.Panic] });
        cluster.RunUntil(() => Starts(cluster).Length == 2, 3).ShouldBeTrue("no other node goes silent");
        Starts(cluster).ShouldBe(["fence", "page"]);
        Answers(cluster, Incident(cluster).Id, "fence");
        Answers(cluster, Incident(cluster).Id, "page");
        cluster.Run(0.5);
        Incident(cluster).Results.Select(result => result.Handler).ShouldBe(["fence", "page"]);

        Panics(cluster);
        cluster.Run(0.5);
        Starts(cluster).ShouldBe(["fence", "page", "drain"]);
        cluster.Of<Effect.Release>().ShouldHaveSingleItem().Verdict.ShouldBe(Verdict.Handled);
        Answers(cluster, Incident(cluster).Id, Drain.Name);
        cluster.Run(0.5);
        cluster.Disks[cluster.Master].Entries.Count(entry => entry.Payload is EntryPayload.Answered).ShouldBe(1);
    }

    // The partition has ended, and the report is among the first frames, before the silent incident has been reviewed.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reboot_OfASilentNode_IsAnIncidentOfItsOwn_WhereThatIsHeardAgain(bool isHeard)
    {
        var fixture = new MasterFixture();
        fixture.Joins(2);
        fixture.Silent.Add(2);
        fixture.Does(300);
        fixture.Incident.Kind.ShouldBe(EventKind.Silent);
        fixture.Silent.Clear();
        fixture.LivedAt = isHeard ? fixture.Now : null;
        fixture.Hears(fixture.Report(2, kind: EventKind.KernelReboot));
        fixture
            .State.Incidents.Values.Select(one => (one.Kind, one.Closed))
            .ShouldBe(
                isHeard
                    ? [(EventKind.Silent, CloseReason.HeardAgain), (EventKind.KernelReboot, null)]
                    : [(EventKind.KernelReboot, null)]
            );
    }

    [Fact]
    public void Reboot_ThatNeverWas_CallsForNobody()
    {
        var cluster = Silent(Drain with { Kinds = [EventKind.KernelReboot] });
        Panics(cluster);
        cluster.Run(2);
        Starts(cluster).ShouldBeEmpty();
        cluster.Of<Effect.Release>().ShouldHaveSingleItem().Verdict.ShouldBe(Verdict.Recorded);
    }
}
