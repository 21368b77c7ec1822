using static ClusterRas.Evidence.Doctor.Finding;

namespace ClusterRas.Evidence.Doctor;

/// <summary>Whether the crash kernel brings up a network, for the notifier and for a remote target.</summary>
internal static class CrashNetworkCheck
{
    private const string DracutModule = "/usr/lib/dracut/modules.d/99kdumpbase/module-setup.sh";

    public static Finding Run(Machine machine)
    {
        if (machine.Target.Host is null && machine.NotifierHook is null)
        {
            return Skip("the target is local, and there is no notifier");
        }

        if (machine.IsDebian)
        {
            return DumpUnitNetwork.OtherBootUnit(machine.Kdump) is { } other
                ? other with
                {
                    Status = CheckStatus.Unknown,
                }
                : Configured(machine);
        }

        var configured = Configured(machine);
        return configured.Status == CheckStatus.Ok ? machine.Image.CheckNetwork() : configured;
    }

    /// <summary>What the configuration shows. It runs no program, so that rasd can repeat it often.</summary>
    public static Finding Configured(Machine machine)
    {
        var (config, files) = (machine.Kdump, machine.Files);
        if (machine.IsDebian)
        {
            var keep = machine.NotifierHook is null ? " --no-notifier" : "";
            return new DumpUnitNetwork(files, config).Check($"rasctl kdump setup{keep} --apply");
        }

        const string addNetwork =
            "use a remote target, or install fence-agents-kdump and name a peer in fence_kdump_nodes; or run rasctl kdump setup --no-notifier --apply";
        if (!config.HasNetwork)
        {
            return files.Exists("/etc/corosync/corosync.conf")
                ? Unknown("the crash kernel has a network only if Pacemaker uses fence_kdump", addNetwork)
                : Fail("with a local target, the crash kernel has no network", addNetwork);
        }

        var copiesProfiles =
            files.Text(DracutModule)?.Contains("kdump_install_nmconnections", StringComparison.Ordinal) == true;
        return copiesProfiles && !NetworkService.NetworkManager.Runs(new(files, []))
            ? Unknown(
                "this kdump copies the crash kernel's network settings from NetworkManager, which is not in use",
                "let NetworkManager manage the interface, or verify it with rasctl kdump test"
            )
            : Ok("kdump configures the network in its initramfs");
    }
}
