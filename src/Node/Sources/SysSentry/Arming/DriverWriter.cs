using ClusterRas.Local.Sources;
using ClusterRas.Sentry.Settings;

namespace ClusterRas.Node.Sources;

/// <summary>Brings the drivers' files to given values and reads them back. Not thread-safe.</summary>
/// <remarks>
/// Only differences are written: a second "heartbeat on" leaks a kernel thread.
/// A file whose write failed is written again whatever it shows, because the drivers store some values before they fail.
/// </remarks>
internal sealed class DriverWriter(IDriverHost host, DriverLinks links, TimeProvider time, ILogger log)
{
    private readonly Dictionary<DriverFile, (string Value, Backoff Attempt)> failed = [];

    /// <summary>The current value; null if the file cannot be read.</summary>
    public string? Read(DriverFile file) =>
        file == DriverFile.ClientInfo ? links.Peers
        : host.Read(file) is { } text ? file.Normalize(text)
        : null;

    /// <summary>Why the last write failed, or null.</summary>
    public string? ErrorOf(DriverFile file) =>
        failed.TryGetValue(file, out var failure) ? failure.Attempt.Error : links.ErrorOf(file);

    /// <param name="retryNow">Do not wait out the pause after a failure.</param>
    public void Apply(IReadOnlyDictionary<DriverFile, string> values, bool retryNow)
    {
        // An empty address stays, to be reported as one that cannot be unset.
        var wanted = values
            .Where(one => one.Value.Length == 0 || (one.Key != DriverFile.Eid && one.Key != DriverFile.ClientInfo))
            .ToDictionary();

        // A missing file counts as its default: older drivers have no oom_rate_limit.
        var due = wanted
            .Keys.Where(file => !failed.ContainsKey(file) && (Read(file) ?? file.Default) != wanted[file])
            .ToHashSet();

        // Other differences suggest a reloaded driver, which may accept what the old one refused.
        retryNow |= due.Any(file => file != DriverFile.Heartbeat);
        links.Apply(
            values.GetValueOrDefault(DriverFile.Eid, ""),
            values.GetValueOrDefault(DriverFile.ClientInfo, ""),
            retryNow
        );

        // The driver refuses to start the heartbeat without a peer list.
        if (links.Peers.Length == 0 && wanted.GetValueOrDefault(DriverFile.Heartbeat) == "on")
        {
            wanted.Remove(DriverFile.Heartbeat);
        }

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

    /// <summary>A refused write, with what to do about it.</summary>
    public static string Refusal(DriverFile file, int errno) =>
        $"cannot write /proc/{file.Path}: {LibC.Describe(errno)}; {Advice(file, errno)}";

    /// <returns>Why it failed, or null.</returns>
    public string? Write(DriverFile file, string value)
    {
        var path = $"/proc/{file.Path}";
        if (file.Encode(value) is not { } text)
        {
            return Read(file) == value ? null : $"{path} can only be unset by reloading the driver";
        }

        if (file == DriverFile.Heartbeat && Read(file) == value)
        {
            return null;
        }

        if (host.Write(file, text) is not Errno.None and var errno)
        {
            return Refusal(file, errno);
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
