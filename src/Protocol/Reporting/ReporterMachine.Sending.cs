using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Decides which nodes a report is sent to, and when it is resent.</summary>
internal sealed partial class ReporterMachine
{
    /// <summary>Longer than a commit usually takes, and shorter than any election.</summary>
    private static readonly TimeSpan VoterCopiesAfter = TimeSpan.FromMilliseconds(30);

    /// <summary>The other voters need a report only if the master fails, so they get it when the answer is late or the master is its victim.</summary>
    /// <remarks>
    /// A report that nobody waits for also goes to all at once, because its sender may be the failing node and not live to resend it.
    /// </remarks>
    private void SendFirst(ReportCase raised)
    {
        var report = raised.Report.Event;
        if (
            Route.Master is not { } master
            || !raised.Report.IsWaitedFor
            || (!report.Kind.IsOnlyNoted() && Route.VictimOf(report) == master)
        )
        {
            Send(raised);
            return;
        }

        raised.SendAt = RepeatAt(raised);
        raised.CopyAt = ReachesEveryServer(raised) ? Instant.Never : step.Now + VoterCopiesAfter;
        SendTo(master, raised.Report, Spread.All);
    }

    /// <summary>An agent's kernel repeats its report to every server while it waits. Copies for the voters would only add load when many
    /// agents fail at once.</summary>
    private static bool ReachesEveryServer(ReportCase known) =>
        known
            is {
                WindowIsOver: false,
                Report: { IsWaitedFor: true, Event: { VictimNode.IsAgent: true, Id.Origin: ReportOrigin.KernelModule } }
            };

    /// <summary>
    /// When to resend a report. If this node is the master, an agent's report cannot get lost on the way, so it is not resent before
    /// its ack is due. That saves work while many reports wait for handlers.
    /// </summary>
    private Instant RepeatAt(ReportCase known)
    {
        var usual = step.Now + (known.WindowIsOver ? options.DeliverEvery : options.ResendEvery);
        return Route.Master == self && ReachesEveryServer(known) ? Instant.Max(usual, known.Report.AckBy) : usual;
    }

    private void CopyToVoters(ReportCase known)
    {
        known.CopyAt = Instant.Never;
        foreach (var voter in Route.Targets().Where(target => target != Route.Master))
        {
            SendTo(voter, known.Report, Spread.All);
        }
    }

    /// <summary>Resends a backlog at the rate that <see cref="RepeatPace"/> allows, the longest overdue first, so that none
    /// starves.</summary>
    private void SendInTurn(List<ReportCase> due)
    {
        foreach (var known in due.OrderBy(static known => known.SendAt))
        {
            if (step.Now >= pace.DueAt(step.Now, known))
            {
                pace.NoteSent(step.Now, known);

                // If the voters have copies, a new master can act right after its election. But copies of a backlog that nobody waits
                // for would only keep the voters too busy to hold that election.
                Send(known, pace.CanWait(step.Now, known) ? Spread.One : Spread.All);
            }
        }
    }

    /// <summary>Makes a report due now. An overdue one keeps its earlier time, and so its place in <see cref="SendInTurn"/>.</summary>
    private void Hasten(ReportCase known)
    {
        known.SendAt = Instant.Min(known.SendAt, step.Now);
        deadlines.Note(known);
    }

    /// <summary>Sends the report or, once its ack has been attempted, the outcome of that attempt.</summary>
    /// <param name="spread">For an unanswered report. All: to every voter on every rail. One: to the master on the best rail.</param>
    private void Send(ReportCase known, Spread spread = Spread.All)
    {
        if (ReleasingOf(known) is { } releasing)
        {
            if (Route.IsRecorded(releasing))
            {
                Retire(known);
            }
            else
            {
                known.SendAt = step.Now + ReleasingEvery;
                Route.TellReleasing(releasing);
            }

            return;
        }

        if (known.Answer is not null)
        {
            // The I/O layer is carrying out the release. There is nothing to send until OnReleased brings the outcome.
            known.SendAt = Instant.Never;
            return;
        }

        known.SendAt = RepeatAt(known);
        if (spread == Spread.All && !(ReachesEveryServer(known) && Route.Master is not null))
        {
            known.CopyAt = Instant.Never;
            foreach (var target in Route.Targets())
            {
                SendTo(target, known.Report, spread);
            }
        }
        else if (Route.Master is { } master)
        {
            SendTo(master, known.Report, spread);
        }
    }

    private void SendTo(NodeId target, Report report, Spread spread)
    {
        if (target == self)
        {
            Route.ToOwnMaster(report);
        }
        else
        {
            step.Send(target, new Message.Reporting(report), spread);
        }
    }
}
