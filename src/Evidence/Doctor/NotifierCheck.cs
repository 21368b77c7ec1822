using ClusterRas.Evidence.Kdump;
using static ClusterRas.Evidence.Doctor.Finding;

namespace ClusterRas.Evidence.Doctor;

/// <summary>Whether the crash kernel would run the notifier, and could reach a peer.</summary>
internal static class NotifierCheck
{
    private const string SetUp = "rasctl kdump setup --apply";

    /// <summary>Null if nothing is in the way.</summary>
    public static Finding? Obstacle(Machine machine, string hook)
    {
        var (config, files) = (machine.Kdump, machine.Files);
        if (machine.IsDebian)
        {
            return DumpUnitNetwork.OtherBootUnit(config) ?? NetworkObstacle(machine);
        }

        var isChained = hook == CrashNotifierFiles.ChainedHook;
        string[] scripts = isChained ? [CrashNotifierFiles.PreHook, hook] : [hook];
        if (!isChained && !machine.KdumpScripts.RunsHookDirectories)
        {
            return Fail("this system's crash kernel does not run /etc/kdump/pre.d", SetUp);
        }

        if (isChained && config["kdump_pre"] != CrashNotifierFiles.PreHook)
        {
            return Fail($"kdump_pre does not name {CrashNotifierFiles.PreHook}", SetUp);
        }

        if (isChained && !config.ExtraPrograms.Contains(hook))
        {
            return Fail($"extra_bins does not name {hook}", SetUp);
        }

        if (config.IsNeverRebuilt)
        {
            return Fail(
                "force_no_rebuild keeps this boot's key out of the initramfs",
                $"remove force_no_rebuild from {config.FilePath}, or run rasctl kdump setup --no-notifier --apply"
            );
        }

        if (Array.Find(scripts, path => files.Exists(path) ? !files.IsExecutable(path) : path != hook) is { } broken)
        {
            return Fail($"{broken} is missing or not executable", files.Exists(broken) ? $"chmod u+x {broken}" : SetUp);
        }

        if (files.Modified(hook) > files.Modified(machine.Image.Initramfs))
        {
            return Fail(
                $"the initramfs was built before {hook} got its key",
                "wait for the rebuild, or see journalctl -u clusterras-kdump"
            );
        }

        return NetworkObstacle(machine);
    }

    // A network that only starts late is no obstacle: the notifier retries for its whole window.
    private static Finding? NetworkObstacle(Machine machine) =>
        CrashNetworkCheck.Configured(machine) is { Status: > CheckStatus.Warn } finding ? finding : null;
}
