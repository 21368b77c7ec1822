using ClusterRas.E2e.Fixture;
using ClusterRas.E2e.Panic;

namespace ClusterRas.E2e.Health;

/// <summary>What the scenarios of conditions share.</summary>
internal static class ConditionSteps
{
    /// <summary>Mounts a scratch ext4 file system, which a scenario may freeze or break.</summary>
    public const string MountScratch = """
        busybox modprobe brd rd_nr=1 rd_size=4096
        busybox mke2fs /dev/ram0 >/dev/null
        mkdir -p /scratch; mount -t ext4 /dev/ram0 /scratch
        """;

    /// <summary>Waits until the guest has exactly these conditions, each written "SEVERITY TYPE [SUBJECT]".</summary>
    public static async Task<NodeCondition[]> ExpectConditionsAsync(this Cluster cluster, params string[] expected)
    {
        NodeCondition[] found = [];
        await Check.EventuallyAsync(async () =>
        {
            found = await cluster.Rasctl.ConditionsAsync();
            var actual = found.Select(one => $"{one.Severity} {one.Type} {one.Subject}".TrimEnd());
            Check.That(
                expected.Order().SequenceEqual(actual.Order()),
                $"expected the conditions [{string.Join(", ", expected)}], got [{string.Join(", ", found.AsEnumerable())}]"
            );
        });
        return found;
    }

    public static async Task<Incident> PanicAsync(this Cluster cluster)
    {
        await cluster.WaitPanicReportingAsync("armed");
        await cluster.Guest.SendAsync(Trigger.Sysrq.Command);
        return await cluster.ExpectIncidentAsync("panic", Trigger.Sysrq.Message, "kernel_module");
    }
}
