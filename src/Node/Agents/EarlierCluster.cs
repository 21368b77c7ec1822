using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Agents;

/// <summary>Notices from an agent's last join that these servers were emptied, which they cannot tell from a first start.</summary>
internal sealed class EarlierCluster(NodeOptions options, CurrentTopology currentTopology, ClusterClient cluster)
{
    /// <summary>Commits the loss before the agent joins, so that none of its incidents gets an id of the lost ledger.</summary>
    public async Task RecordAsync(V1.AgentJoinRequest join, CancellationToken stop)
    {
        var state = currentTopology.State;
        if (state.FeatureLevel == FeatureLevels.Initial)
        {
            // A join would replace the agent's proof before the log can record it.
            throw AgentCall.Unavailable("this server is catching up with the master");
        }

        if (
            state is not { LostHistory.ReplacesLedger: false, FeatureLevel: >= FeatureLevels.HistoryLoss }
            || ProvenBy(join.Previous) is not { } earlier
        )
        {
            return;
        }

        var why = $"{join.Name} was an agent of the earlier cluster {earlier}";
        var loss = new EntryPayload.LedgerLost(new("rasd", why, ClusterTime.UnixMs));
        var policy = CommitPolicy.Repeatable.Within(AgentCall.CommitWithin);
        if (await cluster.CommitAsync(loss, policy, stop) is { IsCommitted: false } failed)
        {
            throw AgentCall.Unavailable(failed.Reason);
        }
    }

    /// <summary>Another cluster with this one's name and key; null: the join proves none.</summary>
    private ClusterId? ProvenBy(V1.PreviousJoin? previous) =>
        previous?.Cluster == currentTopology.Topology.Cluster
        && UInt128.TryParse(
            previous.ClusterId,
            NumberStyles.AllowHexSpecifier,
            CultureInfo.InvariantCulture,
            out var id
        )
        && new ClusterId(id) is var earlier
        && earlier != AgentCredentials.ClusterOf(currentTopology.State)
        && AgentCredentials.IsSigned(previous.Credential, earlier, options.ClusterKeys)
            ? earlier
            : null;
}
