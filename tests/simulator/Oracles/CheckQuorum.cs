using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S2: who leads and hears no majority of its voters gives up, so that nobody follows a master that can do nothing.</summary>
internal sealed class CheckQuorum(ProtocolOptions options) : IOracle
{
    // It looks each half of the least timeout whether it heard a majority within the greatest.
    private readonly TimeSpan within = options.ElectionTimeoutMax + options.ElectionTimeoutMin;
    private readonly TimeSpan stoodStill = options.BeatEvery * 1.5;
    private readonly NodeTable<Leadership> leaderships = new();

    public string Name => "S2";

    public Topic Sees => Topic.ReplyTaken | Topic.FrameTaken | Topic.Note | Topic.LeadSent;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged changed } }:
                leaderships.Remove(sighting.Node);
                if (changed.Role == RaftRole.Leader)
                {
                    Begin(sighting, changed.Term, chronicle);
                }

                return null;
            case Sighting.Stopped:
                leaderships.Remove(sighting.Node);
                return null;
            case Sighting.Took { Input: Input.Arrived arrived }
                when leaderships.TryGetValue(sighting.Node, out var leadership):
                var (message, from) = arrived.HeardBy(sighting.Node);
                // A seat is its disk's (B2).
                if (
                    message is Message.AppendEntriesReply reply
                    && reply.Term == leadership.Term
                    && leadership.Voters.Contains(new Voter(from, reply.Disk))
                )
                {
                    leadership.HeardAt[from.Value] = sighting.At;
                }

                return null;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries beat } }
                when leaderships.TryGetValue(sighting.Node, out var leadership) && leadership.Term == beat.Term:
                return Beat(sighting, leadership, chronicle);
            default:
                return null;
        }
    }

    // Whoever has just been elected, seated or woken has a while to be heard.
    private void Begin(Sighting sighting, Term term, Chronicle chronicle) =>
        leaderships[sighting.Node] = new Leadership(
            term,
            chronicle.Groups.Of(sighting.Node),
            sighting.At,
            new TimeSpan[chronicle.Shape.NodeCount]
        )
        {
            BeatAt = sighting.At,
        };

    private string? Beat(Sighting sighting, Leadership leadership, Chronicle chronicle)
    {
        var (node, now) = (sighting.Node, sighting.At);
        var voters = chronicle.Groups.Of(node);
        if (leadership.Voters != voters || now - leadership.BeatAt > stoodStill)
        {
            Begin(sighting, leadership.Term, chronicle);
            return null;
        }

        leadership.BeatAt = now;

        // One of two that knows of the other's death stays (protocol.md 5).
        if (now - leadership.Since <= within || voters.Count == 2)
        {
            return null;
        }

        var heard = 0;
        foreach (var voter in voters)
        {
            heard += voter.Node == node || now - leadership.HeardAt[voter.Node.Value] <= within ? 1 : 0;
        }

        return heard > voters.Count / 2
            ? null
            : $"{node} leads on in term {leadership.Term}, and has heard {heard} of {voters.Count} voters for {within.TotalMilliseconds} ms";
    }

    private sealed record Leadership(Term Term, EquatableArray<Voter> Voters, TimeSpan Since, TimeSpan[] HeardAt)
    {
        public TimeSpan BeatAt { get; set; }
    }
}
