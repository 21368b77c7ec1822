using System.Text;
using ClusterRas.Evidence.Kdump;
using ClusterRas.Fabric;
using ClusterRas.Files;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Kdump;

/// <summary>The kdump installation of the running system or of an image.</summary>
/// <param name="image">The image's root directory; null: the running system.</param>
internal sealed class KdumpMachine(string? image)
{
    private readonly string root = Path.GetFullPath(image ?? "/");

    /// <summary>It has kdump-tools; otherwise kdump.conf.</summary>
    public bool HasTools => Exists(KdumpToolsReader.FilePath);

    public string ConfigPath =>
        HasTools ? KdumpToolsReader.FilePath
        : Exists(KdumpConfReader.FilePath) ? KdumpConfReader.FilePath
        : throw new IOException(
            $"found neither {Resolve(KdumpToolsReader.FilePath)} nor {Resolve(KdumpConfReader.FilePath)}; install kdump-tools (Debian), kdump-utils or kexec-tools"
        );

    public string Unit => HasTools ? "kdump-tools.service" : "kdump.service";

    public bool IsImage => image is not null;

    public bool RunsSystemd => image is null && Directory.Exists("/run/systemd/system");

    public bool HasCrashMemory => IsNonZero("/sys/kernel/kexec_crash_size");

    public bool HasCrashKernel => IsNonZero("/sys/kernel/kexec_crash_loaded");

    public string UnitProperty(string name) =>
        SystemTool.Run(["systemctl", "show", "--value", "-p", name, Unit]).Trim();

    public bool Exists(string path) => Path.Exists(Resolve(path));

    public string Resolve(string path) => ChrootPath.Resolve(root, path);

    public string FindNotifier()
    {
        string?[] prefixes =
        [
            Path.GetDirectoryName(Path.GetDirectoryName(Environment.ProcessPath)),
            "/usr",
            "/usr/local",
        ];
        return prefixes.Select(prefix => Path.Join(prefix ?? "/", CrashNotifierFiles.Program)).FirstOrDefault(Exists)
            ?? throw new IOException(
                $"{Resolve($"/usr/{CrashNotifierFiles.Program}")} is missing; install the clusterras package, or pass --no-notifier"
            );
    }

    /// <summary>The machine runs <c>rasd agent</c>.</summary>
    public bool IsAgent => AgentFile.PathInUse(Exists) == AgentFile.PathDefault;

    /// <summary>rasd.json, or agent.json on an agent.</summary>
    public NodeFile? ReadNodeFile() =>
        IsAgent
            ? NodeFileReader.ReadAgent(File.ReadAllBytes(Resolve(AgentFile.PathDefault)), AgentFile.PathDefault).File
        : Exists(NodeFile.PathDefault)
            ? NodeFileReader.Read(File.ReadAllBytes(Resolve(NodeFile.PathDefault)), NodeFile.PathDefault).File
        : null;

    /// <param name="image">The value of --root.</param>
    public static KdumpMachine At(string? image) =>
        image is null || Directory.Exists(image)
            ? new(image)
            : throw RefusedException.Usage($"--root \"{Text.Printable.Of(image)}\" is not a directory");

    /// <summary>Null if the file does not exist.</summary>
    public string? ReadText(string path) =>
        !Exists(path) ? null
        : InputFile.Refusal(Resolve(path), out var bytes) is { } why
            ? throw new IOException($"cannot read {Resolve(path)}: {why}")
        : new StreamReader(new MemoryStream(bytes)).ReadToEnd();

    /// <summary>The sorted paths of a directory's files; none if it is missing.</summary>
    public IEnumerable<string> List(string directory, string pattern) =>
        Directory.Exists(Resolve(directory))
            ? Directory
                .GetFiles(Resolve(directory), pattern)
                .Select(path => Path.Join(directory, Path.GetFileName(path)))
                .Order(StringComparer.Ordinal)
            : [];

    /// <param name="text">Null removes the file.</param>
    public FileChange Change(string path, string? text) =>
        Resolve(path) == Resolve("/dev/null")
            ? throw new IOException($"{path} is masked; remove that link first")
            : FileChange.Of(Resolve(path), text);

    private bool IsNonZero(string path) => Exists(path) && File.ReadAllText(Resolve(path)).Trim() != "0";

    /// <summary>Makes the running kdump use its files.</summary>
    public void Activate(string verb, bool hasChanged)
    {
        if (!RunsSystemd || (!hasChanged && verb != "restart"))
        {
            return;
        }

        if (hasChanged)
        {
            // A pattern, because it may match nothing. Starting kdump starts them again if they still exist.
            SystemTool.Run(["systemctl", "stop", $"{CrashNotifierFiles.RefreshUnit}.*"]);
            SystemTool.Run(["systemctl", "daemon-reload"]);
            if (HasTools && HasCrashKernel)
            {
                // Back at USE_KDUMP=0, the unit would leave a crash kernel loaded that neither dumps nor reboots.
                SystemTool.Run(["/usr/sbin/kdump-config", "unload"]);
            }
        }

        if (HasCrashMemory)
        {
            SystemTool.Run(["systemctl", hasChanged ? verb : "start", Unit]);
        }
    }
}
