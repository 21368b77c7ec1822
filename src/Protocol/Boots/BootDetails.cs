namespace ClusterRas.Protocol;

/// <summary>What a node runs in one boot. Empty strings mean unknown. The texts come from the node and are untrusted.</summary>
/// <param name="Kernel">The kernel release.</param>
/// <param name="Taint">The kernel's taint mask.</param>
/// <param name="Model">The machine's vendor and product name.</param>
/// <param name="Firmware">The firmware's version and date.</param>
public sealed record BootDetails(string Kernel, ulong Taint, string Model, string Firmware)
{
    /// <summary>Longest text, in UTF-8 bytes.</summary>
    public const int MaxFieldBytes = 128;

    private const string TaintLetters = "PFSRMBUDAWCIOELKXTNJ";

    /// <summary>The release of an agent's program.</summary>
    public string AgentVersion { get; init; } = "";

    /// <summary>The machine's SMBIOS UUID.</summary>
    public string SystemUuid { get; init; } = "";

    /// <summary>The letters that an oops prints for <see cref="Taint"/>, with "?" for a vendor's own bit; empty: not tainted.</summary>
    public string TaintFlags =>
        string.Concat(
            Enumerable
                .Range(0, 64)
                .Where(bit => ((Taint >> bit) & 1) != 0)
                .Select(static bit => bit < TaintLetters.Length ? TaintLetters[bit] : '?')
        );
}

/// <summary>The newest description of a boot, and its log entry.</summary>
/// <param name="BootedUnixMs">The time of the entry minus the uptime, so it uses the same clock as incidents; null: not recorded.</param>
public sealed record BootRecord(LogIndex Index, BootDetails Details, long? BootedUnixMs)
{
    /// <summary>How long the boot had run when the incident began; null: unknown.</summary>
    public long? UptimeMsAt(Incident incident) =>
        incident.OpenedUnixMs - BootedUnixMs is { } uptime ? Math.Max(0, uptime) : null;
}
