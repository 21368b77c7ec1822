namespace ClusterRas.Evidence.KernelLogs;

/// <summary>How a line gives the time of day.</summary>
public enum StampKind : byte
{
    None,

    /// <summary>As from syslog or conman.</summary>
    Bare,

    /// <summary>As from dmesg -T or conserver.</summary>
    Bracketed,

    /// <summary>Without seconds, from dmesg -H.</summary>
    Minute,

    /// <summary>The time since the line before, from dmesg -H.</summary>
    Delta,
}
