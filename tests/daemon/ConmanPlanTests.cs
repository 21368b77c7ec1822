using System.Diagnostics;

namespace ClusterRas.Daemon.Tests;

/// <summary>Real conmand processes run a plan, in network and process namespaces of their own.</summary>
public sealed class ConmanPlanTests : IDisposable
{
    // The telnet console "up" connects to a listener of the test; nothing else in the namespace answers.
    private const string Script = """
        ip link set lo up
        /usr/bin/python3 -c 'import signal, socket; s = socket.create_server(("127.0.0.1", 7001)); open("ready", "w"); signal.pause()' &
        cat >consoles.csv <<'END'
        name,type,address,user,password,key,cipher,seropts
        up,telnet,127.0.0.1:7001
        down,telnet,127.0.0.1:7002
        tty,serial,/dev/ptmx,,,,,"57600,8n1"
        unplugged,serial,/dev/no-such-port
        sol,ipmi,127.0.0.2,root,"twenty,bytes'""exact!",0x00ff,3
        tool,ipmitool,127.0.0.3,root,hunter2
        END
        "$0" console plan consoles.csv --out plan --daemons 2 --log-dir logs >/dev/null
        check() { "$0" console check plan --inventory consoles.csv --timeout 30000 | cut -d: -f2- | sed "s/^[0-9:]*/$1/"; }
        check stopped
        until [ -e ready ]; do sleep 0.05; done
        for unit in plan/*.service; do $(sed -n 's/^ExecStart=//p' "$unit") 2>>conmand.log & done
        for port in 7890 7891; do until conman -d 127.0.0.1:$port -q >>loaded 2>/dev/null; do sleep 0.05; done; done
        echo "loaded $(sort loaded | xargs)"
        echo "rejected $(grep -c CONFIG conmand.log)"
        until grep -qs 'connected to' logs/up.log; do sleep 0.05; done
        sed -i /tool/d consoles.csv
        "$0" console plan consoles.csv --out plan >/dev/null
        check running
        """;

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("conman-");

    [Fact]
    public async Task ConmandLoadsEveryType_AndCheckReportsItsState()
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/conmand"), "no conmand here: apt-get install conman");
        Assert.SkipUnless((await RunAsync("ip link set lo up")).Status == 0, "needs user namespaces and iproute2");

        var (status, output) = await RunAsync(Script);

        status.ShouldBe(0, output);
        output
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => string.Join(':', line.Split(':').Take(2)))
            .ShouldBe(
                [
                    "stopped unreachable: conmand at 127.0.0.1",
                    "stopped unreachable: conmand at 127.0.0.1",
                    "stopped 6, errors: 2, warnings",
                    "loaded down sol tool tty up",
                    "rejected 1",
                    "running missing: unplugged",
                    "running stale: tool",
                    "running disconnected: down",
                    "running disconnected: sol",
                    "running 5, errors: 4, warnings",
                ],
                ignoreOrder: true,
                output
            );
    }

    [Fact]
    public async Task ConmandWhoseListOverflowsItsReply_IsStillFollowedAndChecked()
    {
        Assert.SkipUnless(File.Exists("/usr/sbin/conmand"), "no conmand here: apt-get install conman");
        Assert.SkipUnless((await RunAsync("ip link set lo up")).Status == 0, "needs user namespaces and iproute2");

        var (status, output) = await RunAsync(
            $$"""
            ip link set lo up
            console() { echo "console name=\"$1\" dev=\"127.0.0.1:7002\""; }
            { echo 'server loopback=on'; console n1; seq -f "c%04g.$(printf %0900d 0)" 150 | while read -r name; do console "$name"; done; } >conman.conf
            { cat conman.conf; console c0001.stale; console other; } >served.conf
            /usr/sbin/conmand -F -c served.conf 2>conmand.log &
            until conman -d 127.0.0.1 -q n1 >/dev/null 2>&1; do sleep 0.05; done
            conman -d 127.0.0.1 -q >/dev/null 2>&1 || echo overflows
            "$0" console check conman.conf --timeout 30000 | grep -oE '(stale|missing|unreachable): [^:]*' || true
            echo '{"version": 1, "cluster": "lab", "nodes": [{"name": "n1", "addresses": ["127.0.0.1"]}]}' >topology.json
            "$0" key create key >/dev/null
            '{{Programs.Rasd}}' --topology topology.json --node n1 --data data --sources kdump --cluster-key key --conman 127.0.0.1 >rasd.log 2>&1 &
            until grep -qs 'serial.following\|Cannot follow' rasd.log; do kill -0 $! || { cat rasd.log; exit 1; }; sleep 0.05; done
            grep -o 'followed at .*\|no valid reply' rasd.log | sed 's/ at .*: / /'
            """
        );

        status.ShouldBe(0, output);
        output.ShouldBe("overflows\nstale: c0001.stale\nstale: other\nfollowed 1\n");
    }

    public void Dispose() => folder.Delete(recursive: true);

    private async Task<(int Status, string Output)> RunAsync(string script)
    {
        using var process = Process.Start(
            new ProcessStartInfo(
                "unshare",
                ["-rnp", "--kill-child", "--mount-proc", "sh", "-ec", $"exec 2>&1\n{script}", Programs.Rasctl]
            )
            {
                WorkingDirectory = folder.FullName,
                RedirectStandardOutput = true,
            }
        )!;
        using var limit = new CancellationTokenSource(RealCluster.Patience);
        await using var kill = limit.Token.Register(process.Kill);
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, output);
    }
}
