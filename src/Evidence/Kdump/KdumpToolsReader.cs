namespace ClusterRas.Evidence.Kdump;

/// <summary>Reads /etc/default/kdump-tools (Debian, Ubuntu) without running it.</summary>
public static class KdumpToolsReader
{
    /// <summary>Where kdump-config looks for it.</summary>
    public const string FilePath = "/etc/default/kdump-tools";

    /// <summary>Parses the file's text. Never throws; see <see cref="KdumpConfig.Problems"/>.</summary>
    public static KdumpConfig Parse(string text)
    {
        var (settings, problems) = ShellAssignments.Parse(text);
        string? Get(string name) => KdumpConfig.ValueOf(settings, name);
        void Reject(string name, string expected) =>
            problems.AddRange(
                settings
                    .Where(setting => setting.Name == name)
                    .TakeLast(1)
                    .Where(setting => setting.IsLiteral)
                    .Select(setting => new KdumpProblem(setting.Line, $"{name} must be {expected}"))
            );

        var directory = Get("KDUMP_COREDIR") ?? KdumpConfig.DefaultDirectory;
        // The export is mounted on KDUMP_COREDIR, so dumps land in its top directory.
        KdumpTarget target =
            Get("NFS") is { } nfs ? new(KdumpTargetKind.Nfs, nfs, "/")
            : Get("SSH") is { } ssh ? new(KdumpTargetKind.Ssh, ssh, directory)
            : Get("FTP") is { } ftp ? new(KdumpTargetKind.Ftp, ftp, "/")
            : new(KdumpTargetKind.Local, "", directory);
        if (target is { Kind: KdumpTargetKind.Nfs, Export: null })
        {
            Reject("NFS", "HOST:/EXPORT");
        }

        if (Get("KDUMP_COMPRESSION") is not (null or "bzip2" or "gzip" or "lz4" or "xz"))
        {
            Reject("KDUMP_COMPRESSION", "bzip2, gzip, lz4 or xz");
        }

        var arguments = Get("MAKEDUMP_ARGS") ?? "-F -c -d 31";
        var flatten = arguments.StartsWith("-F", StringComparison.Ordinal) ? "" : " -F";
        return new(KdumpFlavor.KdumpTools, [.. settings], [.. problems], target, $"makedumpfile {arguments}{flatten}");
    }
}
