using ClusterRas.Node.Agents;
using ClusterRas.Security;

namespace ClusterRas.Node.Security;

/// <summary>Identifies the holder of an agent credential, which is valid only while its node is an agent of this cluster.</summary>
internal sealed class AgentLogin(NodeOptions options, CurrentTopology currentTopology)
{
    private static readonly Caller Behind = new(null, "this server has not caught up with the cluster yet")
    {
        IsUndecided = true,
    };

    /// <exception cref="CredentialException">It is not valid.</exception>
    public Caller Identify(string text)
    {
        var state = currentTopology.State;
        if (AgentCredentials.ClusterOf(state) is not { IsNone: false } cluster)
        {
            return Behind;
        }

        var agent = AgentCredentials.Verify(text, cluster, options.ClusterKeys);
        var boots = state.NodeBoots.GetValueOrDefault(agent.Node);

        // The master decides in any case: a cluster that was restored from a backup never gets that entry.
        if (!(boots?.CurrentIndex.Value >= agent.Joined.Value) && currentTopology.Master != options.Node.Id)
        {
            return Behind;
        }

        return boots is not null && state.Agents.Active.GetValueOrDefault(agent.Node)?.Name == agent.Name
            ? new(
                new(options.Topology.Cluster, AccessRole.Agent, agent.Name, $"agent {agent.Node.Value}", agent.Expires)
            )
            {
                Agent = agent,
            }
            : throw new CredentialException($"{agent.Name} was removed from the cluster, and needs a join token");
    }
}
