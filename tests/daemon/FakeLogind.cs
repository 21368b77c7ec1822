using System.Collections.Concurrent;
using System.Diagnostics;
using System.IO.Pipes;
using Tmds.DBus.Protocol;

namespace ClusterRas.Daemon.Tests;

/// <summary>A fake login1 service on a private, real dbus-daemon. Its locks are pipes, as logind's are.</summary>
internal sealed class FakeLogind(string folder) : IPathMethodHandler, IDisposable
{
    private const string DaemonPath = "/usr/bin/dbus-daemon";

    private Process? daemon;
    private DBusConnection? bus;
    private volatile bool shuttingDown;
    private volatile string scheduled = "";

    public string Address => $"unix:path={folder}/bus";

    public string Path => "/org/freedesktop/login1";

    public bool HandlesChildPaths => false;

    public int Version { get; set; } = 252;

    public ulong DelayLimitMicroseconds { get; set; } = ulong.MaxValue;

    /// <summary>One task per lock granted. It completes when every copy of the descriptor is closed.</summary>
    public ConcurrentQueue<Task> Locks { get; } = [];

    /// <summary>The bus name of the last client that took a lock.</summary>
    public string? Client { get; private set; }

    public async Task StartBusAsync()
    {
        Assert.SkipUnless(File.Exists(DaemonPath), "dbus-daemon is missing; run build/install-test-tools Daemon");
        await File.WriteAllTextAsync(
            $"{folder}/bus.conf",
            $"""
            <busconfig><listen>{Address}</listen><policy context="default">
            <allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/>
            </policy></busconfig>
            """
        );
        File.Delete($"{folder}/bus");
        daemon = Process.Start(
            new ProcessStartInfo(DaemonPath, [$"--config-file={folder}/bus.conf", "--nofork", "--print-address"])
            {
                RedirectStandardOutput = true,
            }
        )!;
        (await daemon.StandardOutput.ReadLineAsync().WaitAsync(RealCluster.Patience)).ShouldNotBeNull();
    }

    /// <summary>Starts the service, or restarts it.</summary>
    public async Task StartServiceAsync()
    {
        if (bus is not null)
        {
            await bus.ReleaseNameAsync("org.freedesktop.login1");
            bus.Dispose();
        }

        bus = new DBusConnection(Address);
        await bus.ConnectAsync();
        bus.AddMethodHandler(this);
        await bus.RequestNameAsync("org.freedesktop.login1", RequestNameOptions.None);
    }

    public void Announce(string type, bool starting = true)
    {
        shuttingDown = starting;
        if (Version >= 255)
        {
            Signal(bus!, null, starting, type);
        }
        else
        {
            scheduled = type;
        }

        Signal(bus!, null, starting, null);
    }

    /// <param name="type">Null: the signal without metadata.</param>
    public void Signal(DBusConnection from, string? to, bool starting, string? type)
    {
        using var writer = from.GetMessageWriter();
        var (name, signature) = type is null
            ? ("PrepareForShutdown", "b")
            : ("PrepareForShutdownWithMetadata", "ba{sv}");
        writer.WriteSignalHeader(to, Path, "org.freedesktop.login1.Manager", name, signature);
        writer.WriteBool(starting);
        if (type is not null)
        {
            writer.WriteDictionary(new Dictionary<string, VariantValue> { ["type"] = type });
        }

        from.TrySendMessage(writer.CreateMessage()).ShouldBeTrue();
    }

    public ValueTask HandleMethodAsync(MethodContext context)
    {
        var body = context.Request.GetBodyReader();
        var (first, second) = (body.ReadString(), body.ReadString());
        if (context.Request.MemberAsString == "Get")
        {
            using var writer = context.CreateReplyWriter("v");
            writer.WriteVariant(
                second switch
                {
                    "PreparingForShutdown" => VariantValue.Bool(shuttingDown),
                    "InhibitDelayMaxUSec" => VariantValue.UInt64(DelayLimitMicroseconds),
                    "ScheduledShutdown" => VariantValue.Struct(scheduled, 0UL),
                    _ => throw new NotSupportedException(second),
                }
            );
            context.Reply(writer.CreateMessage());
        }
        else if (
            !shuttingDown
            && (context.Request.MemberAsString, first, body.ReadString(), body.ReadString())
                is ("Inhibit", "shutdown", _, "delay")
        )
        {
            var pipe = new AnonymousPipeServerStream(PipeDirection.In);
            using var writer = context.CreateReplyWriter("h");
            writer.WriteHandle(pipe.ClientSafePipeHandle);
            Client = context.Request.SenderAsString;
            Locks.Enqueue(ClosedAsync(pipe));
            context.Reply(writer.CreateMessage());
        }
        else
        {
            context.ReplyError("org.freedesktop.login1.OperationInProgress", "no lock is granted");
        }

        return default;
    }

    /// <summary>Kills the bus; it can be started again.</summary>
    public void Dispose()
    {
        daemon?.Kill();
        daemon?.WaitForExit();
        daemon?.Dispose();
        bus?.Dispose();
        (daemon, bus) = (null, null);
    }

    private static async Task ClosedAsync(AnonymousPipeServerStream pipe)
    {
        using (pipe)
        {
            await pipe.CopyToAsync(Stream.Null);
        }
    }
}
