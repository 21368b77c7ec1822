using ClusterRas.Fabric.Drafts;
using static ClusterRas.Fabric.Rules.TopologyRules;

namespace ClusterRas.Fabric.Rules;

/// <summary>Eids are present where UnifiedBus is used, and gRPC addresses are not link-local.</summary>
internal static class AddressRule
{
    public static void Check(TopologyDraft draft, ProblemList problems)
    {
        var lacking = draft.Nodes.FindAll(node =>
            node.Dies.Exists(die => die.IsAddressOnly)
            && (
                draft.Jetty is not null
                || node.Cna is not null
                || node.Dies.Exists(die => die.Eid is not null && !die.IsAddressOnly)
            )
        );
        if (lacking is [var first, ..])
        {
            problems.Add(
                first.DiesAt ?? first.At,
                TopologyProblemCode.EidMissing,
                $"an eid is missing for {Listed(lacking.Select(NameOf))}",
                "an eid for every DIE that uses UnifiedBus",
                "add the eids, or remove jetty, cna and eid to use TCP/IP only"
            );
        }

        // Only a warning: a topology already in a ledger must stay readable.
        foreach (var die in draft.Nodes.SelectMany(node => node.Dies))
        {
            if (die.Grpc is { Value.IsLinkLocal: true } address)
            {
                problems.Add(
                    address.At,
                    TopologyProblemCode.LinkLocal,
                    $"{die.NodeOwner}: {address.Value.ToShortString(TopologyDie.GrpcPortDefault)} is a link-local address",
                    "an IPv4 address, or a global or fd00::/8 IPv6 address",
                    die.IsGrpcDefault ? "set grpc, which defaults to the eid" : "use another address of this node"
                );
            }
        }
    }
}
