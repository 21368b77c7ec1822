namespace ClusterRas.Protocol;

/// <summary>What leaves the outbox, and how long it is known yet.</summary>
internal sealed partial class ReporterMachine
{
    /// <summary>How it ended is in the log, or nobody wants to know: only now may the disk forget it (L5).</summary>
    private void Retire(ReportCase known)
    {
        if (open.Remove(known.Order))
        {
            step.DropFromOutbox(known.Report.Id);
            Remember(known);
        }
    }

    /// <summary>What was let go is known for a while: the kernel may show a copy yet (D3).</summary>
    private void Remember(ReportCase known)
    {
        done.Enqueue(known);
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

    /// <summary>The outbox has a limit: the oldest local event goes first, then what has ended and is to be told so, a word that waits last (S12).</summary>
    /// <returns>False: the new report is a local event, and only failures that still wait could make room.</returns>
    private bool TryMakeRoom(Report report)
    {
        // More than one, where something was let go anew that was off the disk already.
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
