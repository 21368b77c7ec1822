using System.Globalization;
using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Panic;

/// <summary>A guest command that ends the boot, and the incident that it must cause.</summary>
internal sealed record Trigger(string Command, string Kind, string Message)
{
    /// <summary>The result of a reboot is a notice, which a quiet console does not show.</summary>
    public const string ShowNotifications = "echo 6 >/proc/sys/kernel/printk";

    private const string NullDereference = "BUG: kernel NULL pointer dereference, address: 0000000000000000";

    public static readonly Trigger Sysrq = new("echo c > /proc/sysrq-trigger", "panic", "sysrq triggered crash")
    {
        Running = "",
    };
    public static readonly Trigger Oops = new("modprobe e2e_fault oops=1", "panic", "Fatal exception in interrupt")
    {
        Cause = $"{NullDereference} in crash",
        Running = "",
    };
    public static readonly Trigger Null = new(
        "sysctl -q kernel.panic_on_oops=1; modprobe e2e_fault null=1",
        "panic",
        "Fatal exception"
    )
    {
        Cause = $"{NullDereference} in write_to_null",
        Running = "modprobe",
    };
    public static readonly Trigger Reboot = new($"{ShowNotifications}; reboot -f", "reboot", "kernel: restart");

    public string[] Origins { get; init; } = ["kernel_module"];

    /// <summary>Part of the cause in the module's stack trace; null: it sends none.</summary>
    public string? Cause { get; init; } = Kind == "panic" ? Message : null;

    /// <summary>The command that the module must name; empty: none; null: any.</summary>
    public string? Running { get; init; }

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

        // A second CPU is sometimes stopped inside a lock.
        if (guest.Spec.Cpus > 1 && result.Value.Contains("a stopped CPU", StringComparison.Ordinal))
        {
            return await ExpectNoWaitAsync(cluster, "another CPU may have stopped");
        }

        var ack = guest.Console.Find($@"clusterras: {Kind} acked by n\d after ([\d.]+) ms \(incident (\d+)\)")
            ?? throw new CheckFailedException($"expected an ack, but the guest printed \"{result}\"");
        var incident = await cluster.ExpectIncidentAsync(Kind, Message, Origins);
        Check.Equal($"{incident.Id}", ack.Groups[2].Value, "incident on the guest console");
        await Check.EventuallyAsync(async () =>
            Check.That((await cluster.Rasctl.ShowAsync(incident)).AckedCount > 0, "no receipt has arrived")
        );
        return await ExpectEndAsync(cluster, incident) with
        {
            AckTime = TimeSpan.FromMilliseconds(double.Parse(ack.Groups[1].Value, CultureInfo.InvariantCulture)),
        };
    }

    /// <summary>The kernel must send and continue, and the incident must say why.</summary>
    public async Task<Outcome> ExpectNoWaitAsync(Cluster cluster, string reason)
    {
        var result = await cluster.Guest.WaitAsync(cluster.Guest.Console, ResultPattern);
        Check.Contains("sent without waiting for an ack", result.Value, "guest console");
        var incident = await cluster.ExpectIncidentAsync(Kind, Message, Origins);
        Check.Equal(0, incident.AckedCount, "recorded acks");
        Check.Contains(reason, (await cluster.ExpectAttachmentAsync(incident, "no-wait")).Summary, "the reason");
        return await ExpectEndAsync(cluster, incident);
    }

    private async Task<Outcome> ExpectEndAsync(Cluster cluster, Incident incident)
    {
        await cluster.Guest.WaitStoppedAsync();
        var warning = cluster.Guest.Console.Find(
            "WARNING: CPU|BUG: (sleeping|scheduling|spinlock)|unregister_netdevice: waiting"
        );
        Check.That(warning is null, $"the guest kernel printed \"{warning}\"");
        if (Cause is null)
        {
            return new(incident);
        }

        var trace = await cluster.ExpectAttachmentAsync(incident, "stack-trace");
        Check.Contains(Cause, trace.Cause, "cause");
        Check.That(trace.Signature is not null, "the stack trace has no signature");
        if (Running is not null)
        {
            Check.Equal(Running, (await cluster.Rasctl.ShowAsync(incident)).Running?.Command ?? "", "the running task");
        }

        return new(incident) { TraceTime = TraceTime(cluster, incident) };
    }

    /// <summary>n1's log and the incident's start are on the same clock, if n1 is master.</summary>
    private static TimeSpan? TraceTime(Cluster cluster, Incident incident) =>
        cluster.PeerLog(1).Find($@"^(\S+) .*Incident {incident.Id}: stack-trace") is { } line
        && incident.OpenedUnixMs is { } opened
            ? DateTimeOffset.Parse(line.Groups[1].Value, CultureInfo.InvariantCulture)
                - DateTimeOffset.FromUnixTimeMilliseconds(opened)
            : null;
}
