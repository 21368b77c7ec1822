using ClusterRas.Evidence.Bmc;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Fabric;
using ClusterRas.Node.Services;
using ClusterRas.Options;
using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Node.Conditions;

/// <summary>Checks the condition type that a request names.</summary>
internal sealed class ConditionTypes(CurrentTopology currentTopology, Local.LiveOptions live)
{
    /// <summary>Fails for a type that no rule of this server sets, and that no retained incident has. An empty one stands for any.</summary>
    public void Require(string type)
    {
        string[] others = [Condition.Quarantine, Fault.Check, Fault.ProcessCrash, SelCauses.ConditionType];
        var known = ConditionRule
            .BuiltIn.Keys.Concat(others)
            .Concat(live.Current.KernelLogs.Rules.Select(static rule => rule.Sets))
            .Concat(
                currentTopology.State.Incidents.Values.Select(static incident => incident.Condition?.Condition.Type)
            )
            .OfType<string>();
        if (type.Length > 0 && !known.Contains(type))
        {
            var problem =
                $"unknown condition type {Spelling.Shown(type)}; rasctl classify --list-rules lists the built-in ones";
            throw new RpcException(new(StatusCode.NotFound, problem + NodeResolver.Guess(type, known.Distinct())));
        }
    }
}
