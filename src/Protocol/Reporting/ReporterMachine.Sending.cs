using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>To whom a word is said, and when next.</summary>
internal sealed partial class ReporterMachine
{
    /// <summary>What has been due for longest goes first, so that each word has its turn.</summary>
    private void SendInTurn(List<ReportCase> due)
    {
        foreach (var known in due.OrderBy(static known => known.SendAt))
        {
            if (outlet.Now >= pace.DueAt(outlet.Now, known))
            {
                pace.NoteSaid(outlet.Now, known);

                // Copies save a word the time of an election. Those of a backlog that nobody waits for would keep the voters from it.
                Send(known, pace.CanWait(outlet.Now, known) ? Spread.One : Spread.All);
            }
        }
    }

    /// <summary>A word is due now; one that waits for its turn keeps its place.</summary>
    private void Hasten(ReportCase known) => known.SendAt = Instant.Min(known.SendAt, outlet.Now);

    /// <param name="spread">Of a word without an answer. All: to every control node by every road; one: to the master by the best.</param>
    private void Send(ReportCase known, Spread spread = Spread.All)
    {
        if (ReleasingOf(known) is { } releasing)
        {
            if (IsRecorded(releasing))
            {
                Retire(known);
            }
            else
            {
                known.SendAt = outlet.Now + ReleasingEvery;
                TellReleasing(releasing);
            }

            return;
        }

        if (known.Answer is not null)
        {
            // The runner has the release; it will say what became of it.
            known.SendAt = Instant.Never;
            return;
        }

        known.SendAt = outlet.Now + (known.WindowIsOver ? options.DeliverEvery : options.ResendEvery);
        if (spread == Spread.All)
        {
            foreach (var target in Targets())
            {
                SendTo(target, known.Report, spread);
            }
        }
        else if (Master() is { } master)
        {
            SendTo(master, known.Report, spread);
        }
    }

    private void SendTo(NodeId target, Report report, Spread spread)
    {
        if (target == self)
        {
            ToOwnMaster(report);
        }
        else
        {
            outlet.Send(target, new Message.Reporting(report), spread);
        }
    }
}
