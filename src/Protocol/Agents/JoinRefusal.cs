namespace ClusterRas.Protocol;

/// <summary>Why a machine may not join. The numbers are those of log.proto.</summary>
public enum JoinRefusalCause
{
    /// <summary>Its token has expired, is revoked, or does not admit its name or address.</summary>
    Token = 1,

    /// <summary>It has a server's name, connects through NAT, or would exceed the limit on agents.</summary>
    Configuration = 2,

    /// <summary>Its name is bound to other addresses.</summary>
    Moved = 3,

    /// <summary>One of its addresses belongs to another node, or it has run under another name in this boot.</summary>
    AddressTaken = 4,

    /// <summary>Another machine with its name may still be running.</summary>
    NameInUse = 5,

    /// <summary>It has run at the same time as the machine that has its name.</summary>
    Duplicate = 6,
}

/// <summary>A cause, and the text for the operator.</summary>
public sealed record JoinRefusal(JoinRefusalCause Cause, string Reason)
{
    /// <summary>Whether <c>rasctl nodes approve</c> can override it. A bad token or configuration must be fixed instead.</summary>
    public bool IsApprovable => Cause >= JoinRefusalCause.Moved;

    /// <summary>For a second machine that runs with a node's name.</summary>
    public static JoinRefusal OfDuplicate(string name) =>
        new(
            JoinRefusalCause.Duplicate,
            $"two machines claim the name {name}: rename this one, or stop the other and run rasctl nodes approve {name}"
        );
}
