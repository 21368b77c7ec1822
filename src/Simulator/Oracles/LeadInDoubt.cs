using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>A master that has stood still asks a majority first whether it leads yet, and may never learn it: nothing is owed by it meanwhile. Judges nothing.</summary>
/// <remarks>Of one process. It needs <see cref="Topic.AppendDecided"/> and <see cref="Topic.ReplyTaken"/>.</remarks>
internal sealed class LeadInDoubt
{
    private ulong lastProbe;

    // Its last beat before it stood still, and who has answered a later one.
    private (ulong Probe, NodeSet Answered)? doubt;

    /// <summary>It stood still, and no majority had answered it when that was last counted.</summary>
    public bool IsOpen => doubt is not null;

    public void Beats(Message.AppendEntries beat) => lastProbe = Math.Max(lastProbe, beat.Probe);

    public void StoodStill(Sighting paused) => doubt = (lastProbe, NodeSet.One(paused.Node));

    public void Hear(Sighting.Took took, Chronicle chronicle)
    {
        if (
            doubt is var (probe, answered)
            && (took.Input as Input.Arrived)?.HeardBy(took.Node) is (Message.AppendEntriesReply reply, var from)
            && reply.Probe > probe
            // A seat is its disk's: who comes back with another one says nothing about who leads (B2).
            && chronicle.Groups.Of(took.Node).Contains(new Voter(from, reply.Disk))
        )
        {
            doubt = (probe, answered.With(from));
        }
    }

    /// <summary>Ends the doubt where a majority of the group as it is now has answered.</summary>
    public void Count(Sighting.Took took, Chronicle chronicle)
    {
        var voters = chronicle.Groups.Of(took.Node);
        if (doubt is var (_, answered) && voters.Count(voter => answered.Contains(voter.Node)) > voters.Count / 2)
        {
            doubt = null;
        }
    }
}
