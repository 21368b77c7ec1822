using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Node.Schedulers;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;

namespace ClusterRas.Node.Tests.Schedulers;

/// <summary>The jobs of nodes that are not marked. tests/schedulers has them from real Slurm.</summary>
public sealed class JobRecorderTests : IWorkloads, IEvidenceSink
{
    private const long Now = 1_700_000_000_000;

    private readonly Known known = new(8);
    private readonly Dictionary<string, string> names = Enumerable
        .Range(1, 7)
        .ToDictionary(at => $"n0{at}", at => $"cn{at}");
    private string? failure;
    private int lists;
    private int writes;

    [Fact]
    public void OnlyNewCriticalConditions_AndFailuresThatAreNotMarked_AreDue()
    {
        var critical = Set(1, "gpu-failed", ConditionSeverity.Critical);
        Set(2, "hung-task", ConditionSeverity.Warning);
        Set(3, Condition.Quarantine, ConditionSeverity.Critical);
        known.Times[Set(4, "gpu-failed", ConditionSeverity.Critical)] = Now - 121_000;
        Set(8, "gpu-failed", ConditionSeverity.Critical);
        var (hang, panic) = (Open(5, EventKind.Silent), Open(6, EventKind.Panic));

        Due(FailureKind.Panic).Select(one => one.Id.Index.Value).ShouldBe([critical, hang]);
        Due(FailureKind.Unresponsive).Select(one => one.Id.Index.Value).ShouldBe([critical, panic], ignoreOrder: true);
    }

    [Fact]
    public async Task JobsOnTheNode_AreFound_ButNotLost_AndAFailedListIsNotedOnceAndRepeated()
    {
        long[] ids = [Set(1, "gpu-failed", ConditionSeverity.Critical), Open(5, EventKind.Silent)];
        failure = "cannot contact slurmctld";

        (await RecordAsync(), await RecordAsync(), writes).ShouldBe((false, false, 2));
        Read(ids[0]).Attachments.Single().Attachment.Summary.ShouldEndWith("unknown: cannot contact slurmctld");
        failure = null;
        (await RecordAsync(), lists).ShouldBe((true, 3));

        Due().ShouldBeEmpty();
        foreach (var incident in ids.Select(Read))
        {
            incident.Attachments.Single().Attachment.Summary.ShouldBe("1 job was on the node");
            new IncidentFilter { Job = "7" }
                .Matches(incident)
                .ShouldBeTrue();
            new IncidentFilter { Job = "8" }
                .Matches(incident)
                .ShouldBeFalse();
            Casualties.Of(incident).ShouldBeNull();
            new RepeatSuspects(known.Status().State).Of(incident).ShouldBeNull();
            var view = WorkloadView.Of(incident, null)!;
            WorkloadView.Lines(view, isOomKill: false).ShouldBe([("on node", "job 7 of alice")]);
            WorkloadView.WasOnlyOnNode(view, "7").ShouldBeTrue();
        }

        SchedulerView.Unmarked(known.Status().State).ShouldHaveSingleItem();
    }

    Task<ILookup<string, Tenant>> IWorkloads.ListAsync(IReadOnlySet<string> nodes, CancellationToken stop)
    {
        lists++;
        var job = new Tenant(new(Workload.Job, "7") { Owner = "alice" }) { IsEnding = true };
        (string Node, Tenant Job)[] all = [("cn1", job), ("cn5", job), ("cn2", new(new(Workload.Job, "8")))];
        return failure is null
            ? Task.FromResult(all.Where(one => nodes.Contains(one.Node)).ToLookup(one => one.Node, one => one.Job))
            : throw new SchedulerException(failure);
    }

    Task<string?> IEvidenceSink.AttachAsync(
        IncidentId incident,
        Attachment attachment,
        string? text,
        CancellationToken stop
    )
    {
        writes++;
        known.Log(new EntryPayload.Attached(incident, attachment, default));
        return Task.FromResult<string?>(null);
    }

    Task<ClusterView> IEvidenceSink.ViewAsync(CancellationToken stop) => throw new NotSupportedException();

    IAsyncEnumerable<ClusterView> IEvidenceSink.WatchViewAsync(CancellationToken stop) =>
        throw new NotSupportedException();

    Task<bool> IEvidenceSink.ClaimAsync(IncidentId incident, Attachment attachment, CancellationToken stop) =>
        throw new NotSupportedException();

    Task<string?> IEvidenceSink.AuditAsync(
        string action,
        NodeId node,
        string detail,
        AuditDetails audit,
        CancellationToken stop
    ) => throw new NotSupportedException();

    private List<Incident> Due(params FailureKind[] marked) => JobRecorder.Due(known.Status(), marked, names, Now);

    private Task<bool> RecordAsync() =>
        new JobRecorder(this, this).RecordAsync(known.Status(), Due(), names, TestContext.Current.CancellationToken);

    private Incident Read(long id) => known.Status().State.Incidents[new(new(id))];

    private long Set(int node, string type, ConditionSeverity severity)
    {
        var opened = new EntryPayload.Opened(
            Known.Node(node),
            Known.BootOf(node),
            0,
            EventKind.Condition,
            null,
            0,
            null,
            []
        );
        return Dated(
            known.Log(opened with { Condition = new(type, "", severity, "broken", ConditionClearing.Reboot) })
        );
    }

    private long Open(int node, EventKind kind)
    {
        known.Join(node);
        return Dated(known.Open(node, kind, kind == EventKind.Silent ? null : Known.Report(1, node, kind)));
    }

    private long Dated(long index)
    {
        known.Times[index] = Now;
        return index;
    }
}
