using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.Verification;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.SysRq;

/// <summary>The hang policy's steps for one incident that this node has claimed. Any doubt ends them without a crash.</summary>
internal sealed class HangRun(
    IEvidenceSink sink,
    KernelLogClassifier classifier,
    ConsolePort port,
    Incident incident,
    bool crashes
)
{
    private readonly HangProbe probe = new();

    /// <summary>The kernel echoes no typing, and either answers no SysRq or lists a rasd that should be running.</summary>
    public bool IsHung { get; private set; }

    private static long Now => ClusterTime.UnixMs;

    public static Attachment Step(string name, string summary) =>
        new(AttachmentTypes.Action, AttachmentSources.Policy, Now, $"Hang policy: {summary}") { Name = name };

    public static string? Objection(ClusterView status, Incident incident) =>
        status.Nodes.FindNode(incident.Victim) is not null
            ? HangRules.Objection(incident, status.HealthOf(incident.Victim), status.State.NotificationRules, Now)
                ?? HangRules.ObjectionAfterLoss(status.State.LostHistory, incident)
            : "the node has left the topology";

    public async Task<(bool IsComplete, string Summary)> RunAsync(CancellationToken stop)
    {
        try
        {
            var objection = await CheckTypingAsync(stop)
                ?? await SendAsync('7', stop)
                ?? await SendAsync('t', stop)
                ?? await SendAsync('m', stop);

            // Silence proves a hang only on a console that answered while the node was healthy.
            var view = await sink.ViewAsync(stop);
            var doubt = ProofRules.Doubt(view, incident.Victim, port);
            IsHung &= doubt is null;
            if (objection is null && !crashes)
            {
                IsHung = doubt is null && probe.Objection is null;
                return (true, "collected tasks and memory");
            }

            if (doubt is not null)
            {
                return (
                    false,
                    $"no crash: the console is not verified ({doubt}){(objection is null ? "" : $"; {objection}")}"
                );
            }

            // The task list may have taken minutes.
            objection ??= probe.Objection ?? await CheckTypingAsync(stop);
            IsHung |= objection is null;
            return objection is null ? await CrashAsync(stop) : (false, $"no crash: {objection}");
        }
        catch (IOException error)
        {
            IsHung = false;
            return (false, $"failed: {error.Message}");
        }
    }

    private async Task<string?> CheckTypingAsync(CancellationToken stop) =>
        await CheckAsync(HangRules.Start, stop) ?? await HangProbe.FindSignOfLifeAsync(port, stop);

    private async Task<string?> SendAsync(char key, CancellationToken stop)
    {
        if (await CheckAsync(HangRules.Start, stop) is { } objection)
        {
            return objection;
        }

        var result = await SysRqSender.SendAsync(port, SysRqKey.Of(key), key == 't' ? probe.ReadTask : null, stop);
        if (key == '7')
        {
            // A kernel booted with "quiet" hides the output of t and m. If this key is disabled, the level may still suffice.
            IsHung = result is { Outcome: SysRqOutcome.NoEcho, IsDisconnected: false };
            return result.Outcome == SysRqOutcome.NoEcho ? result.Summary : null;
        }

        await result.AttachAsync(sink, classifier, incident.Id, port, stop);
        return result.Outcome == SysRqOutcome.Confirmed ? null : result.Summary;
    }

    private async Task<(bool, string)> CrashAsync(CancellationToken stop)
    {
        // Over IPMI the first key after the typing probe can be lost. This one is retried; c is not.
        await SysRqSender.SendAsync(port, SysRqKey.Of('h'), null, stop);

        // Connecting can take seconds, so it comes before the last check.
        await using var session = await port.OpenAsync(stop);
        var audit = new AuditDetails("hang policy", $"incident {incident.Id}", Now);
        var objection = await CheckAsync(HangRules.Start, stop)
            ?? await sink.AuditAsync("sysrq", incident.Victim, "c", audit, stop)
            ?? (
                await sink.ClaimAsync(incident.Id, Step(HangRules.Crash, "forcing a dump"), stop)
                    ? await CheckAsync(HangRules.Crash, stop)
                    : "the step could not be recorded"
            );
        if (objection is not null)
        {
            return (false, $"no crash: {objection}");
        }

        var result = await SysRqSender.SendOnceAsync(session, SysRqKey.Of('c'), stop);
        await result.AttachAsync(sink, classifier, incident.Id, port, stop);
        return (result.Outcome == SysRqOutcome.Confirmed, result.Summary);
    }

    /// <summary>Waits until this node's log has the claimed step and it is this incident's turn, or until there is an objection.</summary>
    private async Task<string?> CheckAsync(string step, CancellationToken stop)
    {
        await foreach (var status in sink.WatchViewAsync(stop))
        {
            if (!status.State.Incidents.TryGetValue(incident.Id, out var current))
            {
                break;
            }

            var objection = Objection(status, current);
            if (
                objection is not null
                || (
                    HangRules.Step(current, step) is not null
                    && HangRules.Blocker(HangRules.OpenIncidents(status.State), current) is null
                )
            )
            {
                return objection;
            }
        }

        return "the incident has expired";
    }
}
