using ClusterRas.Etcd;
using ClusterRas.Etcd.Fleet;
using ClusterRas.Fabric;
using ClusterRas.Local;
using Grpc.Core;
using static ClusterRas.Node.HttpApi.ApiRoute;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes about all clusters on this cluster's etcd. Their callers share one read of etcd every two seconds.</summary>
internal sealed class ApiFleet(NodeOptions options) : IApiRoutes, IDisposable
{
    private const int IncidentsMax = 100;

    /// <summary>No RPC serves the fleet, because rasctl reads etcd itself. This one gives the role.</summary>
    private const string LikeRpc = "Cluster/GetStatus";

    private readonly SharedResult<IReadOnlyList<PublishedCluster>> reading = new(FleetPublisher.Interval);
    private EtcdConnection? etcd;

    public ApiRoute[] Routes =>
        [
            Get("/fleet", LikeRpc, given => given, GetFleetAsync, (_, reply) => reply.ToJson()),
            Get(
                "/fleet/incidents",
                LikeRpc,
                given => new IncidentsQuery(given),
                ListFleetIncidentsAsync,
                (_, reply) => reply.ToJson()
            ),
        ];

    public void Dispose() => etcd?.Dispose();

    /// <summary>Show all clusters that share this cluster's etcd. The status is 404 without etcd.</summary>
    private async Task<FleetStatus> GetFleetAsync(ApiValues _, ApiRequest request) =>
        FleetStatus.Of(await ReadAsync(request));

    /// <summary>List up to 100 incidents of those clusters, open ones first.</summary>
    private async Task<FleetEvents> ListFleetIncidentsAsync(IncidentsQuery query, ApiRequest request)
    {
        if (SignatureFilter.Refusal(query.Signature) is { } refusal)
        {
            throw ApiError.Invalid(refusal);
        }

        var clusters = await ReadAsync(request);
        return FleetEvents.Of(clusters, HasSignature, IncidentsMax);

        bool HasSignature(FleetIncident incident) =>
            incident.Signature.StartsWith(query.Signature, StringComparison.OrdinalIgnoreCase);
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

    private sealed class IncidentsQuery(ApiValues given)
    {
        public string Signature { get; } = given.Text(About.Signature);
    }
}
