using ClusterRas.Fabric;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;

namespace ClusterRas.Etcd;

/// <summary>Finds out whether etcd would take a write to a cluster's log, without changing a key or adding a revision.</summary>
public sealed class EtcdWriteProbe(EtcdConnection etcd, string cluster)
{
    private const int WarnAtPercent = 80;

    private HealthProblem? last;

    /// <summary>Null: it would. If etcd does not answer, which the core reports, the previous result stands.</summary>
    /// <param name="node">The asking node.</param>
    public async Task<HealthProblem?> CheckAsync(string node, CancellationToken stop)
    {
        // etcd checks the quota, alarms and permissions for both branches. No key has a negative version.
        var key = ByteString.CopyFromUtf8(EtcdKeys.Cluster(etcd.Settings.Prefix, cluster) + "probe");
        var request = new TxnRequest
        {
            Compare =
            {
                new Compare
                {
                    Key = key,
                    Target = Compare.Types.CompareTarget.Version,
                    Version = -1,
                },
            },
            Success = { new RequestOp { RequestPut = new() { Key = key } } },
        };
        try
        {
            await etcd.TxnAsync(request, stop);
        }
        catch (EtcdException error)
        {
            if (
                error.Code is StatusCode.ResourceExhausted or StatusCode.PermissionDenied or StatusCode.DataLoss
                && QuorumDiagnosis.OfEtcd(node, hasMaster: true, error.Message) is { } outage
            )
            {
                last = HealthProblem.Critical("etcd_unavailable", node, outage.Cause, outage.Fix);
            }

            return last;
        }

        return last = await CheckSpaceAsync(node, stop);
    }

    private async Task<HealthProblem?> CheckSpaceAsync(string node, CancellationToken stop)
    {
        try
        {
            var status = await etcd.InvokeAsync(
                (invoker, options) =>
                    new Maintenance.MaintenanceClient(invoker).StatusAsync(new StatusRequest(), options),
                stop
            );

            // Before 3.6, etcd does not tell its quota.
            return status.DbSizeQuota > 0 && status.DbSize * 100 / status.DbSizeQuota is >= WarnAtPercent and var used
                ? HealthProblem.Warning(
                    "etcd_quota",
                    node,
                    $"etcd has used {used}% of its space quota; when it is full, nothing is acked",
                    "run etcdctl compact and etcdctl defrag, or raise etcd's --quota-backend-bytes"
                )
                : null;
        }
        catch (EtcdException)
        {
            // Some releases tell only the root role.
            return null;
        }
    }
}
