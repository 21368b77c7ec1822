using ClusterRas.Sentry.Settings;

namespace ClusterRas.Node.Sources;

/// <summary>Brings the drivers' files to given values and reads them back. Not thread-safe.</summary>
/// <remarks>
/// Only differences are written: writing the eid tears down all URMA links, and a second "heartbeat on" leaks a kernel thread.
/// A file whose write failed is written again whatever it shows, because the drivers store some values before they fail.
/// </remarks>
internal sealed class DriverWriter(IDriverHost host, TimeProvider time, ILogger log)
{
    private readonly Dictionary<DriverFile, (string Value, Backoff Attempt)> failed = [];

    /// <summary>The current value; null if the file cannot be read.</summary>
    public string? Read(DriverFile file) =>
        // An eid in another spelling matches no ack, so it has to show as a difference.
        host.Read(file)
            is not { } text
            ? null
        : file == DriverFile.Eid ? text.Trim()
        : file.Normalize(text);

    /// <summary>Why the last write failed, or null.</summary>
    public string? ErrorOf(DriverFile file) => failed.TryGetValue(file, out var failure) ? failure.Attempt.Error : null;

    /// <param name="retryNow">Do not wait out the pause after a failure.</param>
    public void Apply(IReadOnlyDictionary<DriverFile, string> wanted, bool retryNow)
    {
        // A missing file counts as its default: older drivers have no link_event.
        var due = wanted
            .Keys.Where(file => !failed.ContainsKey(file) && (Read(file) ?? file.Default) != wanted[file])
            .ToHashSet();

        // Other differences suggest a reloaded driver, which may accept what the old one refused.
        retryNow |= due.Count > 0;
        foreach (var (file, (value, attempt)) in failed.ToArray())
        {
            if (!wanted.TryGetValue(file, out var now))
            {
                failed.Remove(file);
            }
            else if (retryNow || now != value || attempt.IsOver(time))
            {
                due.Add(file);
            }
        }

        // When an adapter is removed the driver forgets its eid but still shows it.
        if (
            due.Contains(DriverFile.Eid)
            || (due.Contains(DriverFile.ClientInfo) && failed.ContainsKey(DriverFile.ClientInfo))
        )
        {
            due.UnionWith([DriverFile.Eid, DriverFile.ClientInfo]);
        }

        // One transport must be on at all times.
        foreach (
            var file in DriverFile
                .All.Where(file => due.Contains(file) && wanted.ContainsKey(file))
                .OrderByDescending(file => file == DriverFile.Urma && wanted[file] == "on")
        )
        {
            if (Write(file, wanted[file]) is { } error)
            {
                failed[file] = (wanted[file], Backoff.After(failed.GetValueOrDefault(file).Attempt, error, time));
            }
            else
            {
                failed.Remove(file);
            }
        }
    }

    private string? Write(DriverFile file, string value)
    {
        var path = $"/proc/{file.Path}";
        if (file.Encode(value) is not { } text)
        {
            return Read(file) == value ? null : $"{path} can only be unset by reloading the driver";
        }

        if (file == DriverFile.ClientInfo && ErrorOf(DriverFile.Eid) is { } cause)
        {
            return cause;
        }

        if (host.Write(file, text) is not Errno.None and var errno)
        {
            return $"cannot write {path}: {LibC.Describe(errno)}; {Advice(file, errno)}";
        }

        SentryLog.Written(log, file.Path, value);
        return Read(file) == value
            ? null
            : $"{path} does not read back as written; check whether another program sets it";
    }

    private static string Advice(DriverFile file, int errno) =>
        errno == Errno.NoEntry ? "this driver version lacks the setting"
        : errno == Errno.AccessDenied ? "run rasd as root"
        : file == DriverFile.Panic && errno == Errno.NotPermitted ? "boot with crash_kexec_post_notifiers"
        : file == DriverFile.Eid ? "check that a local URMA device has each eid (urma_admin show)"
        : file == DriverFile.Link ? "without a UB bus controller, remove link from the events option"
        : "dmesg has the driver's reason";
}
