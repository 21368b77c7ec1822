using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ClusterRas.E2e.Fixture;
using ClusterRas.E2e.Panic;

namespace ClusterRas.E2e.Kdump;

/// <summary>drgn and crash on real dumps. The <c>debug-kernel</c> script provides the symbols.</summary>
internal static class AnalysisScenarios
{
    private static readonly Trigger SysrqWithBlockedTasks = Trigger.Sysrq with
    {
        Command = $"""
            fsfreeze --freeze /
            for file in /a /b; do
                touch $file &
                until grep -q percpu_rwsem_wait /proc/$!/stack; do sleep 0.1; done
            done
            {Trigger.Sysrq.Command}
            """,
    };

    private static readonly GuestSpec Debian = DumpScenarios.Debian with
    {
        HostPackages = [.. DumpScenarios.Debian.HostPackages, "python3-drgn", "crash"],
    };

    public static IReadOnlyList<Scenario> All =>
        [
            new("analysis", "drgn and crash find the source line; no symbols; truncated dumps", OnPeerAsync)
            {
                Guest = Debian with { Cpus = 2 },
                Cluster = new() { SetupAsync = PrepareHostAsync, PeerOptions = PeerOptions },
                EndsCluster = true,
            },
            new("analysis-local", "a node analyzes its own oops, under the shipped unit", UnderUnitAsync)
            {
                Guest = Debian,
                EndsCluster = true,
            },
        ];

    // A mount, because the cache may be in a home directory that the analysis user cannot enter.
    private static string Symbols => Path.Combine(Paths.Home, "mounted-symbols");

    private static async Task PrepareHostAsync(Cluster cluster)
    {
        await NfsServer.StartAsync(cluster);
        await Child.RunAsync("chmod", "a+x", Paths.Home);
        await Child.RunAsync("mount", "--mkdir", "--bind", Path.Combine(Paths.Home, "symbols"), Symbols);
    }

    /// <summary>n1 analyzes. n2 gets the further options that <see cref="RestartN2Async"/> has left.</summary>
    private static string[] PeerOptions(Cluster cluster, int node)
    {
        string[] analyze = [$"--dump-dir={NfsServer.DirectoryOf(cluster)}", "--dump-analysis"];
        var file = Path.Combine(cluster.Home, "n2.options");
        return node == 1 ? [.. analyze, $"--dump-symbol-dir={Symbols}"]
            : File.Exists(file) ? [.. analyze, .. File.ReadAllLines(file)]
            : [];
    }

    private static async Task RestartN2Async(Cluster cluster, params string[] options)
    {
        await File.WriteAllLinesAsync(Path.Combine(cluster.Home, "n2.options"), options);
        var from = cluster.PeerLog(2).Lines.Length;
        await cluster.KillPeerAsync(2);
        cluster.StartPeer(2);
        await Check.UntilAsync(() => cluster.PeerLog(2).Find(@"dump\.watching", from) is not null, "n2 to scan");
    }

    private static async Task<Outcome> OnPeerAsync(Cluster cluster)
    {
        var outcome = await DumpScenarios.CrashAsync(cluster, $"--nfs {NfsServer.Export}", SysrqWithBlockedTasks);
        var incident = outcome.Incident;
        await cluster.Guest.WaitStoppedAsync();
        var analysis = await ExpectAnalysisAsync(cluster, incident, "complete");
        var core = (string)analysis["location"]!;
        var delay = DateTime.UnixEpoch.AddMilliseconds((long)analysis["unix_ms"]!) - File.GetLastWriteTimeUtc(core);
        Console.WriteLine($"     attached {delay.TotalSeconds:0.0} s after the end of the dump");

        ExpectMatch(@"^Panicked in sysrq_handle_crash at drivers/tty/sysrq\.c:\d+", $"{analysis["summary"]}");
        var report = await cluster.Rasctl.RunAsync("events", "cat", $"{incident.Id}", "analysis");
        ExpectMatch(@"== Other CPUs ==\nCPU \d: .*\n  #0 ", report);
        ExpectMatch(@"2 tasks with this stack: touch .*(\n  #.*)+ percpu_rwsem_wait at kernel/", report);
        ExpectMatch(@"Total +[1-7]\d\d\.\d MiB(\n.*)+ MiB  rasd ", report);
        Check.That(!report.Contains("Cannot read", StringComparison.Ordinal), report);
        Check.That(!report.Contains("network access", StringComparison.Ordinal), report);

        await RestartN2Async(cluster);
        await ExpectRefusalAsync(cluster, incident, "n2", @"install linux-image-6\.1\.\S+-amd64-dbg\b");

        // Without its site packages Python has no drgn.
        var python = Path.Combine(Symbols, "python-without-drgn");
        await RestartN2Async(cluster, $"--dump-symbol-dir={Symbols}", $"--dump-analysis-python={python}");
        await Check.EventuallyAsync(async () => report = await AnalyzeAsync(cluster, incident, "n2"));
        ExpectMatch("Analyzed with crash: .*sysrq triggered crash", report);
        ExpectMatch(@"sysrq_handle_crash at \w+\n.*drivers/tty/sysrq\.c: \d+", report);

        await TruncatedAsync(cluster, incident, core);
        return outcome;
    }

    /// <summary>Only the flattened format shows its truncation without a debugger.</summary>
    private static async Task TruncatedAsync(Cluster cluster, Incident incident, string core)
    {
        await RestartN2Async(cluster, $"--dump-symbol-dir={Symbols}");
        const string script = """
            cd "$1"
            makedumpfile -R plain <"$0" >/dev/null
            mv "$0" flat
            for file in plain flat; do truncate -s $(($(stat -c %s $file) / 2)) $file; done
            mkdir n3-200001010000 n3-200001010001
            touch plain flat
            mv plain n3-200001010000/vmcore
            mv flat n3-200001010001/vmcore.flat
            """;
        var store = NfsServer.DirectoryOf(cluster);
        await Child.RunAsync("sh", "-ec", script, core, store);
        var failed = await ExpectAnalysisAsync(cluster, incident, "failed", "n3-200001010000");
        ExpectMatch("truncated", $"{failed["summary"]}");

        File.Delete(Path.Combine(store, "n3-200001010000/vmcore"));
        await ExpectRefusalAsync(cluster, incident, "n1", @"vmcore\.flat is truncated after \d+ bytes");
    }

    private static async Task<Outcome> UnderUnitAsync(Cluster cluster)
    {
        const string dumps = DumpScenarios.LocalDumps;
        var outcome = await DumpScenarios.CrashAsync(
            cluster,
            $"--local {dumps}",
            Trigger.Null with
            {
                Message = "BUG",
            }
        );
        var analyzing = Debian with
        {
            QemuOptions = "-m 4G -drive file=../analysis.img,format=raw,if=virtio,readonly=on",
            RasdOptions = $"--dump-dir {dumps} --dump-analysis",
            SetupAsync = async one =>
            {
                await Debian.SetupAsync!(one);
                await one.Guest.RunAsync(
                    $"""
                    mount -o ro /dev/vdc /mnt
                    /bin/cp -an /mnt/drgn/usr /
                    ln -s /mnt/symbols/usr/lib/debug /usr/lib/
                    chmod 600 {dumps}/*/dump.*
                    """
                );
            },
        };
        await cluster.RejoinAsync(analyzing, outcome.Incident);
        var analysis = await ExpectAnalysisAsync(cluster, outcome.Incident, "complete");
        ExpectMatch(@"^Crashed in write_to_null\S* \[e2e_fault\], task modprobe", $"{analysis["summary"]}");
        var report = await cluster.Rasctl.RunAsync("events", "cat", $"{outcome.Incident.Id}", "analysis");
        ExpectMatch(@"== Out-of-tree modules ==\ne2e_fault \(out-of-tree", report);
        Check.That(!report.Contains("network access", StringComparison.Ordinal), report);
        return outcome;
    }

    private static async Task<JsonNode> ExpectAnalysisAsync(
        Cluster cluster,
        Incident incident,
        string state,
        string? name = null
    )
    {
        var shown = "";
        var ended = await new Wait(Check.Limit * 3, 2000).TryAsync(async () =>
        {
            shown = await cluster.Rasctl.RunAsync("--node", "n1", "--json", "events", "show", $"{incident.Id}");
            return JsonNode.Parse(shown)!["attachments"]!
                .AsArray()
                .Where(one => (string?)one!["type"] == "analysis" && (string?)one["state"] != "running")
                .SingleOrDefault(one => name is null || (string?)one!["name"] == name);
        }) ?? throw new CheckFailedException($"no analysis has ended: {shown}");
        Check.Equal(state, (string?)ended["state"], $"state of \"{ended["summary"]}\"");
        Console.WriteLine($"     {ended["summary"]}");
        return ended;
    }

    private static Task<string> AnalyzeAsync(Cluster cluster, Incident incident, string node) =>
        cluster.Rasctl.RunAsync("events", "analyze", $"{incident.Id}", "--on", node);

    private static Task ExpectRefusalAsync(Cluster cluster, Incident incident, string node, string pattern) =>
        Check.EventuallyAsync(async () =>
        {
            string text;
            try
            {
                text = await AnalyzeAsync(cluster, incident, node);
            }
            catch (CheckFailedException refusal)
            {
                text = refusal.Message;
            }

            ExpectMatch($"(?s)exit code 1: .*{pattern}", text);
        });

    private static Match ExpectMatch(string pattern, string text)
    {
        var match = Regex.Match(text, pattern);
        Check.That(match.Success, $"expected /{pattern}/ in: {text}");
        return match;
    }
}
