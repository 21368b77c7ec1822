namespace ClusterRas.Protocol;

/// <summary>What an orderly shutdown leads to.</summary>
public enum ShutdownKind
{
    /// <summary>The node intends to come back.</summary>
    Reboot,

    /// <summary>It switches itself off.</summary>
    PowerOff,

    /// <summary>It stops and stays powered.</summary>
    Halt,

    /// <summary>Older versions of logind do not say.</summary>
    Unspecified,
}
