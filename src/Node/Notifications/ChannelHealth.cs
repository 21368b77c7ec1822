using System.Collections.Concurrent;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Finds channels that are dead or far behind. Every server sees failures in the ledger; only the master sees its queues.</summary>
internal sealed class ChannelHealth(TimeProvider time)
{
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan BehindAfter = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan FailureShownFor = TimeSpan.FromHours(24);
    private static readonly TimeSpan ExpiryShownFor = TimeSpan.FromHours(1);

    // The next attempt's timeout, roughly: its failure comes this long after it was due.
    private static readonly TimeSpan AttemptSlack = TimeSpan.FromSeconds(10);

    private readonly DeliveryIndex deliveries = new();
    private readonly ConcurrentDictionary<string, Failure> failures = [];
    private readonly ConcurrentDictionary<string, (int Count, TimeSpan Waited, long At)> backlogs = [];
    private readonly ConcurrentDictionary<string, long> expiries = [];
    private volatile AuditWait? auditWait;

    public void NoteFailure(FailedTry tried)
    {
        var (channel, now) = (tried.Notification.Channel, time.GetTimestamp());
        failures[channel] = new(tried, CurrentFailure(channel)?.Since ?? now, now);
    }

    public void NoteBacklog(string channel, int count, TimeSpan waited) =>
        backlogs[channel] = (count, waited, time.GetTimestamp());

    /// <summary>An incident has left the ledger while its notification was queued.</summary>
    public void NoteExpired(string channel) => expiries[channel] = time.GetTimestamp();

    /// <summary>The audit entries after this position cannot be read yet.</summary>
    public void NoteAuditWait(LogIndex position, string reason) =>
        auditWait = new(position, reason, CurrentAuditWait()?.Since ?? time.GetTimestamp(), time.GetTimestamp());

    /// <summary>Call from one thread at a time.</summary>
    public IEnumerable<HealthProblem> Problems(NodeStatus status)
    {
        deliveries.Update(status.State);
        var channels = status.State.NotificationRules.ActiveChannels.ToList();
        if (Find(channels, WhyFailing) is (var failing, { Length: > 0 } why))
        {
            yield return HealthProblem.Warning(
                "notification_failed",
                null,
                why,
                $"repair the channel and check it: rasctl notify test {failing[0]}. Its next delivered incident or drill clears this"
            ) with
            {
                Channels = string.Join(' ', failing),
            };
        }

        var removed = status.State.NotificationRules.Channels.Keys.Except(channels).ToList();
        if (Find(removed, name => WhyDropped(name, status.State)) is (_, { Length: > 0 } dropped))
        {
            yield return HealthProblem.Warning(
                "notification_dropped",
                null,
                dropped,
                "see it with rasctl events show. To have it sent, add a channel of that name again; this ends with the incident"
            );
        }

        if (
            Find([.. status.State.NotificationRules.Channels.Keys], name => WhyAuditDropped(name, status.State)) is
            (_, { Length: > 0 } unsent)
        )
        {
            yield return HealthProblem.Warning(
                "notification_dropped",
                null,
                unsent,
                "see them with rasctl audit. To have them sent, give it the event audit again or add a new audit channel; this ends after a day"
            );
        }

        if (
            Find(channels, name => WhyDelayed(name, status.IsReady) ?? WhyAuditWaits(name, status)) is
            (var delayed, { Length: > 0 } delay)
        )
        {
            yield return HealthProblem.Warning(
                "notification_delayed",
                status.OwnName(),
                delay,
                $"check the receiver with rasctl notify test {delayed[0]}, or mute a noisy node with rasctl mute add"
            ) with
            {
                Channels = string.Join(' ', delayed),
            };
        }
    }

    private static (List<string> Channels, string Message) Find(List<string> channels, Func<string, string?> faultOf)
    {
        var faults = channels
            .Select(name => (Name: name, Fault: faultOf(name)))
            .Where(static one => one.Fault is not null)
            .ToList();
        return (
            faults.ConvertAll(static one => one.Name),
            string.Join("; ", faults.Select(static one => $"channel {one.Name} {one.Fault}"))
        );
    }

    private string? WhyFailing(string channel)
    {
        if (deliveries.UnfinishedOf(channel).MinBy(static one => one.UnixMs) is { } start && AgeOf(start) >= StuckAfter)
        {
            var cause = CurrentFailure(channel) is { } failure ? $": {failure.Last.Why}" : "";
            return $"has not accepted the notification of incident {start.Incident}, which is being retried{cause}";
        }

        return
            deliveries.LatestOf(channel) is { Notification.Stage: NotificationStage.Failed } last
            && AgeOf(last) < FailureShownFor
            ? $"was not notified of incident {last.Incident}: {last.Notification.Detail}"
            : null;
    }

    private string? WhyDropped(string channel, ClusterState state) =>
        deliveries
            .UnfinishedOf(channel)
            .Where(one => state.Incidents[one.Incident].IsOngoing)
            .MinBy(static one => one.UnixMs)
            is { } start
            ? $"was removed or renamed before it accepted the notification of incident {start.Incident}"
            : null;

    private string? WhyAuditDropped(string channel, ClusterState state) =>
        time.GetUtcNow().ToUnixTimeMilliseconds() - state.NotificationRules.TopicsEntryOf(channel)?.UnixMs
            < FailureShownFor.TotalMilliseconds
        && AuditPositions.Abandoned(state, channel) is { } position
            ? $"was removed or lost the event audit before it accepted the audit entries after entry {position}"
            : null;

    private string? WhyAuditWaits(string channel, NodeStatus status) =>
        status.IsReady
        && CurrentAuditWait() is { } wait
        && time.GetElapsedTime(wait.Since, wait.At) >= StuckAfter
        && AuditPositions.OfSending(status.State.NotificationRules, channel) == wait.Position
            ? $"waits for the audit entries after entry {wait.Position} ({wait.Reason.TrimEnd('.')})"
            : null;

    /// <summary>Null once the next attempt must have been made, and has not had to wait.</summary>
    private AuditWait? CurrentAuditWait() =>
        auditWait is { } wait && time.GetElapsedTime(wait.At) < AttemptSlack ? wait : null;

    private string? WhyDelayed(string channel, bool isMaster)
    {
        if (
            isMaster
            && backlogs.GetValueOrDefault(channel) is { Count: > 0 } backlog
            && backlog.Waited + time.GetElapsedTime(backlog.At) >= BehindAfter
        )
        {
            return $"is over {(int)BehindAfter.TotalMinutes} minutes behind, with {backlog.Count} queued";
        }

        if (
            isMaster
            && CurrentFailure(channel) is { Last: { IsResend: true } or { Notification.Audit: not null } } failure
            && time.GetElapsedTime(failure.Since, failure.At) >= StuckAfter
        )
        {
            return $"does not accept {(failure.Last.IsResend ? "its firing alerts" : "audit entries")}: {failure.Last.Why}";
        }

        return expiries.TryGetValue(channel, out var at) && time.GetElapsedTime(at) < ExpiryShownFor
            ? "fell so far behind that incidents expired unsent; the log names them as notice.forgotten"
            : null;
    }

    private TimeSpan AgeOf(DeliveryRecord record) =>
        TimeSpan.FromMilliseconds(time.GetUtcNow().ToUnixTimeMilliseconds() - record.UnixMs);

    /// <summary>Null once the next attempt must have been made, and has not failed.</summary>
    private Failure? CurrentFailure(string channel) =>
        failures.TryGetValue(channel, out var failure)
        && time.GetElapsedTime(failure.At) < failure.Last.Next + AttemptSlack
            ? failure
            : null;

    /// <param name="Since">The first of these failures in a row.</param>
    private sealed record Failure(FailedTry Last, long Since, long At);

    private sealed record AuditWait(LogIndex Position, string Reason, long Since, long At);
}
