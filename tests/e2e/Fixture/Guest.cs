using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace ClusterRas.E2e.Fixture;

/// <summary>One boot of the QEMU guest: its serial console, its rasd log and a root shell.</summary>
internal sealed class Guest(GuestSpec spec, string directory, int boot, bool verbose) : IAsyncDisposable
{
    public const int Node = 3;
    public const string Name = "n3";

    private readonly LineLog replies = new("agent");
    private readonly LineLog qmpReplies = new("qmp");
    private readonly List<IDisposable> sockets = [];
    private readonly List<Task> readers = [];
    private ChildProcess? qemu;
    private int attachedAt;
    private Stream agent = Stream.Null;
    private Stream qmp = Stream.Null;

    public LineLog Console { get; } = new($"{Name}-boot{boot}-console", verbose);
    public LineLog Log { get; } = new($"{Name}-boot{boot}-rasd", verbose);

    /// <summary>The kernel's boot id, as rasctl prints it.</summary>
    public string BootId { get; private set; } = "";

    public GuestSpec Spec => spec;

    public bool HasStopped => qemu is null || qemu.Completion.IsCompleted;

    /// <summary>Boots until the shell answers and both rails are configured.</summary>
    public async Task BootAsync()
    {
        string[] vlan = spec.IsTagged ? ["tagged0", "untagged0", "tagged1", "untagged1"] : [];
        var channels = vlan.Concat(["agent", "log", "qmp"]).ToDictionary(name => name, AcceptAsync);
        qemu = new ChildProcess(Qemu.Command(spec, directory), Console.Launch);
        await UntilAsync(() => channels.Values.All(channel => channel.IsCompleted), "QEMU to connect");
        sockets.AddRange(await Task.WhenAll(channels.Values));
        agent = await channels["agent"];
        qmp = await channels["qmp"];
        readers.AddRange(qmpReplies.ReadAsync(qmp), replies.ReadAsync(agent), Log.ReadAsync(await channels["log"]));
        foreach (var pair in vlan.Chunk(2))
        {
            readers.Add(VlanPort.RunAsync(await channels[pair[0]], await channels[pair[1]]));
        }

        await WaitAsync(qmpReplies, "QMP");
        await QmpAsync("qmp_capabilities");
        await AttachAsync();
    }

    /// <summary>Waits for the shell of the next kernel in this QEMU process, and configures its rails.</summary>
    public async Task AttachAsync()
    {
        await WaitAsync(replies, "@ready", attachedAt);
        attachedAt = replies.Lines.Length;
        BootId = await RunAsync("tr -d - </proc/sys/kernel/random/boot_id");
        await RunAsync("ip link set lo up; for f in /proc/sys/net/ipv6/conf/*/accept_dad; do echo 0 >$f; done");
        foreach (var rail in Network.Rails)
        {
            await ConfigureRailAsync(rail);
        }
    }

    /// <summary>Puts the rail's address on ethN, or on a bond, VLAN or bridge named railN above it.</summary>
    public Task ConfigureRailAsync(int rail)
    {
        var (nic, upper) = ($"eth{rail}", $"rail{rail}");
        var create = spec.Link switch
        {
            LinkKind.Bond =>
                $"modprobe bonding max_bonds=0 mode=active-backup; ip link add {upper} type bond; ip link set {nic} master {upper}",
            LinkKind.Bridge => $"modprobe bridge; ip link add {upper} type bridge; ip link set {nic} master {upper}",
            LinkKind.Vlan => $"modprobe 8021q; ip link add link {nic} name {upper} type vlan id {VlanPort.Id}",
            LinkKind.VlanOnBridge =>
                $"modprobe -a bridge 8021q; ip link add br{rail} type bridge; ip link set {nic} master br{rail}; ip link set br{rail} up\n"
                    + $"ip link add link br{rail} name {upper} type vlan id {VlanPort.Id}",
            _ => "",
        };
        return RunAsync($"{create}\nip link set {nic} up\n{Network.Configure(Node, rail, create == "" ? nic : upper)}");
    }

    /// <summary>Runs a shell script that must succeed and returns its output.</summary>
    public async Task<string> RunAsync(string script, TimeSpan? limit = null)
    {
        var from = replies.Lines.Length;
        await SendAsync(script);
        await UntilAsync(() => replies.Find("^@exit ", from) is not null, $"`{script}`", limit);
        var lines = replies.Lines[from..];
        var output = string.Join('\n', lines[..^1]).Trim();
        Check.That(lines[^1] == "@exit 0", $"`{script}` failed in the guest: {output}");
        return output;
    }

    /// <summary>Starts the script that ends this boot.</summary>
    public async Task SendAsync(string script) =>
        await agent.WriteAsync(Encoding.ASCII.GetBytes(Convert.ToBase64String(Encoding.UTF8.GetBytes(script)) + "\n"));

    /// <summary>Runs a QEMU monitor command that must succeed.</summary>
    public async Task QmpAsync(string command, object? arguments = null)
    {
        var from = qmpReplies.Lines.Length;
        await qmp.WriteAsync(
            JsonSerializer.SerializeToUtf8Bytes(new { execute = command, arguments = arguments ?? new { } })
        );
        var reply = await WaitAsync(qmpReplies, """^\{"(return|error)".*""", from);
        Check.That(reply.Groups[1].Value == "return", $"QMP {command}: {reply}");
    }

    public Task WaitQmpEventAsync(string name) => WaitAsync(qmpReplies, $"\"event\": \"{name}\"");

    /// <summary>Writes a small file that only root can read.</summary>
    public Task WriteFileAsync(string path, byte[] content) =>
        RunAsync($"umask 077; echo {Convert.ToBase64String(content)} | base64 -d >{path}");

    public async Task<Match> WaitAsync(LineLog log, string pattern, int from = 0)
    {
        await UntilAsync(() => log.Find(pattern, from) is not null, $"/{pattern}/ in {log.Name}");
        return log.Find(pattern, from)!;
    }

    /// <summary>Waits until the kernel itself resets or powers off the machine.</summary>
    public async Task WaitStoppedAsync()
    {
        await Check.UntilAsync(() => HasStopped, "the guest kernel to reset or power off");
        Check.Equal(0, qemu?.ExitCode, "QEMU's exit code");
    }

    public async ValueTask DisposeAsync()
    {
        if (qemu is not null)
        {
            await qemu.DisposeAsync();
            qemu = null;
        }

        await Task.WhenAll(readers);
        sockets.ForEach(socket => socket.Dispose());
    }

    private async Task UntilAsync(Func<bool> condition, string what, TimeSpan? limit = null)
    {
        await Check.UntilAsync(() => HasStopped || condition(), what, limit);
        Check.That(condition(), $"the guest stopped while waiting for {what}");
    }

    private async Task<NetworkStream> AcceptAsync(string name)
    {
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        sockets.Add(listener);
        listener.Bind(new UnixDomainSocketEndPoint(Path.Combine(directory, name)));
        listener.Listen();
        return new NetworkStream(await listener.AcceptAsync(), ownsSocket: true);
    }
}
