using System.Text.RegularExpressions;
using ClusterRas.Evidence.Store;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Finds the event log record that explains a failure. Errors that a machine survives are no cause.</summary>
/// <remarks>The patterns take ipmitool's "SENSOR: EVENT", and the sentences of Redfish entries.</remarks>
public static partial class SelCauses
{
    public const string ConditionType = "bmc-event";

    private const string Overheating = "Overheating";
    private const string PowerLoss = "Power loss";

    // Most specific first: a bad DIMM also raises a CPU error, and either can make the kernel panic.
    private static readonly Rule[] Hardware =
    [
        new("Memory error", MemoryError()),
        new(Overheating, ThermalTrip()),
        new(Overheating, Overtemperature()) { Recovers = true },
        new("Bus error", BusError()),
        new("CPU error", CpuError()),
    ];

    /// <summary>Empty: none.</summary>
    /// <param name="wasDark">The power was off or the BMC away. Otherwise a failed supply was a redundant one.</param>
    /// <param name="hadPower">The node had failed with its power on before, so somebody has switched it off since.</param>
    public static string Of(List<SelRecord> records, bool wasDark, bool hadPower) =>
        Hardware.Select(rule => rule.Match(records, wasDark && !hadPower)).FirstOrDefault(static one => one is not null)
        ?? PanicOf(records)
        ?? (hadPower ? null : PowerCauseOf(records, wasDark))
        ?? "";

    /// <summary>A reset by the BMC's watchdog; null: none.</summary>
    public static string? WatchdogOf(List<SelRecord> records) => new Rule("BMC watchdog", Watchdog()).Match(records);

    /// <summary>The newest sign that the machine was switched or reset; null: none.</summary>
    public static SelRecord? LastRestartOf(List<SelRecord> records) =>
        records.FindLast(static record => Restart().IsMatch(record.Assertion + record.Deassertion));

    /// <summary>The fatal hardware errors that a node has survived, one of each kind.</summary>
    public static List<Condition> ConditionsOf(List<SelRecord> records, BootId boot) =>
        [
            .. Hardware
                .Select(rule => (rule.Cause, Record: rule.Find(records, wasDark: false)))
                .Where(static found => found.Record is not null)
                .DistinctBy(static found => found.Cause)
                .Select(found => new Condition(
                    ConditionType,
                    found.Cause.Split(' ')[0].ToLowerInvariant(),
                    ConditionSeverity.Warning,
                    AttachmentBounds.Head(found.Record!.Line.Trim(), Condition.MaxTextBytes - 8),
                    ConditionClearing.Operator
                )
                {
                    Boot = boot,
                }),
        ];

    private static string? PanicOf(List<SelRecord> records)
    {
        var pieces = records
            .SkipWhile(static record => record.PanicText is null)
            .TakeWhile(static record => record.PanicText is not null);
        return string.Concat(pieces.Select(static record => record.PanicText)).Trim() is { Length: > 0 } text
            ? $"{Diagnosis.BmcPanic}: {text}"
            : new Rule(Diagnosis.BmcPanic, CriticalStop()).Match(records);
    }

    private static string? PowerCauseOf(List<SelRecord> records, bool wasDark) =>
        new Rule(PowerLoss, PowerUnitFailure()).Match(records)
        ?? (wasDark ? new Rule(PowerLoss, SupplyFailure()).Match(records) : null)
        ?? new Rule("Power button", PowerButton()).Match(records)
        ?? new Rule("Reset button", ResetButton()).Match(records);

    [GeneratedRegex(
        @"^Memory.*: (Uncorrectable|Parity|Transition to Non-recoverable)|uncorrectable (ECC|memory)|multi-bit memory error|DIMM.*uncorrectable error|uncorrectable error.*DIMM",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex MemoryError();

    [GeneratedRegex(@": .*thermal trip|therm(al)?[ _]?trip.*: State Asserted", RegexOptions.IgnoreCase)]
    private static partial Regex ThermalTrip();

    [GeneratedRegex(
        @"^Memory.*: Critical Overtemperature|^Temperature.*: (Upper Non-recoverable (- )?going high|Transition to Non-recoverable)",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex Overtemperature();

    [GeneratedRegex(
        @"^Critical Interrupt.*: (PCI SERR|Bus Uncorrectable|Fatal NMI|Transition to Non-recoverable)|bus fatal error|uncorrectable PCI Express error|(fatal|uncorrectable) bus error|fatal NMI|Unrecoverable System Error \(NMI\)",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex BusError();

    [GeneratedRegex(
        @"^Processor.*: (SM BIOS Uncorrectable|Transition to Non-recoverable)|: .*(\bIERR\b|uncorrectable machine check)|(CAT_?ERR|IERR|MCERR).*: State Asserted|CPU \d+ machine check error",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex CpuError();

    [GeneratedRegex("run-time critical stop", RegexOptions.IgnoreCase)]
    private static partial Regex CriticalStop();

    [GeneratedRegex(
        "^Power ?Unit.*: (AC lost|Failure detected|240VA power down|Interlock power down)|Server Critical Fault.*Regulator",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex PowerUnitFailure();

    [GeneratedRegex(
        @"^Power Supply.*: ((Power Supply )?AC lost|Failure detected)|power input for power supply \d+ is lost|power supply.* has lost input",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex SupplyFailure();

    [GeneratedRegex(": .*power button (was |has been )?pressed", RegexOptions.IgnoreCase)]
    private static partial Regex PowerButton();

    [GeneratedRegex(": .*reset button (was |has been )?pressed", RegexOptions.IgnoreCase)]
    private static partial Regex ResetButton();

    [GeneratedRegex("^Watchdog.*: (Hard reset|Power down|Power cycle)", RegexOptions.IgnoreCase)]
    private static partial Regex Watchdog();

    [GeneratedRegex(
        "^System Boot|: .*(System Restart|System boot event|Power off/down|Power cycle|Hard reset|Button pressed|S0/G0|Legacy ON|boot completed|Server reset|power restored|power is on|powered on)",
        RegexOptions.IgnoreCase
    )]
    private static partial Regex Restart();

    private sealed record Rule(string Cause, Regex Pattern)
    {
        /// <summary>Its deassertion cancels it, unless the machine has cooled down because it lost power.</summary>
        public bool Recovers { get; init; }

        public string? Match(List<SelRecord> records, bool wasDark = false) =>
            Find(records, wasDark) is { } found ? $"{Cause}: {found.Assertion}" : null;

        public SelRecord? Find(List<SelRecord> records, bool wasDark) =>
            records
                .Where((record, at) => Pattern.IsMatch(record.Assertion) && (wasDark || !HasRecovered(records, at)))
                .FirstOrDefault();

        private bool HasRecovered(List<SelRecord> records, int at) =>
            Recovers
            && records
                .Skip(at + 1)
                .TakeWhile(static later => !Restart().IsMatch(later.Assertion))
                .Any(later => later.Deassertion == records[at].Assertion);
    }
}
