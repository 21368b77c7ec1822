using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Node.Tests;

/// <summary>What a watcher is told, and for how long that is remembered.</summary>
public class WatcherTests
{
    private const int Victim = 2;

    private readonly Known known = new();
    private readonly Watcher watcher;

    public WatcherTests()
    {
        known.Join(Victim);
        watcher = new Watcher(new StatusView(known.Status().Nodes.NameOf, "1"), 10);
        watcher.Changes(known.Status()).ShouldHaveSingleItem().State.ShouldNotBeNull();
    }

    [Fact]
    public void Incident_IsReportedOnceUntilItChanges()
    {
        var incident = known.Open(Victim, EventKind.Panic, null);
        Reported(known.Status()).ShouldBe([(ulong)incident]);
        Reported(known.Status()).ShouldBeEmpty();
        known.Log(new EntryPayload.Closed(new IncidentId(new LogIndex(incident)), CloseReason.Operator, "anna"));
        Reported(known.Status()).ShouldBe([(ulong)incident]);
    }

    // A watcher may stay for months.
    [Fact]
    public void Incident_ThatTheStateHasForgotten_IsForgotten()
    {
        var incident = known.Open(Victim, EventKind.Panic, null);
        var status = known.Status();
        Reported(status).ShouldBe([(ulong)incident]);
        Reported(status with { State = ClusterState.Empty }).ShouldBeEmpty();
        Reported(status).ShouldBe([(ulong)incident]);
    }

    private ulong[] Reported(NodeStatus status) =>
        [.. watcher.Changes(status).Where(update => update.Incident is not null).Select(update => update.Incident.Id)];
}
