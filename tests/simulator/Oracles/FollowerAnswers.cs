using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>When each process has last read an answer of each follower to its beats or entries, by whatever road.</summary>
internal sealed class FollowerAnswers : IRegister
{
    private readonly ProcessTable<NodeTable<Instant>> answers = new(static _ => new());

    public Topic Sees => Topic.ReplyTaken | Topic.FrameTaken;

    /// <summary>By the master's own clock; null: its process has read none.</summary>
    public Instant? LastOf(NodeId master, NodeId follower) =>
        answers.Of(master) is { } read && read.TryGetValue(follower, out var at) ? at : null;

    /// <summary>That one has answered no longer than this before a master decides something, or is that master.</summary>
    public bool HasAnswered(Sighting.Decided master, NodeId follower, TimeSpan within) =>
        follower == master.Node || master.Now - LastOf(master.Node, follower) <= within;

    public void See(Sighting sighting)
    {
        if (
            answers.See(sighting) is { } read
            && sighting is Sighting.Took { Input: Input.Arrived arrived } took
            && arrived.HeardBy(took.Node) is (Message.AppendEntriesReply, var from)
        )
        {
            read[from] = took.Now;
        }
    }
}
