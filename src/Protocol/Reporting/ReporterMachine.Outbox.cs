namespace ClusterRas.Protocol;

/// <summary>Removes reports from the outbox, and remembers them for a while to recognize their copies.</summary>
internal sealed partial class ReporterMachine
{
    /// <summary>Deletes a report from the disk. Its outcome must be in the log by now, or need no record (L5).</summary>
    private void Retire(ReportCase known)
    {
        if (open.Remove(known.Order))
        {
            step.DropFromOutbox(known.Report.Id);
            Remember(known);
        }
    }

    /// <summary>Keeps a finished report in memory, so that a late copy from the kernel is not taken for a new event (D3).</summary>
    private void Remember(ReportCase known)
    {
        done.Enqueue(known);

        // A late copy can make a report finish again, so it can be in the queue several times. Ends counts those entries.
        known.Ends++;
        while (done.Count > DoneMax)
        {
            var oldest = done.Dequeue();
            if (--oldest.Ends == 0 && !open.ContainsKey(oldest.Order))
            {
                Forget(oldest);
            }
        }
    }

    private void Forget(ReportCase known)
    {
        cases.Remove(known.Report.Id);
        lastRead.Forget(known);
    }

    /// <summary>
    /// Keeps the outbox bounded (S12). It first drops the oldest event that is only noted, such as a memory error, then a report that
    /// only waits for its outcome to be recorded, and only then the oldest pending failure. A power-off counts as a failure here.
    /// </summary>
    /// <returns>False if the new event is only noted, and nothing but a pending failure could make room for it.</returns>
    private bool TryMakeRoom(Report report)
    {
        // There is one more place for each agent. The outbox can be over its limit, because Finish puts a retired report back when a copy
        // of it is released again.
        while (open.Count >= options.OutboxMax + Route.AgentCount)
        {
            var spare = open.Values.FirstOrDefault(known => known.Report.Event.Kind.IsOnlyNoted())
                ?? open.Values.FirstOrDefault(known => known.Outcome is not null);
            if (spare is null && report.Event.Kind.IsOnlyNoted())
            {
                return false;
            }

            Shed(spare ?? open.Values.First());
        }

        return true;
    }

    private void Shed(ReportCase victim)
    {
        open.Remove(victim.Order);

        // If the source repeats an unanswered report, it must enter the outbox as a new one. An answered report may have been acked, so
        // its copies must still be recognized (D3).
        if (victim.Answer is null)
        {
            Forget(victim);
        }
        else
        {
            Remember(victim);
        }

        step.DropFromOutbox(victim.Report.Id);
        step.Note(new DiagnosticEvent.OutboxShed(victim.Report.Id));
    }
}
