using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Install;

/// <summary>Three nodes configured by <c>rasctl init</c>. Node n3 is a clean guest or a third process.</summary>
internal sealed class TlsCluster(Options options) : IAsyncDisposable
{
    private readonly string directory = Directory
        .CreateDirectory(Path.Combine(Paths.Home, Path.GetRandomFileName()))
        .FullName;
    private readonly List<ChildProcess> peers = [];
    private readonly List<Guest> boots = [];

    /// <summary>The command that runs "rasd" or "rasctl" outside the guest.</summary>
    public Func<string, string[]> Program { get; set; } =
        name => [name == "rasd" ? Programs.HostRasd : Programs.Rasctl];
    public List<LineLog> Logs { get; } = [];
    public Guest Guest => boots[^1];
    public Rasctl Rasctl => new([.. Program("rasctl"), "--timeout=60000", "--credentials", Bundle("admin")]);

    public string Bundle(string name) => Path.Combine(directory, "lab", name);

    public async Task StartOnLoopbackAsync()
    {
        await Network.CreateAsync();
        await InitAsync(node => $"127.0.0.{node}");
        for (var node = 1; node <= 3; node++)
        {
            StartPeer(node, []);
        }
    }

    /// <summary>Starts n1 and n2, and boots a copy of the disk with the packages and n3's bundle in /mnt.</summary>
    public async Task StartWithGuestAsync(string disk, string packages)
    {
        var network = new Network(directory);
        await Network.CreateAsync();
        await InitAsync(node => Network.Address(node, 0));
        for (var node = 1; node < Guest.Node; node++)
        {
            await network.AddPeerAsync(node);
            StartPeer(node, network.Enter(node));
        }

        await Child.RunAsync(
            "env",
            "-C",
            directory,
            "sh",
            "-ec",
            $"cp ../{disk} root.img; cp -r ../{packages} media; cp -a lab/n3 media/; mke2fs -q -t ext4 -d media data.img 128M"
        );
        await BootAsync();
    }

    public async Task BootAsync()
    {
        if (boots.Count > 0)
        {
            await Guest.DisposeAsync();
        }

        boots.Add(new Guest(new GuestSpec { Clean = true }, directory, boots.Count + 1, options.Verbose));
        Logs.AddRange(Guest.Console, Guest.Log);
        await Guest.BootAsync();
        await ShellAsync("SYSTEMD_COLORS=0 journalctl -f -b -u rasd -o cat >/dev/hvc1 2>&1 &");
    }

    /// <summary>Runs a script in Debian's shell. The agent's BusyBox would use its own dpkg, rpm and tar.</summary>
    public Task<string> ShellAsync(string script, TimeSpan? limit = null) =>
        Guest.RunAsync(
            $"PATH=/usr/local/bin:$PATH TERM=dumb SYSTEMD_PAGER= /bin/dash -ec '{script.Replace("'", @"'\''", StringComparison.Ordinal)}'",
            limit
        );

    public Task WaitHealthyAsync() =>
        Check.EventuallyAsync(async () =>
        {
            var status = await Rasctl.StatusAsync();
            Check.That(status.Master is not null, "the cluster has no master");
            Check.Equal(status.SupportedFeatureLevel, status.FeatureLevel, "feature level");
            Check.Equal("up up up", string.Join(' ', status.Members.Select(m => m.Health)), "health");
        });

    public Task WaitArmedAsync() =>
        Check.EventuallyAsync(async () =>
            Check.Equal("armed", (await Rasctl.StatusAsync())[Guest.Name].PanicReporting?.State, "panic reporting")
        );

    public Task MakeMasterAsync(string name) =>
        Check.EventuallyAsync(async () =>
        {
            if ((await Rasctl.StatusAsync()).Master != name)
            {
                await Rasctl.RunAsync("transfer", "--to", name);
            }
        });

    /// <summary>Waits until n3 has exactly one incident of this kind and text.</summary>
    public async Task<Incident> ExpectIncidentAsync(string kind, string message)
    {
        Incident[] found = [];
        await Check.EventuallyAsync(async () =>
        {
            var all = await Rasctl.IncidentsAsync();
            found =
            [
                .. all.Where(i => i.Kind == kind && (i.Message ?? "").Contains(message, StringComparison.Ordinal)),
            ];
            Check.That(
                found.Length == 1,
                $"expected one {kind} with \"{message}\", got [{string.Join("; ", all.AsEnumerable())}]"
            );
        });
        return found[0];
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in boots.Concat<IAsyncDisposable>(peers))
        {
            await process.DisposeAsync();
        }

        await Network.DeleteAsync();
    }

    private async Task InitAsync(Func<int, string> address)
    {
        var nodes = Enumerable.Range(1, 3).Select(node => $"n{node}={address(node)}");
        await Child.RunAsync([.. Program("rasctl"), "init", "--cluster", "lab", "--out", Bundle(""), .. nodes]);
        if (options.Profile != "calm")
        {
            return;
        }

        // The only departure from the manual: an emulated node can stall for many seconds.
        foreach (var path in Directory.GetFiles(Bundle(""), "topology.json", SearchOption.AllDirectories))
        {
            var topology = JsonNode.Parse(
                await File.ReadAllTextAsync(path),
                documentOptions: new() { CommentHandling = JsonCommentHandling.Skip }
            )!;
            topology["timing"] = new JsonObject { ["profile"] = "calm", ["heartbeats_missed"] = 20 };
            await File.WriteAllTextAsync(path, topology.ToJsonString());
        }
    }

    private void StartPeer(int node, string[] enter)
    {
        var bundle = Bundle($"n{node}");
        Rasd.NewBootId($"{bundle}/boot_id");
        Logs.Add(new LineLog($"n{node}", options.Verbose));

        // The overrides keep a peer away from this machine's directories, system bus and kernel log.
        string[] overrides = [$"--data={directory}/n{node}", $"--boot-id-file={bundle}/boot_id", "--sources", ""];
        var command = Program("rasd");
        var launch = Logs[^1].Launch with { Wrapper = [.. enter, .. command[..^1]] };
        peers.Add(Rasd.Start([$"--config={bundle}/rasd.json", .. overrides], launch, command[^1]));
    }
}
