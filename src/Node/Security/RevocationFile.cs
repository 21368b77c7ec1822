using System.Globalization;
using System.Text;
using ClusterRas.Files;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Node.Security;

/// <summary>The file in the data directory in which revocations outlast the ledger. A restore does not replace it.</summary>
/// <remarks>It has one revocation on each line, so damage costs only the lines that it hits.</remarks>
internal sealed class RevocationFile(string dataFolder)
{
    public string Path { get; } = System.IO.Path.Combine(dataFolder, "revocations");

    /// <summary>Where a file that could not be read whole is kept.</summary>
    public string DamagedPath => Path + ".damaged";

    /// <summary>Reads what it can. A missing file is empty.</summary>
    /// <param name="damage">Why some revocations may be missing; null: none are.</param>
    public RevocationSet Read(out string? damage)
    {
        damage = null;
        var all = RevocationSet.Empty;
        try
        {
            foreach (var (at, line) in File.ReadLines(Path).Index())
            {
                if (WithLine(all, line) is { } next)
                {
                    all = next;
                }
                else
                {
                    damage ??= $"line {at + 1} is malformed";
                }
            }
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            return all;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            damage = error.Message;
        }

        return all;
    }

    /// <param name="keepsDamaged">The present file becomes <see cref="DamagedPath"/>.</param>
    /// <exception cref="IOException">It was not written.</exception>
    public void Write(RevocationSet all, bool keepsDamaged)
    {
        var text = string.Concat(Lines(all).Order(StringComparer.Ordinal).Select(static line => line + "\n"));
        using var draft = new AtomicFile(Path, Encoding.UTF8.GetBytes(text), AtomicFile.OwnerOnly);
        if (keepsDamaged && File.Exists(Path))
        {
            File.Replace(draft.DraftPath, Path, DamagedPath);
            DiskSync.FlushFolder(dataFolder);
        }
        else
        {
            draft.Commit();
        }
    }

    private static IEnumerable<string> Lines(RevocationSet all) =>
        [
            $"ended {all.TokensEndedUnixMs}",
            .. all.Serials.Select(static serial => $"serial {serial}"),
            .. all.TokenSerials.Select(static serial => $"token {serial}"),
            .. all.Holders.Select(static one => $"holder {one.Value} {one.Key}"),
            .. all.Sessions.Select(static one => $"session {one.Key} {one.Value.UntilUnixMs} {one.Value.Holder}"),
        ];

    /// <summary>Null: the line is malformed.</summary>
    private static RevocationSet? WithLine(RevocationSet all, string line) =>
        line.Split(' ') switch
        {
            ["ended", var time] when TimeOf(time) is { } ended => all with { TokensEndedUnixMs = ended },
            ["serial", var serial] when RevocationRecord.IsSerial(serial) => all with
            {
                Serials = all.Serials.Add(serial),
            },
            ["token", var serial] when RevocationRecord.IsSerial(serial) => all with
            {
                TokenSerials = all.TokenSerials.Add(serial),
            },
            ["holder", var time, .. var words] when TimeOf(time) is { } until && NameOf(words) is { } name =>
                all.WithHolder(name, until),
            ["session", var id, var time, .. var words]
                when RevocationRecord.IsSerial(id) && TimeOf(time) is { } until && NameOf(words) is { } name => all with
            {
                Sessions = all.Sessions.SetItem(id, new(name, until)),
            },
            _ => null,
        };

    private static long? TimeOf(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var unixMs)
        && unixMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? unixMs
            : null;

    private static string? NameOf(string[] words) =>
        string.Join(' ', words) is var name && Credential.IsName(name) ? name : null;
}
