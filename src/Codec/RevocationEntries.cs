using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Revocations on the wire and on disk.</summary>
internal static class RevocationEntries
{
    public static EntryPayload.Revoked Read(V1.Revoked wire, AuditDetails? audit, ref FieldCheck check)
    {
        if (
            check.Fits(wire.Serials.Count, RevocationRecord.BatchMax, "serial numbers")
            && !wire.Serials.All(RevocationRecord.IsSerial)
        )
        {
            check.Refuse("a serial number is not 1 to 64 hex digits");
        }

        return new([.. wire.Serials]) { Audit = audit };
    }

    public static V1.SessionEnded Write(EntryPayload.SessionEnded end) =>
        new()
        {
            Session = end.Session,
            Holder = end.Holder,
            UntilUnixMs = (ulong)end.UntilUnixMs,
            AtUnixMs = (ulong)end.AtUnixMs,
            Number = (uint)end.Number,
        };

    public static EntryPayload.SessionEnded Read(V1.SessionEnded wire, ref FieldCheck check)
    {
        if (!RevocationRecord.IsSerial(wire.Session))
        {
            check.Refuse("a session's id is not 1 to 64 hex digits");
        }

        return new(
            wire.Session,
            check.Text(wire.Holder, "holder"),
            check.Index(wire.UntilUnixMs, "until_unix_ms").Value,
            check.Index(wire.AtUnixMs, "at_unix_ms").Value
        )
        {
            Number = check.Count(wire.Number, "number"),
        };
    }
}
