using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Proofs of BMCs and consoles as generated messages and back.</summary>
internal static class AccessEntries
{
    public static V1.AccessChecked Write(EntryPayload.AccessChecked entry) =>
        new()
        {
            Node = (uint)entry.Node.Value,
            Kind = (V1.AccessKind)entry.Proof.Kind,
            Target = entry.Proof.Target,
            State = (V1.ProofState)entry.Proof.State,
            Reason = entry.Proof.Reason,
            BootHigh = LogWriter.High(entry.Proof.Boot.Value),
            BootLow = LogWriter.Low(entry.Proof.Boot.Value),
            SystemUuid = entry.Proof.SystemUuid,
            BmcGuid = entry.Proof.BmcGuid,
            Echoes = entry.Proof.Echoes,
            Replaces = (ulong)entry.Replaces.Value,
        };

    public static EntryPayload.AccessChecked Read(V1.AccessChecked wire, ref FieldCheck check)
    {
        var proof = new AccessProof((AccessKind)wire.Kind, wire.Target, (ProofState)wire.State, wire.Reason)
        {
            Boot = new BootId(new UInt128(wire.BootHigh, wire.BootLow)),
            SystemUuid = wire.SystemUuid,
            BmcGuid = wire.BmcGuid,
            Echoes = wire.Echoes,
        };
        if (!proof.IsValid)
        {
            check.Refuse("the proof of a BMC or console is out of range");
        }

        return new(check.Monitored(true, wire.Node, "node"), proof, check.Index(wire.Replaces, "replaces"));
    }
}
