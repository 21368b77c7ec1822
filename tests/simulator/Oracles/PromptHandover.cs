using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4, where the master chooses: it hands over when an operator wishes it, and whom it hands over to leads at once, if nothing is wrong with
/// either of them.</summary>
/// <remarks>Else the cluster is no better off than with a master that vanished, and an operator's wish is granted by nobody.</remarks>
internal sealed class PromptHandover(ProtocolOptions options) : IOracle
{
    // A handover may meet for so long what is left of an earlier fault.
    private static readonly TimeSpan WellFor = TimeSpan.FromSeconds(5);

    // To be asked to take over is less than to do so.
    private static readonly TimeSpan ReachedFor = TimeSpan.FromSeconds(2);

    // The slowest round trip with its fsync, and the time between two looks of the master.
    private static readonly TimeSpan CatchesUpWithin = TimeSpan.FromMilliseconds(100);

    // So long the master itself waits for it.
    private readonly TimeSpan within = options.ElectionTimeoutMin;
    private (NodeId From, NodeId To, Term Term, TimeSpan At)? asked;
    private readonly PlannedStops stops = new();
    private (NodeId From, NodeId? To, TimeSpan At, TimeSpan Within)? requested;

    // A master that is to stop looks with its heartbeats whether somebody can take over.
    private readonly TimeSpan leavesWithin = (options.HeartbeatEvery * 3) + options.ElectionTimeoutMin;

    // When the master has last appended or committed a word of a death, and since when it has done so without a gap in which a voter could catch up.
    private (TimeSpan Since, TimeSpan Last) deathsCome;

    public string Name => "L4";

    public Topic Sees => Topic.FrameDecided | Topic.Persist | Topic.Commit | Topic.LeadSent;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Decided { Effect: Effect.Committed })
        {
            stops.Take(chronicle);
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Committed } when chronicle.IsMaster(sighting.Node):
                foreach (var entry in chronicle.Log.Fresh)
                {
                    if (entry.Payload is EntryPayload.HandoverAsked proposal && entry.Term == chronicle.MasterTerm)
                    {
                        requested = (sighting.Node, proposal.To, sighting.At, within * 1.5);
                    }
                    else if (entry.Payload is EntryPayload.StopPlanned stop && stop.Node == sighting.Node)
                    {
                        // It may have begun another life since, or be back before anybody has read of the plan.
                        requested = stops.IsStopping(stop.Node, chronicle)
                            ? (sighting.Node, null, sighting.At, leavesWithin)
                            : null;
                    }
                    else if (IsOfADeath(entry))
                    {
                        NoteDeath(sighting.At);
                    }
                }

                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }
                when chronicle.IsMaster(sighting.Node) && persist.Write.Append.Any(IsOfADeath):
                NoteDeath(sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when send.ReportedBy(sighting.Node).Message is Message.TimeoutNow:
                requested = null;
                return null;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries } }
                when requested is { } proposal && sighting.At - proposal.At > proposal.Within:
                requested = null;
                return
                    chronicle.IsMaster(proposal.From)
                    && HasHeir(proposal.From, proposal.To, proposal.At, sighting.At, chronicle)
                    ? $"{proposal.From} was wished to hand over at {proposal.At.TotalSeconds} s, and has asked nobody to take over"
                    : null;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.TimeoutNow now } send }
                when now.Term == chronicle.MasterTerm && now.Term != asked?.Term:
                asked = (sighting.Node, send.Link.Peer, now.Term, sighting.At);
                return null;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries } }
                when asked is { } handover
                    && (chronicle.MasterTerm != handover.Term || sighting.At - handover.At > within):
                asked = null;
                return
                    (chronicle.MasterTerm == handover.Term || chronicle.Master != handover.To)
                    && IsWell(handover.From, handover.At - WellFor, sighting.At, chronicle)
                    && IsWell(handover.To, handover.At - WellFor, sighting.At, chronicle)
                    ? $"{handover.From} hands over to {handover.To} in term {handover.Term}, and {chronicle.Master} leads in term {chronicle.MasterTerm}"
                    : null;
            default:
                return null;
        }
    }

    private void NoteDeath(TimeSpan at)
    {
        deathsCome = (at - deathsCome.Last < CatchesUpWithin ? deathsCome.Since : at, at);

        // Those are never held back for a handover, which is refused if they leave it no time (ADR 48).
        if (deathsCome.Since < requested?.At + CatchesUpWithin && at > requested?.At + within - CatchesUpWithin)
        {
            requested = null;
        }
    }

    private static bool IsOfADeath(Entry entry) =>
        entry.Payload switch
        {
            EntryPayload.Opened opened => opened.Kind.IsFatal(),
            EntryPayload.Reported reported => reported.Report.Kind.IsFatal(),
            _ => false,
        };

    /// <summary>Nothing was wrong in that time with the master and with that voter; null: with some voter.</summary>
    public static bool HasHeir(NodeId master, NodeId? to, TimeSpan from, TimeSpan until, Chronicle chronicle) =>
        chronicle
            .Groups.Of(master)
            .Any(voter =>
                voter.Node != master
                && (to is null || voter.Node == to)
                && !chronicle.Log.Incidents.Any(incident =>
                    incident.IsOpenAndFatal && incident.Opened.Victim == voter.Node
                )
                && IsWell(voter.Node, from - ReachedFor, until, chronicle)
            ) && IsWell(master, from - ReachedFor, until, chronicle);

    private static bool IsWell(NodeId node, TimeSpan from, TimeSpan to, Chronicle chronicle) =>
        !chronicle.Faults.OfType<Fault.Cut>().Any(cut => cut.At + cut.For > from)
        && Calm.HoldsAround(node, chronicle, from, to);
}
