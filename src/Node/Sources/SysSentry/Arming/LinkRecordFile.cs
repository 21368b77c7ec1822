using System.Globalization;
using System.Text;
using ClusterRas.Files;

namespace ClusterRas.Node.Sources;

/// <summary>What rasd last wrote to the driver's <c>eid</c> and <c>client_info</c>.</summary>
/// <param name="WantedEids">This node's eids, separated by semicolons.</param>
/// <param name="Eids">Those that the driver took; empty: none.</param>
/// <param name="Adapters">For each wanted eid, <see cref="IDriverHost.FindAdapter"/> at that time, separated by semicolons.</param>
/// <param name="Peers">Empty: none is known to be in effect.</param>
/// <param name="LogPosition">Up to this sequence number, the kernel log shows no other writer.</param>
internal sealed record LinkRecord(string WantedEids, string Eids, string Adapters, string Peers, long LogPosition);

/// <summary>Keeps a <see cref="LinkRecord"/> across restarts of rasd. If it is lost, the peer list is written once more.</summary>
internal sealed class LinkRecordFile(string path)
{
    private LinkRecord? stored;

    public LinkRecord? Load() =>
        stored =
            DriverHost.ReadFile(path)?.Split('\n') is [var wanted, var eids, var adapters, var peers, var position, ""]
            && wanted.Count(';') == adapters.Count(';')
            && long.TryParse(position, CultureInfo.InvariantCulture, out var number)
                ? new(wanted, eids, adapters, peers, number)
                : null;

    public void Save(LinkRecord record)
    {
        if (record == stored)
        {
            return;
        }

        try
        {
            var text = $"{record.WantedEids}\n{record.Eids}\n{record.Adapters}\n{record.Peers}\n{record.LogPosition}\n";
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            AtomicFile.Write(path, Encoding.UTF8.GetBytes(text));
            stored = record;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Tried again at the next check. SwitchGuard reports a directory that cannot be written.
        }
    }
}
