using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>The words that each process keeps, by what it has asked its disk to write.</summary>
internal sealed class Backlogs : IRegister
{
    /// <summary>So many words of one haste are said by their rhythm; of more, so many in that time (protocol.md 4).</summary>
    public const int WordsMax = 64;

    private readonly ProcessTable<Backlog> backlogs = new(static started =>
    {
        var backlog = new Backlog();
        backlog.Take(started.State.Outbox, []);
        return backlog;
    });

    /// <summary>Null: it does not run.</summary>
    public Backlog? Of(NodeId node) => backlogs.Of(node);

    public Topic Sees => Topic.Persist;

    public void See(Sighting sighting)
    {
        if (backlogs.See(sighting) is { } backlog && sighting is Sighting.Decided { Effect: Effect.Persist persist })
        {
            backlog.Take(persist.Write.OutboxPut, persist.Write.OutboxDrop);
        }
    }

    public sealed class Backlog
    {
        private readonly HashSet<ReportId> all = [];

        public int Count => all.Count;

        /// <summary>Those that nobody has ever waited for, and that are no last words.</summary>
        public HashSet<ReportId> WithoutWindow { get; } = [];

        public void Take(EquatableArray<StoredReport> put, EquatableArray<ReportId> dropped)
        {
            foreach (var (report, _) in put)
            {
                all.Add(report.Id);
                if (report.WindowEnds is null && report.Words.Kind.IsOnlyNoted())
                {
                    WithoutWindow.Add(report.Id);
                }
            }

            foreach (var id in dropped)
            {
                all.Remove(id);
                WithoutWindow.Remove(id);
            }
        }
    }
}
