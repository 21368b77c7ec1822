using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Health;

/// <summary>Conditions of the guest's storage end when the kernel logs the repair, without a reboot or an operator.</summary>
internal static class StorageScenarios
{
    // md's sysfs interface does what mdadm would, so the host needs no package that assembles arrays.
    private const string CreateMirror = """
        modprobe loop; modprobe raid1
        echo md0 >/sys/module/md_mod/parameters/new_array
        cd /sys/block/md0/md
        echo raid1 >level; echo 2 >raid_disks; echo 4096 >component_size; echo none >resync_start
        for disk in 0 1; do
            truncate -s 4M /tmp/disk$disk; losetup /dev/loop$disk /tmp/disk$disk
            echo 7:$disk >new_dev; echo 4096 >dev-loop$disk/size; echo $disk >dev-loop$disk/slot
        done
        echo active >array_state
        """;

    // The disk shrinks to nothing, so md's next write to it fails.
    private const string BreakDisk = """
        truncate -s 0 /tmp/disk1; losetup -c /dev/loop1
        dd if=/dev/zero of=/dev/md0 bs=4k seek=64 count=1 conv=fsync
        """;

    private const string ReplaceDisk = """
        cd /sys/block/md0/md
        until echo remove >dev-loop1/state; do sleep 0.1; done
        truncate -s 4M /tmp/disk2; losetup /dev/loop2 /tmp/disk2
        echo 7:2 >new_dev; echo 4096 >dev-loop2/size; echo 1 >dev-loop2/slot
        until echo recover >sync_action || [ "$(cat degraded)" = 0 ]; do sleep 0.1; done
        """;

    private const string Mount = "mount -t ext4 -o errors=remount-ro /dev/md0 /volume";
    private const string BreakVolume = "echo e2e >/sys/fs/ext4/md0/trigger_fs_error";

    public static IReadOnlyList<Scenario> All =>
        [
            new("storage-recovery", "a real md RAID failure and a read-only volume end with their repair", RunAsync)
            {
                EndsCluster = true,
                Guest = new()
                {
                    Sources = "module,kmsg",
                    RasdOptions = $"--kernel-log-rules {ConditionScenarios.RulesPath}",
                    Drivers = ["loop", "raid1"],
                    SetupAsync = ConditionScenarios.WriteRulesAsync,
                },
            },
        ];

    private static async Task<Outcome> RunAsync(Cluster cluster)
    {
        var guest = cluster.Guest;
        await cluster.MakeMasterAsync("n1");
        await guest.WaitAsync(guest.Log, @"kmsg\.ready");
        await guest.RunAsync(CreateMirror);
        await guest.RunAsync(BreakDisk);
        await cluster.ExpectConditionsAsync("warning raid-degraded md0");
        await guest.RunAsync(ReplaceDisk);
        await cluster.ExpectConditionsAsync();

        await guest.RunAsync($"mke2fs /dev/md0; mkdir /volume; {Mount}; {BreakVolume}");
        await cluster.ExpectConditionsAsync("warning fs-error md0", "critical fs-failed md0");
        await guest.RunAsync("umount /volume");
        await cluster.ExpectConditionsAsync();

        // Nobody has run fsck, which the kernel says when it mounts the volume again.
        await guest.RunAsync(Mount);
        await cluster.ExpectConditionsAsync("warning fs-error md0");
        await guest.RunAsync(BreakVolume);
        await cluster.ExpectConditionsAsync("warning fs-error md0", "critical fs-failed md0");
        await guest.RunAsync($"umount /volume; mke2fs /dev/md0; {Mount}");
        await cluster.ExpectConditionsAsync();
        return new((await cluster.Rasctl.ConditionIncidentsAsync())[0]);
    }
}
