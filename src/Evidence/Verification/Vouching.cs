using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.Power;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Verification;

/// <summary>An operator's statement that a BMC or console is the node's own, or its withdrawal.</summary>
/// <param name="IsForced">It replaces the finding that the BMC is wrong, unless it has another node's GUID.</param>
public sealed record VouchOrder(AccessKind Kind, AuditDetails Audit, bool IsWithdrawal, bool IsForced);

/// <summary>Audits and records a <see cref="VouchOrder"/> for the BMC or console that this node has.</summary>
public sealed class Vouching(IEvidenceSink sink, IAccessLedger ledger, ConsolePorts ports, PowerAgent agent)
{
    /// <returns>The target.</returns>
    /// <exception cref="IOException">It was refused.</exception>
    public async Task<string> RunAsync(TopologyNode node, VouchOrder order, CancellationToken stop)
    {
        var view = await sink.ViewAsync(stop);
        var (target, guid) = await LocateAsync(view, node, order, stop);
        view = await sink.ViewAsync(stop);
        var current = view.State.Proofs.Find(node.Id, order.Kind, target);
        if (order.IsWithdrawal && current?.Proof.State != ProofState.Vouched)
        {
            throw new IOException($"nobody has vouched for {target}");
        }

        if (current?.Proof is { State: ProofState.Wrong } wrong && !order.IsForced)
        {
            var fix = wrong.Reason == ProofRules.FalseOff ? "reset the BMC" : "correct sol_consoles";
            throw new IOException($"{target}: {wrong.Reason}; {fix}, or add --force");
        }

        var (state, verb) = order.IsWithdrawal
            ? (ProofState.Unverified, "withdrew the statement")
            : (ProofState.Vouched, "vouched");
        var proof = new AccessProof(order.Kind, target, state, ProofRules.Fit($"{order.Audit.By} {verb} for it"))
        {
            SystemUuid = SystemUuids.Of(view.State, node.Id) ?? "",
            BmcGuid = guid,
        };
        var detail =
            $"{(order.IsWithdrawal ? "withdraw " : "")}{(order.Kind == AccessKind.Bmc ? "" : "console ")}{target}";
        var refusal = await sink.AuditAsync("vouch", node.Id, detail, order.Audit, stop)
            ?? await ledger.RecordAsync(node.Id, proof, current, stop);
        return refusal == "" ? target : throw new IOException(refusal);
    }

    private async Task<(string Target, string Guid)> LocateAsync(
        ClusterView view,
        TopologyNode node,
        VouchOrder order,
        CancellationToken stop
    )
    {
        if (order.Kind == AccessKind.Console)
        {
            var port = await ports.FindAsync(node, "", stop) ?? throw new IOException("the node has no console");
            return (ProofRules.TargetOf(view, port), "");
        }

        var inventory = await ports.Bmcs.ReadAsync(stop);
        var bmc = inventory.Get(node);
        await using var reader = agent.Open(bmc);
        var guid = order.IsWithdrawal ? "" : await reader.ReadGuidAsync(stop);
        return BmcOwners.Objection(view, inventory, node.Id, bmc, guid) is { } objection
            ? throw new IOException($"{bmc}: {objection}; correct sol_consoles")
            : (ProofRules.TargetOf(bmc), guid);
    }
}
