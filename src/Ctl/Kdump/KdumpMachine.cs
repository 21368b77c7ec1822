using ClusterRas.Evidence.Kdump;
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

    public bool RunsSystemd => image is null && Directory.Exists("/run/systemd/system");

    public bool HasCrashMemory => IsNonZero("/sys/kernel/kexec_crash_size");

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

    public NodeFile? ReadNodeFile() =>
        Exists(NodeFile.PathDefault)
            ? NodeFileReader.Read(File.ReadAllBytes(Resolve(NodeFile.PathDefault)), NodeFile.PathDefault).File
            : null;

    /// <summary>Writes all changes and restarts kdump, or restores the files.</summary>
    /// <param name="enable">Also start kdump if it is not running, now and at boot.</param>
    public void Apply(IEnumerable<FileChange> changes, bool enable)
    {
        Stack<FileChange> done = [];
        try
        {
            foreach (var change in changes)
            {
                change.Apply();
                done.Push(change);
            }

            Activate(enable ? "restart" : "try-restart", hasChanged: done.Count > 0);
            if (enable && RunsSystemd)
            {
                SystemTool.Run(["systemctl", "enable", Unit]);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException && done.Count > 0)
        {
            done.ToList().ForEach(change => change.Revert());
            var outcome = "the previous files are restored";
            try
            {
                Activate("restart", hasChanged: true);
            }
            catch (IOException)
            {
                outcome += $", but {Unit} does not start with them either";
            }

            throw new IOException($"{error.Message.TrimEnd('.')}; {outcome}", error);
        }
    }

    private bool IsNonZero(string path) => Exists(path) && File.ReadAllText(Resolve(path)).Trim() != "0";

    private void Activate(string verb, bool hasChanged)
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
            if (HasTools && IsNonZero("/sys/kernel/kexec_crash_loaded"))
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
