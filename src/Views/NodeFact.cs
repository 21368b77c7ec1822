namespace ClusterRas.Views;

/// <summary>What operators filter nodes by. A node can have several; the heat map shows the first.</summary>
public enum NodeFact
{
    /// <summary>It has an open failure, or is unreachable.</summary>
    Down,

    Quarantined,

    /// <summary>It has a critical condition. A quarantine is one.</summary>
    Critical,

    /// <summary>It has a warning condition, a lost rail, no rasd or impaired panic reporting, or is off unplanned.</summary>
    Warning,

    /// <summary>It has not been heard yet, or this server could not record its failure.</summary>
    Unknown,

    NeverJoined,

    Maintenance,

    /// <summary>It is up, and no other fact applies.</summary>
    Healthy,

    Off,

    /// <summary>It is out of service: see <see cref="Protocol.Outage"/>.</summary>
    Out,
}
