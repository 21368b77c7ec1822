using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Revocations on the wire and on disk.</summary>
internal static class RevocationEntries
{
    public static EntryPayload.Revoked Read(V1.Revoked wire, ref FieldCheck check)
    {
        if (
            check.Fits(wire.Serials.Count, RevocationRecord.BatchMax, "serial numbers")
            && !wire.Serials.All(RevocationRecord.IsSerial)
        )
        {
            check.Refuse("a serial number is not 1 to 64 hex digits");
        }

        return new([.. wire.Serials]);
    }
}
