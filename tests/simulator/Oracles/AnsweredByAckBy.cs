using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S7, at the master: what is committed is answered by AckBy of the shortest window that it was told, whatever handlers do.</summary>
internal sealed class AnsweredByAckBy(RelayedCopies copies) : IOracle
{
    private static readonly TimeSpan TimersLate = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan HeldFor = TimeSpan.FromMinutes(1);
    private readonly ProcessTable<PendingAnswers> pending = new(static _ => new PendingAnswers());

    public string Name => "S7";

    public IReadOnlyList<IRegister> Reads { get; } = [copies];

    public Topic Sees => Topic.Taken | Topic.Commit | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (pending.See(sighting) is not { } pendingAnswers)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                return Took(took, pendingAnswers, chronicle);
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: var diagnostic } }:
                pendingAnswers.Note(diagnostic);
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed } decided:
                pendingAnswers.Committed = committed.CommitIndex;

                // Who has told what became of an answer waits for no other.
                pendingAnswers.Asked.ExceptWith(
                    committed
                        .Entries.Select(entry => entry.Payload)
                        .OfType<EntryPayload.Released>()
                        .Select(one => one.Report)
                );
                if (pendingAnswers.ReadySince is null && committed.Entries[^1].Term == pendingAnswers.Leads)
                {
                    pendingAnswers.BeReady(decided.Now, chronicle.Log);
                }

                return null;
            default:
                return null;
        }
    }

    private string? Took(Sighting.Took took, PendingAnswers pendingAnswers, Chronicle chronicle)
    {
        var message = copies.NewsIn(took);
        pendingAnswers.Step(took);
        var reason = pendingAnswers.Leads == chronicle.MasterTerm ? Late(took, pendingAnswers, chronicle) : null;
        if (message is Message.Reporting { Report: { WindowEnds: { } ends, Event.Waiter: not Waiter.Nobody } report })
        {
            pendingAnswers.Ask(report.Id, ends - AckMargin.Of(report.Event.Waiter), took.Now, chronicle.Log);
        }

        return reason;
    }

    // By the last step of an earlier instant: what came while it stood still is all taken at one, and only then its timers.
    private static string? Late(Sighting.Took took, PendingAnswers pendingAnswers, Chronicle chronicle)
    {
        if (pendingAnswers.ReadySince is not { } ready || pendingAnswers.Asked.Count == 0)
        {
            return null;
        }

        foreach (var reportId in pendingAnswers.Asked)
        {
            var isAtOnce = NeedsNobody(reportId, chronicle.Log);
            var due =
                Instant.Max(
                    isAtOnce ? ready : pendingAnswers.AckBy[reportId],
                    Instant.Max(ready, pendingAnswers.RunsSince)
                ) + TimersLate;
            if (
                due < pendingAnswers.SteppedAt
                && chronicle.Log.Find(reportId) is { } place
                && place.Index.CompareTo(pendingAnswers.CommittedThen) <= 0
                && !chronicle.Log.IsForgotten(place.Incident)
            )
            {
                return $"{took.Node} has not answered {reportId} {(isAtOnce ? "at once" : $"by {pendingAnswers.AckBy[reportId]}")}, and it is committed";
            }
        }

        return null;
    }

    // H4: it has handlers, and none that is required.
    private static bool NeedsNobody(ReportId reportId, CommittedLog log) =>
        log.Find(reportId) is { } place
        && !log.IsForgotten(reportId)
        && log.Find(place.Incident) is { Opened.Handlers: { Count: > 0 } handlers }
        && !handlers.Any(static handler => handler.Required);

    /// <summary>What one process has been asked.</summary>
    private sealed class PendingAnswers
    {
        private readonly Dictionary<ReportId, Instant> heardAt = [];
        private ReportId askedLast;
        private Instant? ackByBefore;
        private (Instant SteppedAt, LogIndex Committed) last;
        private Instant nextWake;

        public Term? Leads { get; private set; }

        public Instant? ReadySince { get; private set; }

        public Instant SteppedAt { get; private set; }

        public LogIndex Committed { get; set; }

        public LogIndex CommittedThen { get; private set; }

        public Dictionary<ReportId, Instant> AckBy { get; } = [];

        public HashSet<ReportId> Asked { get; } = [];

        /// <summary>It has not stood still since, and can have answered what was due meanwhile.</summary>
        public Instant RunsSince { get; private set; }

        public void Step(Sighting.Took took)
        {
            if (took.Now > last.SteppedAt)
            {
                (SteppedAt, CommittedThen) = last;
                RunsSince = took.Now > nextWake + TimersLate ? took.Now : RunsSince;
            }

            last = (took.Now, Committed);
            nextWake = took.NextWake;
        }

        public void Ask(ReportId reportId, Instant ackBy, Instant now, CommittedLog log)
        {
            heardAt.TryAdd(reportId, now);
            if (!Asked.Contains(reportId) && MayHaveForgotten(reportId, now, log))
            {
                // And its window too: a copy that was held on its way says more than is left, and nobody here knows better any more.
                AckBy.Remove(reportId);
            }

            ackByBefore = AckBy.TryGetValue(reportId, out var known) ? known : null;
            AckBy[reportId] = ackByBefore is null ? ackBy : Instant.Min(known, ackBy);
            Asked.Add(reportId);
            askedLast = reportId;
        }

        public void BeReady(Instant now, CommittedLog log)
        {
            // What it forgot as a follower it is asked again, by whoever still waits.
            Asked.RemoveWhere(reportId => MayHaveForgotten(reportId, now, log));
            ReadySince = now;
        }

        public void Note(DiagnosticEvent diagnostic)
        {
            switch (diagnostic)
            {
                case DiagnosticEvent.RoleChanged role:
                    (Leads, ReadySince) = (role.Role == RaftRole.Leader ? role.Term : null, null);
                    break;
                case DiagnosticEvent.FrameDropped:
                    // Of a peer that is not let in, or of another lineage: nobody has asked.
                    Asked.Remove(askedLast);
                    if (ackByBefore is { } before)
                    {
                        AckBy[askedLast] = before;
                    }
                    else
                    {
                        AckBy.Remove(askedLast);
                    }

                    break;
                case DiagnosticEvent.AnswerSent answer:
                    Asked.Remove(answer.Report);
                    break;
                default:
                    break;
            }
        }

        /// <summary>What the log has is held for a minute; by a master that owes the answer, until it has answered.</summary>
        private bool MayHaveForgotten(ReportId reportId, Instant now, CommittedLog log) =>
            now - heardAt[reportId] > HeldFor && log.Find(reportId) is not null;
    }
}
