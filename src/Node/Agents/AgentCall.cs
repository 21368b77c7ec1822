using System.Net;
using System.Threading.RateLimiting;
using ClusterRas.Evidence.Store;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Agents;

/// <summary>The statuses, bounds and conversions that the Agents RPCs share.</summary>
internal static class AgentCall
{
    /// <summary>How long a call waits for its turn and its commit.</summary>
    public static readonly TimeSpan CommitWithin = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan AgeMax = TimeSpan.FromDays(3650);

    public static RpcException Invalid(string reason) => new(new Status(StatusCode.InvalidArgument, reason));

    public static RpcException Denied(string reason) => new(new Status(StatusCode.PermissionDenied, reason));

    public static RpcException Refused(string reason) => new(new Status(StatusCode.FailedPrecondition, reason));

    public static RpcException Unavailable(string reason) => new(new Status(StatusCode.Unavailable, reason));

    public static RpcException Busy(string reason) => new(new Status(StatusCode.ResourceExhausted, reason));

    public static void RequireMaster(CurrentTopology currentTopology)
    {
        if (currentTopology.Master is null)
        {
            throw Unavailable("this server knows of no master");
        }
    }

    public static ConcurrencyLimiter Limiter(int running, int waiting) =>
        new(new() { PermitLimit = running, QueueLimit = waiting });

    /// <summary>Runs an operation in its turn, and gives up after <paramref name="timeout"/>.</summary>
    public static async Task<T> RunAsync<T>(
        this ConcurrencyLimiter limiter,
        TimeSpan timeout,
        Func<CancellationToken, Task<T>> run,
        CancellationToken stop
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
        limit.CancelAfter(timeout);
        try
        {
            using var turn = await limiter.AcquireAsync(1, limit.Token);
            return turn.IsAcquired
                ? await run(limit.Token)
                : throw Busy("too many agents' calls are waiting at this server");
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw Unavailable($"the cluster has not answered within {timeout.TotalSeconds} s");
        }
    }

    /// <summary>The start of a text, without control characters.</summary>
    public static string Line(string text, int maxBytes) =>
        string.Concat(AttachmentBounds.Head(text, maxBytes).Where(static letter => !char.IsControl(letter)));

    public static TimeSpan Age(ulong ms) => TimeSpan.FromMilliseconds(Math.Min(ms, AgeMax.TotalMilliseconds));

    /// <summary>One of the node's boots, with the counter in the log if that has the boot.</summary>
    public static BootIdentity Read(V1.Life? wire, NodeBoots boots)
    {
        var boot = new BootId(new UInt128(wire?.BootHigh ?? 0, wire?.BootLow ?? 0));
        return boot == default || wire!.Tag > BootIdentity.CounterMax
                ? throw Invalid($"a boot needs an id, and a counter of at most {BootIdentity.CounterMax}")
            : boot == boots.Current.Id ? boots.Current
            : boots.Previous is { } previous && boot == previous.Id ? previous
            : new BootIdentity(boot, (int)wire.Tag);
    }

    public static (BootDetails Details, long UptimeMs) Read(V1.BootDetails wire)
    {
        var details = new BootDetails(Field(wire.Kernel), wire.Taint, Field(wire.Model), Field(wire.Firmware))
        {
            AgentVersion = Field(wire.AgentVersion),
            SystemUuid = Field(wire.SystemUuid),
        };
        return (details, (long)Age(wire.UptimeMs).TotalMilliseconds);

        static string Field(string text) => Line(text, BootDetails.MaxFieldBytes);
    }

    public static V1.Life Write(BootIdentity boot) =>
        new()
        {
            BootHigh = (ulong)(boot.Id.Value >> 64),
            BootLow = (ulong)boot.Id.Value,
            Tag = (uint)boot.Counter,
        };

    /// <summary>The spelling that the log has for an address.</summary>
    public static string HostOf(IPAddress address) =>
        HostPort.TryParse(new IPEndPoint(address, 1).ToString(), out var place) ? place.Host : address.ToString();
}
