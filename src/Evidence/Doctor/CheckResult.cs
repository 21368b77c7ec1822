namespace ClusterRas.Evidence.Doctor;

/// <summary>The outcome of a check, in order of severity.</summary>
public enum CheckStatus
{
    /// <summary>It does not apply to this machine.</summary>
    Skip,

    /// <summary>A fact that needs no action.</summary>
    Info,

    /// <summary>It passed.</summary>
    Ok,

    /// <summary>A crash would be captured, but there is a risk.</summary>
    Warn,

    /// <summary>The doctor cannot tell. This ranks above a warning because it may hide a failure.</summary>
    Unknown,

    /// <summary>A crash would not be reported, captured or recovered from.</summary>
    Fail,
}

/// <summary>Statuses as the API spells them.</summary>
public static class CheckStatuses
{
    /// <summary>The lower-case name.</summary>
    public static string Name(this CheckStatus status) => status.ToString().ToLowerInvariant();

    /// <summary>A name from a newer release is unknown.</summary>
    public static CheckStatus Parse(string name) =>
        Enum.GetValues<CheckStatus>().FirstOrDefault(status => status.Name() == name, CheckStatus.Unknown);

    /// <summary>The verdict for a node or a cluster; unknown if nothing was checked.</summary>
    public static CheckStatus Worst(IEnumerable<CheckStatus> statuses) =>
        statuses.DefaultIfEmpty(CheckStatus.Unknown).Append(CheckStatus.Ok).Max();
}

/// <summary>One line of the doctor's report.</summary>
/// <param name="Fix">Empty if there is nothing to do.</param>
public sealed record CheckResult(string Id, string Title, CheckStatus Status, string Seen, string Fix);

/// <summary>What a check found.</summary>
public sealed record Finding(CheckStatus Status, string Seen, string Fix = "")
{
    internal static Finding Ok(string seen) => new(CheckStatus.Ok, seen);

    internal static Finding Skip(string why) => new(CheckStatus.Skip, why);

    internal static Finding Info(string seen, string fix = "") => new(CheckStatus.Info, seen, fix);

    internal static Finding Warn(string seen, string fix) => new(CheckStatus.Warn, seen, fix);

    internal static Finding Fail(string seen, string fix) => new(CheckStatus.Fail, seen, fix);

    internal static Finding Unknown(string seen, string fix) => new(CheckStatus.Unknown, seen, fix);

    internal static Finding FailIf(bool isBad, string seen, string fix) => isBad ? Fail(seen, fix) : Ok(seen);

    internal static Finding WarnIf(bool isBad, string seen, string fix) => isBad ? Warn(seen, fix) : Ok(seen);

    /// <summary>Joins the problems, worst first, or all findings if there is no problem.</summary>
    internal static Finding Combine(IEnumerable<Finding> findings, Finding ifNone)
    {
        var all = findings.DefaultIfEmpty(ifNone).OrderByDescending(finding => finding.Status).ToList();
        var worst = all[0].Status;
        all.RemoveAll(finding => worst > CheckStatus.Ok && finding.Status <= CheckStatus.Ok);
        return new(
            worst,
            string.Join("; ", all.Select(finding => finding.Seen)),
            string.Join("; ", all.Select(finding => finding.Fix).Where(fix => fix.Length > 0).Distinct())
        );
    }
}

/// <summary>Ends a check early because something that it depends on is absent or unreadable.</summary>
internal sealed class FindingException(Finding finding) : Exception(finding.Seen)
{
    public Finding Finding { get; } = finding;
}
