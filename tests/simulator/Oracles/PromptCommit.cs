using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L1: while its assumptions hold, a word is committed within 3.5 s, and answered then or by AckBy.</summary>
internal sealed class PromptCommit : IOracle
{
    private static readonly TimeSpan CommitWithin = TimeSpan.FromSeconds(3.5);
    private static readonly TimeSpan SucceedsWithin = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan ElectionTakes = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(300);
    private readonly PriorityQueue<(ReportId Report, bool Answer), TimeSpan> due = new();
    private readonly HashSet<ReportId> seen = [];
    private readonly HashSet<ReportId> answered = [];
    private readonly HashSet<ReportId> nobodys = [];
    private readonly Dictionary<(NodeId Node, int Source), int> openings = [];

    public string Name => "L1";

    // Time passes also while nothing happens.
    public Topic Sees => Topic.Step | Topic.Woke | Topic.Commit | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Took { Input: Input.Raised raised } when seen.Add(raised.Report.Id):
                Expect(sighting.At, raised.Report, ((Sighting.Took)sighting).Now);
                break;
            case Sighting.Decided { Effect: Effect.Release release }:
                answered.Add(release.Report);
                break;
            case Sighting.Decided
            {
                Effect: Effect.Note { Diagnostic: DiagnosticEvent.ReleaseDone { Verdict: Verdict.UnknownVictim } done },
            } when chronicle.WasNobodys(done.Report):
                // A node that left the map (F5): nothing is committed of it, nor let go where the device was opened anew meanwhile.
                answered.Add(done.Report);
                if (!chronicle.Topologies.KnowsVictim(sighting.Node, chronicle.Reports[done.Report].Report.Event))
                {
                    nobodys.Add(done.Report);
                }

                break;
            case Sighting.Took { Input: Input.DeviceReopened { Device: var device } }:
                openings[(sighting.Node, device.Source)] = device.Epoch;
                break;
            case Sighting.Decided { Effect: Effect.Committed }:
                // Its answer came, and the device had shown another event under its number by then (D2).
                foreach (var entry in chronicle.Log.Fresh)
                {
                    if (entry.Payload is EntryPayload.Released { Outcome: ReleaseOutcome.Overtaken } overtaken)
                    {
                        answered.Add(overtaken.Report);
                    }
                }

                break;
            default:
                break;
        }

        while (due.TryPeek(out var next, out var deadline) && deadline < sighting.At)
        {
            due.Dequeue();
            if (Late(next.Report, next.Answer, deadline, chronicle) is { } reason)
            {
                return reason;
            }
        }

        return null;
    }

    private void Expect(TimeSpan at, Report report, Instant now)
    {
        due.Enqueue((report.Id, false), at + CommitWithin);
        if (report.WindowEnds is { } ends && at + (ends - now) - AckMargin.Of(report.Event.Waiter) is var ackBy)
        {
            if (report.Event.Waiter != Waiter.Nobody && ackBy >= at + CommitWithin)
            {
                due.Enqueue((report.Id, true), ackBy + Grace);
            }
        }
    }

    // Handlers had until AckBy, and who has been master until just then has no successor yet.
    private static bool MayBeWithoutMaster(TimeSpan ackBy, Chronicle chronicle) =>
        chronicle.Shape.Topology.ControlGroup.Any(voter =>
            !Calm.HoldsAround(voter, chronicle, ackBy - ElectionTakes, ackBy)
        );

    private string? Late(ReportId id, bool answer, TimeSpan deadline, Chronicle chronicle)
    {
        // An incident that is full stores no more words, but answers them.
        var kept = answer
            ? answered.Contains(id)
            : chronicle.Log.Find(id) is not null || (id.Kind.IsFatal() && answered.Contains(id));
        // Or a full outbox has given it up: so it ends (S12).
        if (kept || nobodys.Contains(id) || chronicle.WasShed(id))
        {
            return null;
        }

        var report = chronicle.Reports[id];
        if (
            answer
            && (IsGivenUp(report) || WaitedTooLong(id, deadline, chronicle) || MayBeWithoutMaster(deadline, chronicle))
        )
        {
            return null;
        }

        if (!Calm.Holds(chronicle.Faults, chronicle.Shape, report.Node, report.At, deadline, chronicle))
        {
            return null;
        }

        return answer
            ? $"{id} was raised at {report.At.TotalSeconds} s and not answered by AckBy"
            : $"{id} was raised at {report.At.TotalSeconds} s and not committed within {CommitWithin.TotalSeconds} s";
    }

    // The driver that showed it is no more: nobody can be let go, and whoever still waits is shown again, or heard as another word (D1).
    private bool IsGivenUp(CaughtReport report) =>
        report.Device is { } device
        && openings.TryGetValue((report.Node, device.Source), out var epoch)
        && epoch != device.Epoch;

    // A required handler was waited for, as it should be, and the master fell just before AckBy: no successor can be there in time.
    private static bool WaitedTooLong(ReportId id, TimeSpan deadline, Chronicle chronicle) =>
        chronicle.Log.Find(id) is { } place
        && chronicle.Log.Find(place.Incident) is { } incident
        && incident.Answered is null
        && incident.CalledBy(chronicle.Log.Last).Any(handler => handler.Required)
        && (
            chronicle
                .Failovers.Open.Concat(chronicle.Failovers.Ended)
                .Any(one => one.LastBeat > deadline - SucceedsWithin)
            || chronicle.Master is { } master
                && Calm.IsDisturbed(chronicle.Faults, master, deadline - SucceedsWithin, deadline)
        );
}
