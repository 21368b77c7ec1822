using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>To whom a word is said, and when next.</summary>
internal sealed partial class ReporterMachine
{
    /// <summary>Longer than a commit usually takes, and shorter than any election.</summary>
    private static readonly TimeSpan VoterCopiesAfter = TimeSpan.FromMilliseconds(30);

    /// <summary>The other voters need a report only if the master fails, so they get it when the answer is late or the master is its victim.</summary>
    /// <remarks>A node that reports its own failure without waiting may not live to send it again.</remarks>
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

    /// <summary>An agent's kernel repeats its report to every server while it waits, so copies would only slow down a storm.</summary>
    private static bool ReachesEveryServer(ReportCase known) =>
        known
            is {
                WindowIsOver: false,
                Report: { IsWaitedFor: true, Event: { VictimNode.IsAgent: true, Id.Origin: ReportOrigin.KernelModule } }
            };

    /// <summary>Nothing gets lost between this node and its own master, so a storm that waits for handlers there is not repeated.</summary>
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

    /// <summary>What has been due for longest goes first, so that each word has its turn.</summary>
    private void SendInTurn(List<ReportCase> due)
    {
        foreach (var known in due.OrderBy(static known => known.SendAt))
        {
            if (step.Now >= pace.DueAt(step.Now, known))
            {
                pace.NoteSent(step.Now, known);

                // Copies save a word the time of an election. Those of a backlog that nobody waits for would keep the voters from it.
                Send(known, pace.CanWait(step.Now, known) ? Spread.One : Spread.All);
            }
        }
    }

    /// <summary>A word is due now; one that waits for its turn keeps its place.</summary>
    private void Hasten(ReportCase known)
    {
        known.SendAt = Instant.Min(known.SendAt, step.Now);
        deadlines.Note(known);
    }

    /// <param name="spread">Of a word without an answer. All: to every control node by every road; one: to the master by the best.</param>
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
            // The runner has the release; it will say what became of it.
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
