using System.Threading.Channels;
using Microsoft.Win32.SafeHandles;
using Tmds.DBus.Protocol;

namespace ClusterRas.Local.Sources.Logind;

/// <summary>A shutdown is starting or was cancelled.</summary>
/// <param name="Type">Such as "reboot"; null: the signal does not say.</param>
internal sealed record ShutdownSignal(bool Starting, string? Type);

/// <summary>A D-Bus connection to one logind process. See org.freedesktop.login1(5).</summary>
internal sealed class LogindClient(string address) : IDisposable
{
    private const string Service = "org.freedesktop.login1";
    private const string ObjectPath = "/org/freedesktop/login1";
    private const string Manager = "org.freedesktop.login1.Manager";
    private const uint SetCloseOnExec = 0x5451; // FIOCLEX

    private readonly DBusConnection bus = new(address);
    private readonly Channel<ShutdownSignal> signals = Channel.CreateBounded<ShutdownSignal>(
        new BoundedChannelOptions(64) { FullMode = BoundedChannelFullMode.DropOldest }
    );

    /// <summary>Completes when logind or the bus goes away.</summary>
    public ChannelReader<ShutdownSignal> Signals => signals.Reader;

    /// <summary>Connects and subscribes. The subscriptions end with the connection.</summary>
    public async Task ConnectAsync()
    {
        await bus.ConnectAsync();
        // Any call makes the bus start logind if it is not running yet.
        await IsShuttingDownAsync();
        var watcher = await bus.WatchNameOwnerAsync(Service);
        var owner = watcher.GetCurrentOwner() ?? throw new IOException("logind left the bus");
        await WatchAsync(owner, "PrepareForShutdownWithMetadata", ReadWithMetadata);
        await WatchAsync(owner, "PrepareForShutdown", static (message, _) =>
            new(message.GetBodyReader().ReadBool(), null)
        );
    }

    /// <summary>Takes a delay lock, which lasts until the handle is closed.</summary>
    public Task<SafeFileHandle> InhibitAsync()
    {
        using var writer = bus.GetMessageWriter();
        writer.WriteMethodCallHeader(Service, ObjectPath, Manager, "Inhibit", "ssss");
        writer.WriteString("shutdown");
        writer.WriteString("clusterras");
        writer.WriteString("Reporting the shutdown to the cluster");
        writer.WriteString("delay");
        return bus.CallMethodAsync(writer.CreateMessage(), ReadLock);
    }

    public async Task<bool> IsShuttingDownAsync() => (await GetAsync("PreparingForShutdown")).GetBool();

    public async Task<long> DelayLimitMsAsync() => (long)((await GetAsync("InhibitDelayMaxUSec")).GetUInt64() / 1000);

    /// <summary>The type of the pending shutdown, which logind also sets for an immediate one; empty: unknown.</summary>
    public async Task<string> ShutdownTypeAsync() => (await GetAsync("ScheduledShutdown")).GetItem(0).GetString();

    public void Dispose() => bus.Dispose();

    private static SafeFileHandle ReadLock(Message message, object? state)
    {
        var handle = message.GetBodyReader().ReadHandle<SafeFileHandle>();
        // A handler that inherited the descriptor would keep delaying the shutdown after the ack.
        _ = LibC.Control(handle, SetCloseOnExec, []);
        return handle;
    }

    private static ShutdownSignal ReadWithMetadata(Message message, object? state)
    {
        var body = message.GetBodyReader();
        var starting = body.ReadBool();
        return new(
            starting,
            body.ReadDictionaryOfStringToVariantValue().TryGetValue("type", out var type) ? type.GetString() : null
        );
    }

    private ValueTask<IDisposable> WatchAsync(string owner, string signal, MessageValueReader<ShutdownSignal> read) =>
        bus.WatchSignalAsync(
            owner,
            ObjectPath,
            Manager,
            signal,
            read,
            Receive,
            ObserverFlags.EmitAll,
            emitOnCapturedContext: false
        );

    private void Receive(Notification<ShutdownSignal> notification) =>
        _ = notification.HasValue ? signals.Writer.TryWrite(notification.Value) : signals.Writer.TryComplete();

    private Task<VariantValue> GetAsync(string property)
    {
        using var writer = bus.GetMessageWriter();
        writer.WriteMethodCallHeader(Service, ObjectPath, "org.freedesktop.DBus.Properties", "Get", "ss");
        writer.WriteString(Manager);
        writer.WriteString(property);
        return bus.CallMethodAsync(writer.CreateMessage(), static (message, _) =>
            message.GetBodyReader().ReadVariantValue()
        );
    }
}
