using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>What a caller of <see cref="ClusterClient"/> wants in the current state: an entry, or no further attempt.</summary>
internal sealed class Proposal
{
    private Proposal(EntryPayload? entry, CommitResult result) => (Entry, Result) = (entry, result);

    /// <summary>The log already has what the caller wants.</summary>
    public static Proposal Done { get; } = new(null, CommitResult.Committed);

    public EntryPayload? Entry { get; }

    /// <summary>The result if there is no entry.</summary>
    public CommitResult Result { get; }

    public static Proposal Of(EntryPayload entry) => new(entry, CommitResult.Committed);

    public static Proposal Refused(string reason) => new(null, CommitResult.Refused(reason));
}
