using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4: a master whose beats all come later than it takes to miss one is replaced, where the others are a majority and nothing else is wrong.</summary>
/// <remarks>Else every ack takes as long as its queue is, and the cluster calls itself well.</remarks>
internal sealed class TimelyMaster(ProtocolOptions options) : IOracle
{
    private static readonly TimeSpan WellBefore = TimeSpan.FromSeconds(1);

    // The last beat in time is on its way, then it is missed, and one election may be in vain.
    private readonly TimeSpan within = options.ElectionTimeoutMin + (options.ElectionTimeoutMax * 3);
    private readonly FirstContacts contacts = new();
    private (Fault.Noise Queue, Term Term, TimeSpan Due)? slow;

    public string Name => "L4";

    public Topic Sees => Topic.LeadSent | FirstContacts.Sees;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        contacts.Take(sighting, chronicle);
        if (sighting is Sighting.FaultBegan { Fault: Fault.Noise { QueueOf: { } node } queue })
        {
            var tooLateFrom = queue.At + (queue.For * (options.ElectionTimeoutMin / queue.DelayMax));
            slow = chronicle.IsMaster(node) ? (queue, chronicle.MasterTerm, tooLateFrom + within) : null;
        }

        if (
            slow is not { } known
            || sighting.At <= known.Due
            || sighting is not Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries } }
        )
        {
            return null;
        }

        if (sighting.At <= known.Due + UnseenFor(known.Queue, chronicle))
        {
            return null;
        }

        slow = null;
        return chronicle.MasterTerm == known.Term && CouldBeReplaced(known.Queue, sighting.At, chronicle)
            ? $"{known.Queue.QueueOf} leads on in term {known.Term}, and none of its beats has come in time for {within.TotalSeconds} s"
            : null;
    }

    // On a road that is younger than the queue, beats are seen to be late so much later.
    private TimeSpan UnseenFor(Fault.Noise queue, Chronicle chronicle) =>
        chronicle
            .Log.Voters.Select(voter => contacts.FilledFor(queue, voter.Node, queue.QueueOf!.Value, chronicle))
            .DefaultIfEmpty()
            .Max();

    private bool CouldBeReplaced(Fault.Noise queue, TimeSpan now, Chronicle chronicle)
    {
        var since = now - within - WellBefore;
        var voters = chronicle.Log.Voters;
        var others = chronicle.Faults.Where(fault => fault != queue).ToArray();
        return queue.At + queue.For >= now
            && chronicle.Groups.Between(since, now, chronicle.Log).Distinct().Count() <= 1
            && !others.Any(fault => fault is Fault.Cut cut && cut.At + cut.For > since)
            && !others.Any(fault => fault is Fault.Noise noise && noise.At + noise.For > since)
            && voters.Count(voter =>
                voter.Node != queue.QueueOf
                && chronicle.Running(voter.Node) is not null
                && chronicle.Disk(voter.Node)?.Disk == voter.Disk
                && !Calm.IsDisturbed(others, voter.Node, since, now)
            )
                > voters.Count / 2;
    }
}
