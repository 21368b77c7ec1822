namespace ClusterRas.Security;

/// <summary>What a credential permits. From <see cref="Metrics"/> to <see cref="Admin"/>, each role includes the ones before it.</summary>
public enum AccessRole
{
    /// <summary>Opens peer links as the named node.</summary>
    Node,

    /// <summary>Reads <c>/metrics</c>, which has no kernel text.</summary>
    Metrics,

    /// <summary>Reads status, incidents, kernel logs and the console.</summary>
    Viewer,

    /// <summary>Reports events and subscribes as a handler.</summary>
    Reporter,

    /// <summary>Runs drills, closes incidents, mutes, drains and moves the master.</summary>
    Operator,

    /// <summary>Changes the topology and recovers the cluster.</summary>
    Admin,

    /// <summary>A token that only lets agents join.</summary>
    Join,

    /// <summary>An agent, which speaks only for its own node. Servers issue this role; the CA does not.</summary>
    Agent,
}

/// <summary>Role names as certificates, tokens and the command line spell them.</summary>
public static class AccessRoles
{
    /// <summary>The lower-case name.</summary>
    public static string Name(this AccessRole role) => role.ToString().ToLowerInvariant();

    /// <summary>It is good only for the Agents service, includes no other role and is included in none.</summary>
    public static bool IsForAgents(this AccessRole role) => role is AccessRole.Join or AccessRole.Agent;

    /// <summary>Its tokens end when the ledger is restored or started empty, because their revocation may have been lost.</summary>
    /// <remarks>Those of agents and Prometheus go on. They read no incident, and monitoring must not stop.</remarks>
    public static bool EndsWithLedger(this AccessRole role) => role is >= AccessRole.Viewer and <= AccessRole.Admin;

    /// <summary>The role of this name, or null.</summary>
    public static AccessRole? Parse(string? name) =>
        name switch
        {
            "node" => AccessRole.Node,
            "metrics" => AccessRole.Metrics,
            "viewer" => AccessRole.Viewer,
            "reporter" or "handler" => AccessRole.Reporter,
            "operator" => AccessRole.Operator,
            "admin" => AccessRole.Admin,
            "join" => AccessRole.Join,
            _ => null,
        };
}
