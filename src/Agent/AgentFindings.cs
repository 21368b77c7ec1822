using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Agent;

/// <summary>What <see cref="AgentSelfCheck"/> has seen.</summary>
internal sealed record AgentFindings
{
    /// <summary>Longer than the servers count as heard after they have stopped.</summary>
    private static readonly TimeSpan FailingAfter = TimeSpan.FromSeconds(20);

    /// <summary>How long calls have failed while a server has answered heartbeats.</summary>
    public TimeSpan CallsFailingFor { get; init; }

    public bool IsJoinRefused { get; init; }

    /// <summary>The next boot starts from the files below, unless the data directory outlasts it.</summary>
    public bool HasSurvivedABoot { get; init; }

    /// <summary>Null: there is no token, or it does not say.</summary>
    public DateTimeOffset? TokenExpires { get; init; }

    /// <summary>Why a server would refuse the token; empty: it would not, or has not been asked.</summary>
    public string TokenProblem { get; init; } = "";

    public bool IsCaOutdated { get; init; }

    public bool AreServersOutdated { get; init; }

    public AgentFaults Faults(DateTimeOffset now)
    {
        var calls = If(CallsFailingFor >= FailingAfter || IsJoinRefused, AgentFaults.CallsFail);
        if (HasSurvivedABoot)
        {
            return calls;
        }

        var isInvalid = TokenProblem.Length > 0 || TokenExpires <= now;
        return calls
            | If(isInvalid, AgentFaults.TokenInvalid)
            | If(!isInvalid && TokenExpires - now < Credential.WarnBefore, AgentFaults.TokenExpiring)
            | If(IsCaOutdated, AgentFaults.CaOutdated)
            | If(AreServersOutdated, AgentFaults.ServersOutdated);

        static AgentFaults If(bool holds, AgentFaults fault) => holds ? fault : AgentFaults.None;
    }
}
