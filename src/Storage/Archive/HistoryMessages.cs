using ClusterRas.Protocol;
using Google.Protobuf;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>Converts the archive's rows to and from messages.</summary>
internal static class HistoryMessages
{
    public static byte[] Encode(IEnumerable<Entry> entries) =>
        new V1.ArchivedEntries { Entries = { entries.Select(Of) } }.ToByteArray();

    public static List<Entry> Decode(ReadOnlySpan<byte> bytes) =>
        [.. V1.ArchivedEntries.Parser.ParseFrom(bytes).Entries.Select(Read)];

    public static Entry Read(V1.ArchivedEntry entry) =>
        LedgerCodec.Read(new(entry.Index), new(entry.Term), entry.Payload.ToByteArray());

    public static V1.HistoryBoot Of(BootRow row)
    {
        var boot = new V1.HistoryBoot
        {
            Id = row.Id,
            Node = row.Node.Value,
            Boot = LedgerSchema.Spell(row.Boot.Value),
            StartUnixMs = row.StartUnixMs,
            ChangedIndex = row.Changed,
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

    public static V1.HistoryOutage Of(OutageRow row) =>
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
            ChangedIndex = row.Changed,
        };

    public static BootRow Read(V1.HistoryBoot boot) =>
        new(
            boot.Id,
            new(boot.Node),
            new(LedgerSchema.ReadId(boot.Boot)),
            boot.StartUnixMs,
            boot.HasRemovedUnixMs ? boot.RemovedUnixMs : null,
            boot.Details is { } given ? new(given.Kernel, given.Taint, given.Model, given.Firmware) : null
        )
        {
            Changed = Math.Max(boot.ChangedIndex, Math.Abs(boot.Id)),
        };

    public static OutageRow Read(V1.HistoryOutage outage) =>
        new(
            outage.Id,
            new(outage.Node),
            outage.BootRow,
            outage.OtherBoot,
            outage.StartUnixMs,
            (OutageKind)outage.Kind,
            outage.Maintenance,
            outage.Signature,
            outage.Cause
        )
        {
            LostJobs = outage.LostJobs,
            Changed = Math.Max(outage.ChangedIndex, outage.Id),
        };

    private static V1.ArchivedEntry Of(Entry entry) =>
        new()
        {
            Index = entry.Index.Value,
            Term = entry.Term.Value,
            Payload = UnsafeByteOperations.UnsafeWrap(LedgerCodec.Write(entry)),
        };
}
