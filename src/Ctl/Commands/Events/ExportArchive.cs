using System.Formats.Tar;
using System.IO.Compression;
using ClusterRas.Files;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary>A tar.gz with one top directory, built in memory. Only its owner can read the unpacked files.</summary>
internal sealed class ExportArchive : IDisposable
{
    private readonly MemoryStream bytes = new();
    private readonly TarWriter tar;

    public ExportArchive(string directory) =>
        (Directory, tar) = (directory, new(new GZipStream(bytes, CompressionLevel.Optimal)));

    public string Directory { get; }

    /// <summary>The files so far, relative to <see cref="Directory"/>.</summary>
    public List<string> Names { get; } = [];

    public void Add(string name, byte[] content)
    {
        Names.Add(name);
        tar.WriteEntry(
            new UstarTarEntry(TarEntryType.RegularFile, $"{Directory}/{name}")
            {
                DataStream = new MemoryStream(content),
                Mode = AtomicFile.OwnerOnly,
            }
        );
    }

    public byte[] Finish()
    {
        tar.Dispose();
        return bytes.ToArray();
    }

    public void Dispose()
    {
        tar.Dispose();
        bytes.Dispose();
    }
}
