using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S7, at the master: what is committed is answered by AckBy of the shortest window that it was told, whatever handlers do.</summary>
internal sealed class AnsweredByAckBy(RelayedCopies copies) : IOracle
{
    private static readonly TimeSpan TimersLate = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan HeldFor = TimeSpan.FromMinutes(1);
    private readonly ProcessTable<Desk> desks = new(static _ => new Desk());

    public string Name => "S7";

    public IReadOnlyList<IRegister> Reads { get; } = [copies];

    public Topic Sees => Topic.Taken | Topic.Commit | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (desks.See(sighting) is not { } desk)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                return Took(took, desk, chronicle);
            case Sighting.Decided { Effect: Effect.Note { Fact: var fact } }:
                desk.Note(fact);
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed } decided:
                desk.Committed = committed.CommitIndex;

                // Who has told what became of an answer waits for no other.
                desk.Asked.ExceptWith(
                    committed
                        .Entries.Select(entry => entry.Payload)
                        .OfType<EntryPayload.Released>()
                        .Select(one => one.Report)
                );
                if (desk.ReadySince is null && committed.Entries[^1].Term == desk.Leads)
                {
                    desk.BeReady(decided.Now, chronicle.Log);
                }

                return null;
            default:
                return null;
        }
    }

    private string? Took(Sighting.Took took, Desk desk, Chronicle chronicle)
    {
        var message = copies.NewsIn(took);
        desk.Step(took);
        var reason = desk.Leads == chronicle.MasterTerm ? Late(took, desk, chronicle) : null;
        if (message is Message.Reporting { Report: { WindowEnds: { } ends, Words.Waiter: not Waiter.Nobody } report })
        {
            desk.Ask(report.Id, ends - AckMargin.Of(report.Words.Waiter), took.Now, chronicle.Log);
        }

        return reason;
    }

    // By the last step of an earlier instant: what came while it stood still is all taken at one, and only then its timers.
    private static string? Late(Sighting.Took took, Desk desk, Chronicle chronicle)
    {
        if (desk.ReadySince is not { } ready || desk.Asked.Count == 0)
        {
            return null;
        }

        foreach (var word in desk.Asked)
        {
            var isAtOnce = NeedsNobody(word, chronicle.Log);
            var due = Instant.Max(isAtOnce ? ready : desk.AckBy[word], Instant.Max(ready, desk.RunsSince)) + TimersLate;
            if (
                due < desk.SteppedAt
                && chronicle.Log.Find(word) is { } place
                && place.Index.CompareTo(desk.CommittedThen) <= 0
                && !chronicle.Log.IsForgotten(place.Incident)
            )
            {
                return $"{took.Node} has not answered {word} {(isAtOnce ? "at once" : $"by {desk.AckBy[word]}")}, and it is committed";
            }
        }

        return null;
    }

    // H4: it has handlers, and none that is required.
    private static bool NeedsNobody(ReportId word, CommittedLog log) =>
        log.Find(word) is { } place
        && !log.IsForgotten(word)
        && log.Find(place.Incident) is { Opened.Handlers: { Count: > 0 } handlers }
        && !handlers.Any(static handler => handler.Required);

    /// <summary>What one process has been asked.</summary>
    private sealed class Desk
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

        public void Ask(ReportId word, Instant ackBy, Instant now, CommittedLog log)
        {
            heardAt.TryAdd(word, now);
            if (!Asked.Contains(word) && MayHaveForgotten(word, now, log))
            {
                // And its window too: a copy that was held on its way says more than is left, and nobody here knows better any more.
                AckBy.Remove(word);
            }

            ackByBefore = AckBy.TryGetValue(word, out var known) ? known : null;
            AckBy[word] = ackByBefore is null ? ackBy : Instant.Min(known, ackBy);
            Asked.Add(word);
            askedLast = word;
        }

        public void BeReady(Instant now, CommittedLog log)
        {
            // What it forgot as a follower it is asked again, by whoever still waits.
            Asked.RemoveWhere(word => MayHaveForgotten(word, now, log));
            ReadySince = now;
        }

        public void Note(Fact fact)
        {
            switch (fact)
            {
                case Fact.RoleChanged role:
                    (Leads, ReadySince) = (role.Role == RaftRole.Leader ? role.Term : null, null);
                    break;
                case Fact.FrameDropped:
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
                case Fact.AnswerSent answer:
                    Asked.Remove(answer.Report);
                    break;
                default:
                    break;
            }
        }

        /// <summary>What the log has is held for a minute; by a master that owes the answer, until it has answered.</summary>
        private bool MayHaveForgotten(ReportId word, Instant now, CommittedLog log) =>
            now - heardAt[word] > HeldFor && log.Find(word) is not null;
    }
}
