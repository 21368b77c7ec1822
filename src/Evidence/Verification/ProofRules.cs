using ClusterRas.Evidence.Bmc;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Verification;

/// <summary>When a BMC or console counts as the node's own. A doubt of null means that it does.</summary>
public static class ProofRules
{
    public const string Untested = "it has not been tested while the node was healthy";

    public const string FalseOff = "it has the node's UUID, but reported power off while the node was running";

    public static string OwnedBy(string owner) =>
        $"its system GUID is that of {owner}, so it belongs to another machine";

    /// <summary>The proof for the log, which also says why it ends a vouch.</summary>
    public static AccessProof Explained(AccessProof? replaced, AccessProof proof)
    {
        if (replaced?.State != ProofState.Vouched)
        {
            return proof;
        }

        var why =
            proof.State != ProofState.Unverified ? "this test replaces it"
            : proof.BmcGuid != "" && proof.BmcGuid != replaced.BmcGuid ? "the BMC's system GUID has changed"
            : "the node's SMBIOS UUID has changed";
        return proof with { Reason = $"{proof.Reason}; the vouch has ended, because {why}" };
    }

    public static ProofRecord? Find(ClusterState state, NodeId node, BmcTarget bmc) =>
        state.Proofs.Find(node, AccessKind.Bmc, TargetOf(bmc));

    public static ProofRecord? Find(ClusterView view, NodeId node, ConsolePort port) =>
        view.State.Proofs.Find(node, AccessKind.Console, TargetOf(view, port));

    public static string TargetOf(BmcTarget bmc) => Fit($"{bmc}");

    /// <summary>"localhost" is another conmand on each server.</summary>
    public static string TargetOf(ClusterView view, ConsolePort port) =>
        Fit(port.IsLocal ? $"{port.Location} on {view.Nodes.NameOf(view.Node)}" : port.Location);

    public static string Fit(string text) => Spelling.Plain(text, AccessProof.TextLengthMax - 3);

    public static string? Doubt(ClusterState state, NodeId node, BmcTarget bmc) =>
        Doubt(state, node, Find(state, node, bmc)?.Proof);

    /// <summary>Why the console's silence would prove nothing.</summary>
    public static string? Doubt(ClusterView view, NodeId node, ConsolePort port) =>
        WrongBmc(view.State, node, port) ?? Doubt(view.State, node, Find(view, node, port)?.Proof);

    /// <summary>Why nothing may be typed on the console: it is that of a BMC that proved wrong.</summary>
    public static string? WrongBmc(ClusterState state, NodeId node, ConsolePort port) =>
        state.Proofs.Find(node, AccessKind.Bmc, Fit(port.Location))?.Proof is { State: ProofState.Wrong } proof
            ? proof.Reason
            : null;

    /// <summary>The port, with a location that marks its evidence unless it is known to carry the node's text.</summary>
    public static ConsolePort Marked(ClusterView view, NodeId node, ConsolePort port)
    {
        var proof = Find(view, node, port)?.Proof;
        var bmc = view.State.Proofs.Find(node, AccessKind.Bmc, Fit(port.Location))?.Proof;
        var isOwn = Doubt(view.State, node, proof is null ? null : proof with { Echoes = true }) is null;
        return port with { IsUnverified = !isOwn && Doubt(view.State, node, bmc) is not null };
    }

    /// <param name="uuid">The node's UUID; null: its current boot is not described.</param>
    public static string? Doubt(AccessProof? proof, BootId boot, string? uuid) =>
        proof switch
        {
            null => Untested,
            { State: ProofState.Unverified or ProofState.Wrong } => proof.Reason,
            { SystemUuid: not "" } when uuid is not (null or "") && uuid != proof.SystemUuid =>
                "the node has another SMBIOS UUID than at the last test",
            { State: ProofState.Vouched } => null,
            { Kind: AccessKind.Console, Echoes: false } => proof.Reason,
            _ when proof.Boot == boot && boot != default => null,

            // The kernel's command line and the getty can change with any boot. A BMC stays with its machine.
            { Kind: AccessKind.Bmc, SystemUuid: not "" } when uuid == proof.SystemUuid => null,
            _ => "it has not been tested since the node booted",
        };

    /// <summary>The proof after a reading that the node has outlived.</summary>
    /// <param name="uuid">The node's UUID, even if others share it.</param>
    public static AccessProof Judge(AccessProof? current, BmcReading reading, UuidMatch match, string uuid)
    {
        var seen = new AccessProof(AccessKind.Bmc, TargetOf(reading.Bmc), ProofState.Wrong, "")
        {
            BmcGuid = reading.Guid,
        };
        if (!reading.IsOn)
        {
            return seen with
            {
                Reason = match.Doubt is null
                    ? FalseOff
                    : "it reported power off while the node was running, so it is faulty or belongs to another machine",
            };
        }

        if (match.Doubt is null)
        {
            return seen with
            {
                State = ProofState.Verified,
                Reason = "its system GUID is the node's SMBIOS UUID",
                SystemUuid = match.Uuid,
            };
        }

        // No answer disproves nothing. An action still needs the recorded GUID.
        var stands =
            (current?.BmcGuid == reading.Guid || reading.Guid == "") && Doubt(current, reading.Boot, uuid) is null;
        var restsOnMarker = current is { State: ProofState.Verified } && current.Boot != default;
        if (stands && restsOnMarker && (current!.Boot == reading.Boot || match.Uuid != ""))
        {
            return current;
        }

        if (match.Owner is { } owner)
        {
            return seen with { Reason = OwnedBy(owner) };
        }

        var isKept =
            current?.State == ProofState.Wrong
            || (stands && (current?.State == ProofState.Vouched || (reading.Guid == "" && match.Uuid != "")));
        return isKept ? current! : seen with { State = ProofState.Unverified, Reason = match.Doubt };
    }

    private static string? Doubt(ClusterState state, NodeId node, AccessProof? proof) =>
        Doubt(proof, state.NodeBoots.GetValueOrDefault(node)?.Current.Id ?? default, SystemUuids.Of(state, node));
}
