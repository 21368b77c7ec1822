using System.Collections.Immutable;

namespace ClusterRas.Evidence.Kdump;

/// <summary>Which distribution's kdump scripts a machine uses.</summary>
public enum KdumpFlavor
{
    /// <summary>Debian and Ubuntu: /etc/default/kdump-tools.</summary>
    KdumpTools,

    /// <summary>RHEL, Fedora and openEuler: /etc/kdump.conf.</summary>
    KdumpConf,
}

/// <summary>Where kdump saves a dump.</summary>
public enum KdumpTargetKind
{
    /// <summary>A directory of the running system.</summary>
    Local,

    /// <summary>A file system named by device, label or UUID.</summary>
    Device,

    /// <summary>A raw partition.</summary>
    Raw,

    /// <summary>An NFS export.</summary>
    Nfs,

    /// <summary>A directory on an SSH server.</summary>
    Ssh,

    /// <summary>An FTP server.</summary>
    Ftp,
}

/// <summary>One directive or assignment, unquoted.</summary>
/// <param name="Line">Its first line, from 1.</param>
/// <param name="LastLine">Its last line; a shell value may span several.</param>
/// <param name="IsLiteral">False if only a shell could compute the value.</param>
public sealed record KdumpSetting(string Name, string Value, int Line, int LastLine, bool IsLiteral = true);

/// <summary>A line that kdump rejects, or that the reader cannot evaluate. The message quotes no values.</summary>
/// <param name="IsError">False if the line may be valid shell.</param>
public sealed record KdumpProblem(int Line, string Message, bool IsError = true)
{
    /// <summary>This machine's kdump skips the line with a warning.</summary>
    public bool IsIgnored { get; init; }
}

/// <summary>The dump target.</summary>
/// <param name="Location">HOST:/EXPORT, USER@HOST or a device; empty for a local directory.</param>
/// <param name="Path">The dump directory inside the location.</param>
public sealed record KdumpTarget(KdumpTargetKind Kind, string Location, string Path)
{
    /// <summary>The server's name or address without brackets; null if there is none.</summary>
    public string? Host =>
        (
            Kind switch
            {
                KdumpTargetKind.Ssh => Location[(Location.LastIndexOf('@') + 1)..],
                KdumpTargetKind.Nfs => Location.Split(":/")[0],
                KdumpTargetKind.Ftp => Location.Split(':')[0],
                _ => null,
            }
        )?.Trim('[', ']');

    /// <summary>The exported path of an NFS target; null if there is none.</summary>
    public string? Export =>
        Kind == KdumpTargetKind.Nfs && Location.IndexOf(":/", StringComparison.Ordinal) is > 0 and var colon
            ? Location[(colon + 1)..]
            : null;
}

/// <summary>A parsed kdump configuration of either flavor, with the defaults applied.</summary>
/// <param name="Collector">The command that copies the dump, with its options.</param>
public sealed record KdumpConfig(
    KdumpFlavor Flavor,
    ImmutableArray<KdumpSetting> Settings,
    ImmutableArray<KdumpProblem> Problems,
    KdumpTarget Target,
    string Collector
)
{
    internal const string DefaultDirectory = "/var/crash";

    /// <summary>The file that this flavor reads.</summary>
    public string FilePath => Flavor == KdumpFlavor.KdumpTools ? KdumpToolsReader.FilePath : KdumpConfReader.FilePath;

    /// <summary>The systemd unit that loads the crash kernel.</summary>
    public string Unit => Flavor == KdumpFlavor.KdumpTools ? "kdump-tools.service" : "kdump.service";

    /// <summary>The private key for an SSH target.</summary>
    public string SshKey => this[Flavor == KdumpFlavor.KdumpTools ? "SSH_KEY" : "sshkey"] ?? "/root/.ssh/kdump_id_rsa";

    /// <summary>The site builds the initramfs itself.</summary>
    public bool IsNeverRebuilt => this["force_no_rebuild"] == "1";

    /// <summary>The crash kernel brings up a network. With kdump.conf it does so only when something needs one.</summary>
    public bool HasNetwork =>
        Flavor == KdumpFlavor.KdumpTools
        || Target.Host is not null
        || this["fence_kdump_nodes"] is not null
        || Settings
            .Where(setting => setting.Name == "dracut_args")
            .SelectMany(setting => setting.Value.Split([' ', '\t', '"', '\'']))
            .LastOrDefault(word => word.Contains("rd.neednet", StringComparison.Ordinal))
            ?.Split('=')
            is [.., not ("0" or "no" or "off")];

    /// <summary>The programs of all extra_bins directives.</summary>
    public IEnumerable<string> ExtraPrograms =>
        Settings
            .Where(setting => setting.Name == "extra_bins")
            .SelectMany(setting => setting.Value.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries));

    /// <summary>The last value of a setting; null if it is unset or empty.</summary>
    public string? this[string name] => ValueOf(Settings, name);

    internal static string? ValueOf(IEnumerable<KdumpSetting> settings, string name) =>
        settings.LastOrDefault(setting => setting.Name == name) is { Value.Length: > 0 } last ? last.Value : null;
}
