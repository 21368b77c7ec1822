using System.Globalization;
using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Panic;

/// <summary>A guest command that ends the boot, and the incident that it must cause.</summary>
internal sealed record Trigger(string Command, string Kind, string Message)
{
    public static readonly Trigger Sysrq = new("echo c > /proc/sysrq-trigger", "panic", "sysrq triggered crash");
    public static readonly Trigger Oops = new("modprobe e2e_fault oops=1", "panic", "Fatal exception in interrupt");
    public static readonly Trigger Reboot = new("reboot -f", "reboot", "kernel: restart");

    public string[] Origins { get; init; } = ["kernel_module"];

    /// <summary>Matches the module's last console line, whatever the result.</summary>
    public string ResultPattern => $"clusterras: {Kind} (not )?(acked|sent).*";

    public async Task<Outcome> RunAsync(Cluster cluster)
    {
        await cluster.Guest.SendAsync(Command);
        return await ExpectAckAsync(cluster);
    }

    /// <summary>The guest console must show an ack for the one incident that the cluster has recorded.</summary>
    public async Task<Outcome> ExpectAckAsync(Cluster cluster)
    {
        var guest = cluster.Guest;
        var result = await guest.WaitAsync(guest.Console, ResultPattern);
        var ack =
            guest.Console.Find($@"clusterras: {Kind} acked by n\d after ([\d.]+) ms \(incident (\d+)\)")
            ?? throw new CheckFailedException($"expected an ack, but the guest printed \"{result}\"");
        var incident = await cluster.ExpectIncidentAsync(Kind, Message, Origins);
        Check.Equal($"{incident.Id}", ack.Groups[2].Value, "incident on the guest console");
        await guest.WaitStoppedAsync();
        var warning = guest.Console.Find(
            "WARNING: CPU|BUG: (sleeping|scheduling|spinlock)|unregister_netdevice: waiting"
        );
        Check.That(warning is null, $"the guest kernel printed \"{warning}\"");
        return new(
            incident,
            TimeSpan.FromMilliseconds(double.Parse(ack.Groups[1].Value, CultureInfo.InvariantCulture))
        );
    }
}
