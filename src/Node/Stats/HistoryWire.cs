using System.Globalization;
using ClusterRas.Protocol;
using ClusterRas.Storage.History;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Stats;

/// <summary>The history as messages, for peers and backups.</summary>
internal static class HistoryWire
{
    // A row has at most about 500 bytes.
    private const int RowsPerPart = 512;

    public static V1.HistorySummary Summary(SiteHistory history, long upToIndex) =>
        new()
        {
            Cluster = Hex(history.Extent.Cluster.Value),
            LogIndex = history.Extent.Index,
            NewestUnixMs = history.Extent.Newest,
            CompleteFromUnixMs = history.Extent.CompleteFrom,
            GapFromUnixMs = history.Extent.GapFrom,
            GapUntilUnixMs = history.Extent.GapUntil,
            RowCount = history.CountUpTo(upToIndex),
        };

    /// <summary>The parts that follow the summary.</summary>
    public static IEnumerable<V1.HistoryPart> Parts(HistoryRows rows) =>
        rows
            .Boots.Chunk(RowsPerPart)
            .Select(static boots => new V1.HistoryPart { Boots = { boots.Select(Of) } })
            .Concat(
                rows.Outages.Chunk(RowsPerPart)
                    .Select(static outages => new V1.HistoryPart { Outages = { outages.Select(Of) } })
            );

    /// <exception cref="FormatException">The parts are not a history.</exception>
    public static HistoryRows Read(IEnumerable<V1.HistoryPart> parts)
    {
        var reader = new Reader();
        foreach (var part in parts)
        {
            reader.Add(part);
        }

        return reader.Rows();
    }

    private static string Hex(UInt128 id) => id.ToString("x32", CultureInfo.InvariantCulture);

    private static UInt128 Id(string hex) =>
        UInt128.TryParse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id)
            ? id
            : throw new FormatException("An id is not hexadecimal.");

    private static V1.HistoryBoot Of(BootRow row)
    {
        var boot = new V1.HistoryBoot
        {
            Id = row.Id,
            Node = row.Node.Value,
            Boot = Hex(row.Boot.Value),
            StartUnixMs = row.StartUnixMs,
        };
        if (row.RemovedUnixMs is { } removed)
        {
            boot.RemovedUnixMs = removed;
        }

        if (row.Details is { } details)
        {
            boot.Details = new()
            {
                Kernel = details.Kernel,
                Taint = details.Taint,
                Model = details.Model,
                Firmware = details.Firmware,
            };
        }

        return boot;
    }

    private static V1.HistoryOutage Of(OutageRow row) =>
        new()
        {
            Id = row.Id,
            Node = row.Node.Value,
            BootRow = row.BootRowId,
            OtherBoot = row.IsOtherBoot,
            StartUnixMs = row.StartUnixMs,
            Kind = (int)row.Kind,
            Maintenance = row.InMaintenance,
            Signature = row.Signature,
            Cause = row.Cause,
            LostJobs = row.LostJobs,
        };

    /// <summary>Collects the parts of one history. Equal texts and details become one object.</summary>
    internal sealed class Reader
    {
        private readonly List<BootRow> boots = [];
        private readonly List<OutageRow> outages = [];
        private readonly HashSet<BootDetails> details = [];
        private readonly HashSet<string> texts = [];
        private V1.HistorySummary? summary;

        public void Add(V1.HistoryPart part)
        {
            summary ??= part.Summary;
            boots.AddRange(part.Boots.Select(Read));
            outages.AddRange(part.Outages.Select(Read));
        }

        public HistoryRows Rows() =>
            summary is null
                ? throw new FormatException("The summary is missing.")
                : new(
                    new(
                        new(Id(summary.Cluster)),
                        summary.LogIndex,
                        summary.NewestUnixMs,
                        summary.CompleteFromUnixMs,
                        summary.GapFromUnixMs,
                        summary.GapUntilUnixMs
                    ),
                    boots,
                    outages
                );

        private BootRow Read(V1.HistoryBoot boot) =>
            new(
                boot.Id,
                new(boot.Node),
                new(Id(boot.Boot)),
                boot.StartUnixMs,
                boot.HasRemovedUnixMs ? boot.RemovedUnixMs : null,
                boot.Details is { } given
                    ? HistoryFile.Shared(details, new(given.Kernel, given.Taint, given.Model, given.Firmware))
                    : null
            );

        private OutageRow Read(V1.HistoryOutage outage) =>
            new(
                outage.Id,
                new(outage.Node),
                outage.BootRow,
                outage.OtherBoot,
                outage.StartUnixMs,
                (OutageKind)outage.Kind,
                outage.Maintenance,
                HistoryFile.Shared(texts, outage.Signature),
                HistoryFile.Shared(texts, outage.Cause)
            )
            {
                LostJobs = outage.LostJobs,
            };
    }
}
