namespace ClusterRas.Protocol;

/// <summary>The problems that an agent reports in its heartbeats. For display; the core neither sets nor reads them.</summary>
[Flags]
public enum AgentFaults
{
    /// <summary>No problem, or the agent's release does not report any.</summary>
    None = 0,

    /// <summary>Its calls to the servers fail, so its reports and conditions do not arrive.</summary>
    CallsFail = 1,

    /// <summary>Its join token expires soon.</summary>
    TokenExpiring = 2,

    /// <summary>The servers would refuse its join token.</summary>
    TokenInvalid = 4,

    /// <summary>Its CA file does not verify the servers.</summary>
    CaOutdated = 8,

    /// <summary>No server in its configuration file answers.</summary>
    ServersOutdated = 16,

    /// <summary>One of its features has thrown an exception lately.</summary>
    FeatureFailed = 32,
}
