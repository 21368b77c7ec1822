using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S2, H3: a master that has stood still for an election timeout starts no handler before a majority has answered a beat that left since.</summary>
/// <remarks>Another may have led meanwhile, fenced the machine and seen it come back.</remarks>
internal sealed class StartsAfterAPause(ProtocolOptions options) : IOracle
{
    private readonly ProcessTable<Master> masters = new(static _ => new Master());

    public string Name => "S2";

    public Topic Sees =>
        Topic.ReplyTaken | Topic.FrameTaken | Topic.AppendDecided | Topic.FrameDecided | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (masters.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged changed } }:
                (here.Leads, here.Doubt) = (changed.Role == RaftRole.Leader ? changed.Term : null, null);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.Paused paused } }
                when paused.For >= options.ElectionTimeoutMin:
                here.Doubt = (here.LastProbe, NodeSet.One(sighting.Node));
                return null;
            case Sighting.Took { Input: Input.Arrived arrived }
                when here.Doubt is var (probe, answered)
                    && arrived.HeardBy(sighting.Node) is (Message.AppendEntriesReply reply, var from)
                    && reply.Probe > probe:
                here.Doubt = IsEnough(answered.With(from), sighting.Node, chronicle)
                    ? null
                    : (probe, answered.With(from));
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when send.ReportedBy(sighting.Node).Message is Message.AppendEntries beat:
                here.LastProbe = Math.Max(here.LastProbe, beat.Probe);
                return null;
            case Sighting.Decided decided
                when here.Doubt is var (_, few)
                    && decided.Effect.CallBy(sighting.Node) is { Incident.Index.Value: > 0 } call
                    && call.Term == here.Leads:
                return IsStartOfNow(decided) && !IsEnough(few, sighting.Node, chronicle)
                    ? $"{sighting.Node} has stood still and starts {call.Handler} for incident {call.Incident}, and only {few} have said since that it leads"
                    : null;
            default:
                return null;
        }
    }

    // Links may say again by another road what was decided before; and a call without time only asks for an answer.
    private static bool IsStartOfNow(Sighting.Decided decided) =>
        decided.Effect is not Effect.Send send
        || (
            send.ReportedBy(decided.Node).Message is Message.HandlerStart { Call.Deadline.Ticks: > 0 } start
            && start.DecidedAt == decided.Now
        );

    // Half will do, with a seat or without: the group may change in this very step.
    private static bool IsEnough(NodeSet answered, NodeId master, Chronicle chronicle) =>
        answered.Count * 2 >= chronicle.Groups.Of(master).Count;

    private sealed class Master
    {
        public Term? Leads { get; set; }

        public ulong LastProbe { get; set; }

        /// <summary>The last beat before its pause, and who has answered a later one; null: it has no cause to doubt.</summary>
        public (ulong Probe, NodeSet Answered)? Doubt { get; set; }
    }
}
