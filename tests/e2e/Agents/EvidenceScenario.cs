using System.Net;
using System.Net.Sockets;
using System.Text;
using ClusterRas.E2e.Fixture;
using ClusterRas.Harness.Agents;

namespace ClusterRas.E2e.Agents;

/// <summary>Of three synthetic agents one panics, one hangs and one lives. conmand is real; console text and dump are synthetic.</summary>
internal static class EvidenceScenario
{
    private const string Hung = "synthetic00002";

    public static async Task<string> RunAsync(Site site)
    {
        var home = site.Cluster.Home;
        var dumps = Directory.CreateDirectory($"{home}/dumps").FullName;

        // One way of reading consoles for each back end.
        var consoles = site.Cluster.Etcd is null ? "--conman=127.0.0.1" : $"--conman-logs={home}/console.%N";
        site.Cluster.Flags = [consoles, $"--dump-dir={dumps}"];
        await site.StartAsync();
        using var serialPort = new TcpListener(IPAddress.Loopback, 0);
        serialPort.Start();
        await File.WriteAllTextAsync(
            $"{home}/conman.conf",
            $"""
            SERVER loopback=on tcpwrappers=off logdir="{home}"
            CONSOLE name="{Hung}" dev="{serialPort.LocalEndpoint}" log="console.%N"

            """
        );
        using var conmand = new ChildProcess(["/usr/sbin/conmand", "-F", "-c", $"{home}/conman.conf"]);
        using var console = await serialPort.AcceptSocketAsync().WaitAsync(Check.Limit);
        await site.Synthetic.GrowAsync(3);
        var (panicked, hung, live) = (site.Synthetic.All[0], site.Synthetic.All[1], site.Synthetic.All[2]);
        await site.ExpectUpAsync([panicked.Name, hung.Name, live.Name]);
        await PrintAsync("[  10.000000] synthetic console");
        await ShowsAsync(site, "synthetic console", "console", "tail", Hung);
        await PrintAsync("[  90.000000] Kernel panic - not syncing: seen only on the console");

        // A server that reads the last heartbeats late must not date them after the panic.
        var master = await site.Cluster.MasterAsync();
        var paused = site.Cluster[(master + 1) % SiteCluster.ServerCount];
        paused.Signal(Posix.Freeze);
        await site.Synthetic.Heartbeats.RoundAsync();
        await site.Synthetic.PowerOffAsync([panicked, hung]);
        var acks = await new PanicStorm([panicked], master, logKib: 0).RunAsync();
        await site.Synthetic.Heartbeats.RoundAsync();
        paused.Signal(Posix.Continue);
        var panic = $"{acks[panicked.Name].Incident}";
        var dump = Directory.CreateDirectory($"{dumps}/{panicked.Address}-{DateTime.UtcNow:yyyyMMddHHmm}").FullName;
        await File.WriteAllTextAsync($"{dump}/vmcore-incomplete", "synthetic dump");
        await File.WriteAllTextAsync(
            $"{dump}/vmcore-dmesg.txt",
            "[  90.000000] Kernel panic - not syncing: in the dump\n"
        );
        await FenceAsync(site, 0, $"{live.Name},", "--action=list");
        await FenceAsync(site, 1, "still sends heartbeats", $"--plug={live.Name}");
        await FenceAsync(site, 0, $"{panicked.Name} is down", $"--plug={panicked.Name}");
        await FenceAsync(site, 1, "no signed panic", $"--plug={Hung}");
        await ShowsAsync(site, "Saving the vmcore", "events", "show", panic);
        await ShowsAsync(site, "in the dump", "events", "cat", panic, "stack-trace");
        await ShowsAsync(site, "seen only on the console", "--json", "events", "list", "--victim", Hung);

        // Its address refuses connections, as it does early in the next boot.
        await PacketFilter.RestoreAsync([panicked.Address]);
        await ShowsAsync(site, "a kernel answers", "events", "show", panic);
        await FenceAsync(site, 1, "has answered at its address", $"--plug={panicked.Name}");

        await site.Rasctl.RunAsync("nodes", "remove", $"{panicked.Name},{Hung}");
        await Check.EventuallyAsync(async () =>
            Site.None("still open", (await site.Cluster.IncidentsAsync(0)).Where(one => one.CloseReason != "Operator"))
        );
        await site.Rasctl.RunAsync("ledger", "verify");
        return "console and dump attached; only the panicked agent was fenced, until its address answered";

        Task PrintAsync(string line) => console.SendAsync(Encoding.ASCII.GetBytes($"{line}\r\n"));
    }

    public static Task ShowsAsync(Site site, string expected, params string[] args) =>
        Check.EventuallyAsync(async () =>
            Check.Contains(expected, (await Command.RunAsync([.. site.Cluster.Rasctl, .. args])).Summary, "rasctl")
        );

    public static Task FenceAsync(Site site, int exitCode, string expected, string argument)
    {
        // A refusal takes the whole timeout, and a busy host needs a longer one to get any answer.
        var timeout = 0;
        return Check.EventuallyAsync(async () =>
        {
            var run = await Command.RunAsync([
                .. new[] { "bash", "-c", "exec -a fence_clusterras \"$@\"", "-", Programs.Rasctl, argument },
                $"--credentials={site.Cluster.AdminCredentials}",
                $"--timeout={timeout += 2}",
                "--max-age=600",
            ]);
            if (run.ExitCode == 0 && exitCode != 0)
            {
                throw new InvalidOperationException($"fenced without proof: {run.Summary}");
            }

            Check.Equal(exitCode, run.ExitCode, run.Summary);
            Check.Contains(expected, run.Output + run.Error, "fence_clusterras");
        });
    }
}
