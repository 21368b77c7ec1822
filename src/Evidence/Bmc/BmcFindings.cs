using ClusterRas.Evidence.Verification;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Bmc;

/// <summary>The BMCs that need an operator, although they may answer.</summary>
public sealed record BmcFindings(List<NodeFinding> Wrong, List<NodeFinding> Unverified, List<NodeFinding> FullLogs)
{
    public static BmcFindings Of(
        ClusterView view,
        IEnumerable<(TopologyNode Node, BmcTarget? Bmc, BmcReading? Reading)> watched
    )
    {
        var findings = new BmcFindings([], [], []);
        foreach (var (node, bmc, reading) in watched)
        {
            if (bmc is null)
            {
                continue;
            }

            if (ProofRules.Doubt(view.State, node.Id, bmc) is { } doubt)
            {
                var isWrong = ProofRules.Find(view.State, node.Id, bmc)?.Proof.State == ProofState.Wrong;
                (isWrong ? findings.Wrong : findings.Unverified).Add(
                    new(node.Name, $"{bmc}: {doubt}")
                    {
                        IsRedfish = bmc.IsRedfish,
                        IsFaulty = doubt == ProofRules.FalseOff,
                    }
                );
            }

            if (reading is { Position.IsFull: true, LogWraps: false } && reading.Bmc.IsSame(bmc))
            {
                findings.FullLogs.Add(new(node.Name, $"{bmc} may drop new records") { IsRedfish = bmc.IsRedfish });
            }
        }

        return findings;
    }
}
