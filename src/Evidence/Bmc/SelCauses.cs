namespace ClusterRas.Evidence.Bmc;

/// <summary>Finds the event log record that explains a failure. Errors that a machine survives are no cause.</summary>
internal static class SelCauses
{
    private const string PowerLoss = "Power loss";
    private const string Supply = "Power Supply";

    // Most specific first: a bad DIMM also raises a CPU error.
    private static readonly Rule[] Rules =
    [
        new("Memory error", "Memory", ["Uncorrectable ECC", "Parity"]),
        new("Overheating", "Processor", ["Thermal Trip"]),
        new("Overheating", "Memory", ["Critical Overtemperature"]),
        new("Overheating", "Temperature", ["Upper Non-recoverable going high"]),
        new("Bus error", "Critical Interrupt", ["PCI SERR", "Bus Uncorrectable", "Bus Fatal", "Fatal NMI"]),
        new("CPU error", "Processor", ["IERR", "Uncorrectable machine check", "SM BIOS Uncorrectable"]),
        new("CPU error", "Processor CATERR", ["State Asserted"]),
        new(PowerLoss, "Power Unit", ["AC lost", "Failure detected", "240VA power down", "Interlock power down"]),
        new(PowerLoss, Supply, ["Power Supply AC lost", "AC lost", "Failure detected"]),
    ];

    private static readonly Rule Watchdog = new(
        "BMC watchdog",
        "Watchdog",
        ["Hard reset", "Power down", "Power cycle"]
    );

    /// <summary>Empty: none.</summary>
    /// <param name="wasDark">The power was off or the BMC away. Otherwise a failed supply was a redundant one.</param>
    /// <param name="hadPower">The node had failed with its power on before, so somebody has unplugged it since.</param>
    public static string Of(List<SelRecord> records, bool wasDark, bool hadPower) =>
        Rules
            .Where(rule => rule.Cause != PowerLoss || (!hadPower && (wasDark || rule.Sensor != Supply)))
            .Select(rule => rule.Match(records))
            .FirstOrDefault(static cause => cause is not null)
        ?? "";

    /// <summary>A reset by the BMC's watchdog; null: none.</summary>
    public static string? WatchdogOf(List<SelRecord> records) => Watchdog.Match(records);

    private sealed record Rule(string Cause, string Sensor, string[] Events)
    {
        public string? Match(List<SelRecord> records) =>
            records.Find(record =>
                record.Assertion.StartsWith(Sensor, StringComparison.Ordinal)
                && Events.Any(name => record.Assertion.Contains($": {name}", StringComparison.OrdinalIgnoreCase))
            )
                is { } found
                ? $"{Cause}: {found.Assertion}"
                : null;
    }
}
