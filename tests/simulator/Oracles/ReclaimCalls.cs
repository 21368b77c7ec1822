using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>The kinds: for a task that waits for memory its node asks at once each handler that it has for that, no other, and none for longer than
/// the task waits. An answer that comes when the task was let go lets nobody go again (S7).</summary>
internal sealed class ReclaimCalls : IOracle
{
    private readonly ProcessTable<Node> nodes = new(static _ => new Node());

    public string Name => "H";

    public Topic Sees => Topic.NewsTaken | Topic.Commit | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (nodes.See(sighting) is not { } node)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took when node.Owed.Count > 0:
                return $"{sighting.Node} does not ask {node.Owed.First()} for the memory that a task waits for";
            case Sighting.Took took:
                node.Take(took);
                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                node.Read(committed.Entries);
                return null;
            case Sighting.Decided { Effect: Effect.Restored restored }:
                node.FreesMemory.Clear();
                node.Read(restored.Snapshot.Entries);
                return null;
            // An incident of the cluster has a number that grows; a call of a node alone has another.
            case Sighting.Decided
            {
                Effect: Effect.StartHandler { Call: { Incident.Index.Value: < 0, Report: { } report } call }
            } decided:
                node.Owed.Remove(call.Handler);
                return !node.FreesMemory.GetValueOrDefault(call.Handler, true)
                        ? $"{decided.Node} asks {call.Handler} for memory, which it does not react to"
                    : node.AckBy.TryGetValue(report.Id, out var by) && decided.Now + call.Deadline > by
                        ? $"H5: {call.Handler} is given {call.Deadline.TotalMilliseconds} ms to free memory, and the task waits for {(by - decided.Now).TotalMilliseconds}"
                    : null;
            case Sighting.Decided { Effect: Effect.Release { Incident: null, Report: var reportId } }
                when node.AckBy.ContainsKey(reportId):
                return node.LetGo.Add(reportId) || !node.TakesAnswer
                    ? null
                    : $"{sighting.Node} lets the task of {reportId} go again, as a handler has answered late";
            default:
                return null;
        }
    }

    private sealed class Node
    {
        private EquatableArray<string> present;
        private Instant? runsSince;

        /// <summary>Of the handlers whose declarations this process has been seen to read.</summary>
        public Dictionary<string, bool> FreesMemory { get; } = [];

        public Dictionary<ReportId, Instant> AckBy { get; } = [];

        /// <summary>Who is to be asked in this step.</summary>
        public HashSet<string> Owed { get; } = [];

        public HashSet<ReportId> LetGo { get; } = [];

        /// <summary>This step is for the answer of a handler.</summary>
        public bool TakesAnswer { get; private set; }

        public void Take(Sighting.Took took)
        {
            TakesAnswer = took.Input is Input.HandlerAnswered;
            runsSince ??= took.Now;
            if (took.Input is Input.HandlersPresent now)
            {
                present = now.Names;
            }
            else if (took.Input is Input.Returned { Effect: Effect.StartHandler { Call: var call } })
            {
                // It has not run, and has what is left of the time.
                if (call is { Incident.Index.Value: < 0, Report.Id: var task } && IsWaiting(task, took.Now))
                {
                    Owed.Add(call.Handler);
                }
            }
            else if (
                took.Input
                    is Input.Raised
                    {
                        Report:
                        {
                            WindowEnds: { } ends,
                            Event:
                            { Detail: EventDetail.OutOfMemory { Sync: true }, Waiter: not Waiter.Nobody } eventReport
                        } report
                    }
                // What is older the process before may have acked: it waits for another copy (D3).
                && report.RaisedAt >= runsSince
                && AckBy.TryAdd(eventReport.Id, ends - AckMargin.Of(eventReport.Waiter))
                && took.Now < AckBy[eventReport.Id]
            )
            {
                Owed.UnionWith(present.Where(FreesMemory.GetValueOrDefault));
            }
        }

        public void Read(EquatableArray<Entry> entries)
        {
            foreach (var entry in entries)
            {
                if (entry.Payload is EntryPayload.HandlerDeclared { Handler: var handler })
                {
                    FreesMemory[handler.Name] = handler.Kinds.Contains(EventKind.OutOfMemory);
                }
                else if (entry.Payload is EntryPayload.HandlerDropped dropped)
                {
                    FreesMemory[dropped.Name] = false;
                }
            }
        }

        private bool IsWaiting(ReportId task, Instant now) =>
            !LetGo.Contains(task) && AckBy.TryGetValue(task, out var by) && now < by;
    }
}
