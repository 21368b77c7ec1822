using ClusterRas.Ctl.Asking;
using ClusterRas.Fabric;
using ClusterRas.Schedulers;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Ctl.Schedulers;

/// <summary>The cluster as the handlers see it: through one server, and read-only.</summary>
internal sealed class ApiClusterAccess(ReachedNode asked) : IDeathEvidence
{
    private const string Advice = "check the cluster: rasctl status";

    public async Task<ClusterSnapshot?> ObserveAsync(string? node, CancellationToken stop)
    {
        // The nodes are read after the index, so that they are at least as new.
        var status = await CallAsync((client, call) => client.GetStatusAsync(new(), call), 0, stop)
            .ConfigureAwait(false);
        var listing = await Refusable(asked.ListNodesAsync(new() { Hosts = node ?? "" }, int.MaxValue, stop))
            .ConfigureAwait(false);
        var mutes = await CallAsync((client, call) => client.ListMutesAsync(new(), call), 0, stop)
            .ConfigureAwait(false);
        if (status.Master is not { HasNode: true } || !listing.HasAgeMs)
        {
            return null;
        }

        var maintained = mutes
            .Mutes.Where(static mute => mute.Maintenance)
            .Select(static mute => mute.NodeName.Length > 0 ? HostList.Parse(mute.NodeName) : null)
            .ToList();
        var nodes = listing.Nodes.Select(view =>
            ClusterNode.Of(view) with
            {
                InMaintenance = maintained.Exists(hosts => hosts?.Contains(view.Name) ?? true),
            }
        );
        return new(status.CommitIndex, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), [.. nodes]);
    }

    public Task<Incident> ReadIncidentAsync(ulong incident, CancellationToken stop) =>
        Refusable(asked.IncidentAsync(incident, stop));

    public Task<ConfirmDeathReply> ConfirmDeathAsync(string node, TimeSpan maxAge, CancellationToken stop)
    {
        var request = new ConfirmDeathRequest { NodeName = node, MaxAgeMs = (ulong)maxAge.TotalMilliseconds };
        return CallAsync((client, call) => client.ConfirmDeathAsync(request, call), 6, stop);
    }

    public Task<PowerReading> ReadPowerAsync(string node, CancellationToken stop)
    {
        var client = new SerialConsoles.SerialConsolesClient(asked.Channel);
        return CallAsync((_, call) => client.ReadPowerAsync(new() { NodeName = node }, call), 10, stop);
    }

    /// <summary>Null: there is no master, or this server's release has no controller.</summary>
    public async Task<SchedulerStatus?> ReadControllerAsync(CancellationToken stop)
    {
        try
        {
            var client = new Scheduler.SchedulerClient(asked.Channel);
            var deadline = DateTime.UtcNow.AddSeconds(10);
            return await client
                .GetSchedulerAsync(new(), deadline: deadline, cancellationToken: stop)
                .ConfigureAwait(false);
        }
        catch (RpcException error) when (!stop.IsCancellationRequested)
        {
            return error.StatusCode is StatusCode.Unimplemented or StatusCode.FailedPrecondition
                ? null
                : throw new SchedulerException(
                    $"cannot ask the master whether it runs the controller: {FailureWords.Of(error)}"
                );
        }
    }

    private static async Task<T> Refusable<T>(Task<T> call)
    {
        try
        {
            return await call.ConfigureAwait(false);
        }
        catch (RefusedException refused)
        {
            throw new SchedulerException(refused.Message.Replace("\n  ", "; ", StringComparison.Ordinal));
        }
    }

    private Task<T> CallAsync<T>(
        Func<Cluster.ClusterClient, CallOptions, AsyncUnaryCall<T>> call,
        int moreSeconds,
        CancellationToken stop
    ) => Refusable(asked.CallAsync(call, TimeSpan.FromSeconds(moreSeconds), Advice, stop));
}
