using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The class of a refusal, from which the APIs choose a status code.</summary>
public enum RefusalKind
{
    /// <summary>The state of the cluster does not allow it.</summary>
    Precondition = 0,
    Invalid = 1,
    NotFound = 2,

    /// <summary>What the command names has been replaced since the caller read it.</summary>
    Replaced = 3,
}

/// <summary>What became of a command. Once the log has a result, no copy of the command can take effect, unless it is
/// <see cref="Incomplete"/>.</summary>
public closed record CommandResult
{
    /// <param name="Entry">The index of its audit entry; zero if it had several steps.</param>
    public sealed record Done(LogIndex Entry) : CommandResult;

    /// <summary>The cluster was already as requested, so there is no audit entry.</summary>
    public sealed record Unchanged : CommandResult;

    public sealed record Refused(RefusalKind Kind, string Reason) : CommandResult
    {
        public string Reason { get; } = FreeText.Clip(Reason);
    }

    /// <summary>No master accepted it before its deadline.</summary>
    public sealed record Never : CommandResult;

    /// <summary>Its deadline has passed, but it may have been done in a part of the log that has no results.</summary>
    public sealed record Unknown(string Reason) : CommandResult;

    /// <summary>It is too large for one entry, and a server has begun its steps. That server, or a retry, records the final
    /// result.</summary>
    public sealed record Incomplete : CommandResult;
}
