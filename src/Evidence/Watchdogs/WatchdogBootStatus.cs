using System.Globalization;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Watchdogs;

/// <summary>Reports a watchdog reset after the reboot. It reads only sysfs, because opening the device would arm it.</summary>
public static class WatchdogBootStatus
{
    /// <summary>The cause of an incident that a watchdog ended.</summary>
    public const string Cause = "watchdog reset";

    private const uint CardReset = 0x20;

    /// <summary>One attachment for each watchdog that says it caused the last reset.</summary>
    /// <param name="directory">Normally /sys/class/watchdog; it may be missing.</param>
    /// <param name="bootUnixMs">When this boot began.</param>
    public static IReadOnlyList<Attachment> Read(string directory, long bootUnixMs) =>
        [
            .. from device in Try(() => Directory.GetDirectories(directory, "watchdog*")) ?? []
            where
                uint.TryParse(Value(device, "bootstatus"), CultureInfo.InvariantCulture, out var flags)
                && (flags & CardReset) != 0
            let name = Path.GetFileName(device)
            orderby name
            select new Attachment(
                AttachmentTypes.Watchdog,
                AttachmentSources.Host,
                bootUnixMs,
                $"{name} ({Value(device, "identity") ?? "unknown driver"}) reset the node"
            )
            {
                Name = name,
                Location = Path.Combine(device, "bootstatus"),
                Cause = Cause,
            },
        ];

    public static async Task AttachAsync(
        IReadOnlyList<Attachment> resets,
        ILocalEvidenceSink sink,
        CancellationToken stop
    )
    {
        await foreach (var status in sink.WatchViewAsync(stop))
        {
            if (
                status.State.NodeBoots.GetValueOrDefault(status.Node) is not { } boots
                || boots.Current.Id != status.Boot.Id
            )
            {
                continue;
            }

            if (
                boots.Previous is { } previous
                && IncidentMatch.OfBoot(status.State, status.Node, previous.Id) is { } incident
            )
            {
                foreach (var reset in resets)
                {
                    // Many boards carry out every orderly reboot with their watchdog.
                    var attachment = incident.Kind == EventKind.KernelReboot ? reset with { Cause = "" } : reset;
                    await sink.AttachAsync(incident.Id, attachment, null, stop);
                }
            }

            return;
        }
    }

    private static string? Value(string device, string name) =>
        Try(() => File.ReadAllText(Path.Combine(device, name)).Trim());

    private static T? Try<T>(Func<T> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }
}
