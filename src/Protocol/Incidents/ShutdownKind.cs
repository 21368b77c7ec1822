// The namespace is that of release 0.3.0.
namespace ClusterRas.Master.Notifications;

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
