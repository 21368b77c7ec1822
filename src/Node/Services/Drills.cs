using ClusterRas.Node.Commands;
using ClusterRas.Protocol;
using ClusterRas.Views;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>Injects test events, and audits them.</summary>
internal sealed class Drills(CurrentTopology currentTopology, ReportSubmitter submitter, ClusterClient cluster)
{
    private static readonly TimeSpan AuditFor = TimeSpan.FromHours(1);
    private static readonly TimeSpan AuditAwaitedFor = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    public async Task<V1.DrillReply> RunAsync(V1.DrillRequest request, CancellationToken stop)
    {
        var victim = currentTopology.Nodes.Monitored(request.VictimNodeName);
        var kind = EventsService.Kind(request.Kind);
        var windowMs = EventsService.Window(request.HasWindowMs, request.WindowMs);
        var detail = DetailView.Text(request.Text);
        var entry = new EntryPayload.Audited("drill", victim.Id, EnumNames.Word(kind), Operators.Sign(request.By, ""));

        // The report does not wait for its audit entry, because a drill measures the ack, also without a master.
        var report = submitter.SayAsync(kind, ReportOrigin.Drill, victim.Id, null, null, windowMs, null, detail, stop);
        var audited = AuditAsync(entry);
        var ending = await report;
        var reply = new V1.DrillReply();
        if (ending.Answer is { } answer)
        {
            (reply.Verdict, reply.Result) = ((V1.Verdict)answer.Verdict, answer.Result);
            if (answer.Incident is { } incident)
            {
                reply.Incident = (ulong)incident.Index.Value;
            }

            await audited.WaitAsync(AuditAwaitedFor, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (ending.LeftMs is { } left)
        {
            reply.WindowLeftMs = (ulong)left;
        }

        return reply;
    }

    /// <summary>Outlasts the call, as the report does. The master refuses the entry if it has just committed a revocation.</summary>
    private async Task AuditAsync(EntryPayload.Audited entry)
    {
        using var limit = new CancellationTokenSource(AuditFor);
        while (await cluster.CommitAsync(entry, CommitPolicy.Repeatable, limit.Token) is { IsCommitted: false })
        {
            await Task.Delay(RetryDelay, limit.Token);
        }
    }
}
