using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L5, its other half: how an answer, a claim or a life ended by the log is how it did end.</summary>
internal sealed class TrueEndings(ProtocolOptions options) : IOracle
{
    // Frames that the network held may be heard long after who sent them; without such faults this is long.
    private readonly TimeSpan heardWithin = options.SilentAfter + TimeSpan.FromSeconds(1.5);
    private static readonly TimeSpan HeldWithin = TimeSpan.FromSeconds(12);

    // Beyond the shortest window.
    private static readonly TimeSpan ContradictedAfter = TimeSpan.FromSeconds(9.9);

    private readonly HashSet<ReportId> acked = [];
    private readonly Dictionary<NodeId, List<Life>> boots = [];
    private readonly Dictionary<NodeId, int> joined = [];
    private readonly Dictionary<NodeId, Life> runs = [];
    private readonly Dictionary<(NodeId Node, Life Life), TimeSpan> ranUntil = [];
    private readonly Dictionary<(LogIndex Index, Term Term), TimeSpan> appendedAt = [];
    private readonly Dictionary<(LogIndex Index, Term Term), string> untrue = [];
    private readonly Dictionary<ReportId, (LogIndex Index, IncidentId Incident, ReleaseOutcome Outcome)> ends = [];

    public string Name => "L5";

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Booted booted:
                if (!boots.TryGetValue(booted.Node, out var known))
                {
                    boots.Add(booted.Node, known = []);
                }

                known.Add(booted.Life);
                return null;
            case Sighting.Started started:
                runs[started.Node] = started.Identity.Life;
                return null;
            case Sighting.Stopped when runs.Remove(sighting.Node, out var life):
                ranUntil[(sighting.Node, life)] = sighting.At;
                return null;
            case Sighting.Took { Input: Input.Released { Outcome: ReleaseOutcome.Acked } released }:
                acked.Add(released.Report);
                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                foreach (var entry in persist.Write.Append)
                {
                    // By the master. Who is sent the entry may write it much later, when the victim has long ended.
                    appendedAt.TryAdd((entry.Index, entry.Term), sighting.At);
                    NoteOutlived(entry, appendedAt[(entry.Index, entry.Term)], chronicle);
                }

                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                return AllCommitted(chronicle);
            default:
                return null;
        }
    }

    private string? AllCommitted(Chronicle chronicle) =>
        chronicle.Log.Fresh.Select(entry => Committed(entry, chronicle)).FirstOrDefault(reason => reason is not null);

    private string? Committed(Entry entry, Chronicle chronicle)
    {
        switch (entry.Payload)
        {
            case EntryPayload.Released released:
                return EndedBefore(entry.Index, released, chronicle)
                    ?? (
                        released.Outcome != ReleaseOutcome.Acked || acked.Contains(released.Report)
                            ? null
                            : $"{released.Report} has let its waiter go by entry {entry.Index}, and it has not"
                    );
            case EntryPayload.Closed closed:
                return ContradictedTooEarly(entry, closed, chronicle)
                    ?? untrue.GetValueOrDefault((entry.Index, entry.Term));
            case EntryPayload.Joined now when boots.TryGetValue(now.Node, out var lives):
                var place = lives.IndexOf(now.Life);
                var before = joined.GetValueOrDefault(now.Node, -1);
                joined[now.Node] = Math.Max(before, place);
                return place >= before
                    ? null
                    : $"{now.Node} is back in the life {now.Life} by entry {entry.Index}, after {lives[before]}";
            default:
                return null;
        }
    }

    // A witness that started anew can only say that nobody can be let go any more; the log knows better. Not where it has forgotten that.
    private string? EndedBefore(LogIndex index, EntryPayload.Released released, Chronicle chronicle)
    {
        var isKnown = ends.TryGetValue(released.Report, out var first);
        ends[released.Report] = (index, released.Incident, released.Outcome);
        return
            isKnown
            && released.Outcome is ReleaseOutcome.Overtaken or ReleaseOutcome.Late
            && !chronicle.Log.IsForgotten(released.Report)
            // A full incident answers words that it does not store, and they are told anew like its own.
            && (first.Incident == released.Incident || !chronicle.Log.IsForgotten(first.Incident))
            && !chronicle.WasShed(released.Report)
            ? $"{released.Report} ended as {first.Outcome} by entry {first.Index}, and again as {released.Outcome} by entry {index}"
            : null;
    }

    // Counted from the youngest word of the claim's last kind, which need not be the one that opened it: a panic may be
    // told long after a reboot that did not come, or after a forged word, and a node's older word of a panic may be heard
    // after its later word of a reboot. When it is committed, for only then are all words before it known.
    private string? ContradictedTooEarly(Entry entry, EntryPayload.Closed closed, Chronicle chronicle)
    {
        if (closed.Reason != CloseReason.Contradicted || !appendedAt.TryGetValue((entry.Index, entry.Term), out var at))
        {
            return null;
        }

        var (kind, saidAt) = chronicle
            .Log.From(closed.Incident.Index)
            .TakeWhile(before => before.Index != entry.Index)
            .Select(before =>
                before.Payload switch
                {
                    EntryPayload.Opened opened when before.Index == closed.Incident.Index => opened.Words,
                    EntryPayload.Reported reported when reported.Incident == closed.Incident => reported.Words,
                    _ => null,
                }
            )
            .OfType<Words>()
            .Where(words => chronicle.Words.ContainsKey(words.Id))
            .Select(words => (words.Kind, chronicle.Words[words.Id].SaidAt))
            .DefaultIfEmpty((EventKind.None, TimeSpan.MinValue))
            .Max();
        return kind != EventKind.None && at - saidAt < ContradictedAfter
            ? $"incident {closed.Incident} is called contradicted by entry {entry.Index}, {(at - saidAt).TotalSeconds} s after a word of {kind}"
            : null;
    }

    // When it is appended: until it is committed the victim may well end.
    private void NoteOutlived(Entry entry, TimeSpan at, Chronicle chronicle)
    {
        if (
            entry.Payload is EntryPayload.Closed { Reason: CloseReason.Contradicted or CloseReason.HeardAgain } closed
            && !untrue.ContainsKey((entry.Index, entry.Term))
            && chronicle.Log.Find(closed.Incident) is { Opened: var opened }
        )
        {
            if (
                ranUntil.TryGetValue((opened.Victim, opened.Life), out var ended)
                && runs.GetValueOrDefault(opened.Victim) != opened.Life
                && at - ended > heardWithin
                && !MayBeHeld(chronicle.Faults, at)
            )
            {
                untrue.Add(
                    (entry.Index, entry.Term),
                    $"{opened.Victim} has outlived incident {closed.Incident} by entry {entry.Index}, and its life {opened.Life} had ended {(at - ended).TotalSeconds} s before"
                );
            }
        }
    }

    private static bool MayBeHeld(IReadOnlyList<Fault> faults, TimeSpan at) =>
        faults.Any(fault =>
            fault is Fault.Cut { Holds: true } or Fault.Noise or Fault.Pause
                && fault.At + fault.Unrest.For > at - HeldWithin
            || fault is Fault.Cut { Holds: true } cut && cut.At + cut.For > at - HeldWithin
        );
}
