using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>R5: whom a recovery has put out answers no hello of a peer that it has sent away since.</summary>
/// <remarks>It would be heard with each new connection, and a master calls nobody silent while it waits for the vector of whom it hears (L3).</remarks>
internal sealed class RetiredNodes : IOracle
{
    private readonly ProcessTable<Member> members = new(static started => new Member
    {
        IsRetired = started.State.HardState.RetiredBy != 0,
    });

    public string Name => "R5";

    public Topic Sees => Topic.HelloDecided | Topic.FrameDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (members.See(sighting) is not { } here || sighting is not Sighting.Decided decided)
        {
            return null;
        }

        switch (decided.Effect)
        {
            case Effect.Note { Diagnostic: DiagnosticEvent.Retired }:
                here.IsRetired = true;
                return null;
            case Effect.Send { Frame.Message: Message.Refused } send when here.IsRetired:
                here.SentAway.Add(send.Link);
                return null;
            // Of a recovery that it has followed it may tell who knows none.
            case Effect.Send { Frame.Message: Message.Hello { Answers: not 0, Recoveries.Count: 0 } } send
                when here.SentAway.Contains(send.Link):
                return $"{decided.Node} is out by a recovery, and answers the hello of {send.Link.Peer}";
            default:
                return null;
        }
    }

    private sealed class Member
    {
        public bool IsRetired { get; set; }

        public HashSet<LinkId> SentAway { get; } = [];
    }
}
