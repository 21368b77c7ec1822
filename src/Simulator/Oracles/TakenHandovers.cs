using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4 for people: a master appends no wish for a handover to who has no seat, and none while another has its time.</summary>
/// <remarks>Else the record says that it was asked and tried, and the operator waits for a refusal that was known at once.</remarks>
internal sealed class TakenHandovers(ProtocolOptions options) : IOracle
{
    private readonly ProcessTable<Desk> desks = new(static _ => new Desk());

    public string Name => "L4";

    public Topic Sees => Topic.Persist | Topic.Commit | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (desks.See(sighting) is not { } desk || sighting is not Sighting.Decided decided)
        {
            return null;
        }

        switch (decided.Effect)
        {
            case Effect.Note { Fact: Fact.RoleChanged changed }:
                (desk.Leads, desk.Last) = (changed.Role == RaftRole.Leader ? changed.Term : null, null);
                return null;
            case Effect.Committed committed when desk.Last is var (wish, _) && committed.Entries.Contains(wish):
                desk.Last = (wish, decided.Now + options.ElectionTimeoutMin);
                return null;
            case Effect.Persist persist:
                foreach (var entry in persist.Write.Append)
                {
                    if (entry.Term == desk.Leads && entry.Payload is EntryPayload.HandoverAsked asked)
                    {
                        if (WhyNot(asked.To, decided, desk, chronicle) is { } reason)
                        {
                            return $"{sighting.Node} appends a handover {reason}";
                        }

                        desk.Last = (entry, Instant.Never);
                    }
                }

                return null;
            default:
                return null;
        }
    }

    private static string? WhyNot(NodeId? to, Sighting.Decided master, Desk desk, Chronicle chronicle) =>
        desk.Last is var (before, until) && master.Now < until ? $"while that of entry {before.Index} is going on"
        : to is { } heir && !GroupHistory.SetOf(chronicle.Groups.Of(master.Node)).Contains(heir)
            ? $"to {heir}, which has no seat"
        : null;

    private sealed class Desk
    {
        /// <summary>Null: it does not lead.</summary>
        public Term? Leads { get; set; }

        /// <summary>The last that it has appended in this term, and until when that has its time at least.</summary>
        public (Entry Wish, Instant Until)? Last { get; set; }
    }
}
