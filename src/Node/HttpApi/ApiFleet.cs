using ClusterRas.Etcd;
using ClusterRas.Etcd.Fleet;
using ClusterRas.Fabric;
using ClusterRas.Local;
using Grpc.Core;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes about all clusters on this cluster's etcd. Their callers share one read of etcd every two seconds.</summary>
internal sealed class ApiFleet(NodeOptions options) : IDisposable
{
    private const int IncidentsMax = 100;

    /// <summary>No RPC serves the fleet, because rasctl reads etcd itself. This one gives the role.</summary>
    private const string LikeRpc = "Cluster/GetStatus";

    private readonly SharedResult<IReadOnlyList<PublishedCluster>> reading = new(FleetPublisher.Interval);
    private EtcdConnection? etcd;

    public ApiRoute[] Routes =>
        [
            new("GET", "/fleet", LikeRpc, "", StatusAsync),
            new("GET", "/fleet/incidents", LikeRpc, "signature", IncidentsAsync),
        ];

    public void Dispose() => etcd?.Dispose();

    private async Task<string> StatusAsync(ApiRequest request) => FleetStatus.Of(await ReadAsync(request)).ToJson();

    private async Task<string> IncidentsAsync(ApiRequest request)
    {
        var signature = request.Text("signature");
        if (SignatureFilter.Refusal(signature) is { } refusal)
        {
            throw ApiError.Invalid(refusal);
        }

        var clusters = await ReadAsync(request);
        return FleetEvents.Of(clusters, HasSignature, IncidentsMax).ToJson();

        bool HasSignature(FleetIncident incident) =>
            incident.Signature.StartsWith(signature, StringComparison.OrdinalIgnoreCase);
    }

    private async Task<IReadOnlyList<PublishedCluster>> ReadAsync(ApiRequest request)
    {
        var settings = options.Etcd
            ?? throw new RpcException(new(StatusCode.NotFound, "a fleet needs the etcd back end"));
        try
        {
            return await reading.GetAsync(
                () => new FleetDirectory(etcd ??= new(settings)).ReadAsync(CancellationToken.None),
                request.Call.CancellationToken
            );
        }
        catch (EtcdException error)
        {
            throw new RpcException(new(StatusCode.Unavailable, error.Message));
        }
    }
}
