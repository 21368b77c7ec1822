using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Descriptions of boots as generated messages and back.</summary>
public static class BootEntries
{
    // A century.
    private const ulong UptimeMsMax = 100UL * 366 * 86_400_000;

    /// <summary>The message that both the log and the API carry.</summary>
    public static V1.BootDetails Write(BootDetails details, long? uptimeMs)
    {
        var wire = new V1.BootDetails
        {
            Kernel = details.Kernel,
            Taint = details.Taint,
            Model = details.Model,
            Firmware = details.Firmware,
            AgentVersion = details.AgentVersion,
            SystemUuid = details.SystemUuid,
        };
        if (uptimeMs is { } known)
        {
            wire.UptimeMs = (ulong)known;
        }

        return wire;
    }

    internal static V1.BootDescribed Write(EntryPayload.BootDescribed entry) =>
        new()
        {
            Node = (uint)entry.Node.Value,
            BootHigh = LogWriter.High(entry.Boot.Value),
            BootLow = LogWriter.Low(entry.Boot.Value),
            Details = Write(entry.Details, entry.UptimeMs),
        };

    internal static EntryPayload.BootDescribed Read(V1.BootDescribed wire, ref FieldCheck check)
    {
        var (details, uptimeMs) = Read(wire.Details ?? new(), ref check);
        return new(
            check.Monitored(true, wire.Node, "node"),
            new BootId(new UInt128(wire.BootHigh, wire.BootLow)),
            details,
            uptimeMs
        );
    }

    internal static (BootDetails Details, long UptimeMs) Read(V1.BootDetails details, ref FieldCheck check)
    {
        string[] texts = [details.Kernel, details.Model, details.Firmware, details.AgentVersion, details.SystemUuid];
        if (details.UptimeMs > UptimeMsMax || texts.Any(static text => text.Length > BootDetails.MaxFieldBytes))
        {
            check.Refuse("the details of a boot are out of range");
        }

        return (
            new BootDetails(details.Kernel, details.Taint, details.Model, details.Firmware)
            {
                AgentVersion = details.AgentVersion,
                SystemUuid = details.SystemUuid,
            },
            (long)details.UptimeMs
        );
    }
}
