extern alias E2e;

using System.Diagnostics;
using E2e::ClusterRas.E2e.Fixture;

namespace ClusterRas.PeersBench;

/// <summary>One boot of the end-to-end tests' QEMU guest, as a node of the benchmark's network.</summary>
/// <param name="directory">Beside the kernel image. Holds the guest's disk, which later boots reuse.</param>
internal sealed class PanicGuest(string directory) : IAsyncDisposable
{
    private readonly Guest guest = new(new GuestSpec(), directory, 1, verbose: false);

    public string Tail => string.Join('\n', guest.Log.Lines.TakeLast(10).Concat(guest.Console.Lines.TakeLast(10)));

    public static bool IsFailure(Exception error) => error is CheckFailedException or FixtureFailedException;

    public static async Task CreatePortsAsync(NamespaceFixture fixture)
    {
        foreach (var rail in Network.Rails)
        {
            var port = Network.SwitchPort(Guest.Node, rail);
            await fixture.RunToolAsync(
                $"tuntap add {port} mode tap\nlink set {port} master die{rail} up\n",
                "ip",
                "-b",
                "-"
            );
        }
    }

    public async Task BootAsync(int number)
    {
        var disk = Path.Combine(directory, "data.img");
        if (!File.Exists(disk))
        {
            await Child.RunAsync("mke2fs", "-q", "-t", "ext4", disk, "512M");
        }

        await guest.BootAsync();
        foreach (var rail in Network.Rails)
        {
            await guest.RunAsync($"ip addr add {FixtureTopology.EidOf(number, rail)}/64 dev eth{rail}");
        }
    }

    /// <summary>Copies a file to the guest's /etc.</summary>
    public async Task CopyAsync(string path) =>
        await guest.WriteFileAsync($"/etc/{Path.GetFileName(path)}", await File.ReadAllBytesAsync(path));

    public Task StartAsync(string script) => guest.RunAsync($"(set -f; {script}) >/dev/hvc1 2>&1 &");

    /// <summary>Leaves a shell one read and one write away from the panic, so that no process start is timed.</summary>
    public async Task PrepareAsync()
    {
        await guest.SendAsync("exec </dev/hvc0 >/proc/sysrq-trigger; echo @prepared >/dev/hvc1; read -r _; echo c");
        await guest.WaitAsync(guest.Log, "@prepared");
    }

    /// <returns>The start mark. It precedes the panic, so a delay can only lengthen a result.</returns>
    public async Task<long> PanicAsync()
    {
        var mark = Stopwatch.GetTimestamp();
        await guest.SendAsync("");
        return mark;
    }

    public Task ConfirmPanicAsync() => guest.WaitAsync(guest.Console, "Kernel panic - not syncing: sysrq");

    public ValueTask DisposeAsync() => guest.DisposeAsync();
}
