namespace ClusterRas.Sentry;

/// <summary>The IPMI command that writes the result of a power-off request to the BMC's log.</summary>
public static class BmcResult
{
    private const ulong SucceededTooLate = 9;

    // The BMC expects these texts, indexed by result.
    private static readonly string[] Meanings =
    [
        "Memory return succeeded",
        "Node communication failed",
        "Memory migration failed",
        "Local memory shortage error",
        "Borrowed memory shortage error",
        "Resource acquisition failed",
        "Memory borrowing failed or timed out",
        "Memory return failed or timed out",
        "Partial node memory return succeeded",
        "Memory migration succeeded with timeout",
    ];

    /// <summary>The arguments for ipmitool; null if the BMC has no text for the result.</summary>
    /// <param name="result">The result in the ack.</param>
    /// <param name="delivered">Whether the driver accepted the ack.</param>
    public static string[]? Arguments(ulong result, bool delivered)
    {
        var code = result == 0 && !delivered ? SucceededTooLate : result;
        if (code >= (ulong)Meanings.Length)
        {
            return null;
        }

        var text = $"power_off,{Meanings[code]},{code}";
        return ["raw", "0x30", "0x92", "0xdb", "0x07", "0x00", "0x0f", "0x01", .. text.Select(c => $"0x{(int)c:x2}")];
    }
}
