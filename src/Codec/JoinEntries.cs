using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Encodes refused joins and the terms of join tokens.</summary>
internal static class JoinEntries
{
    /// <summary>Null for the default, so that the formats of lower feature levels keep their bytes.</summary>
    public static V1.AgentTerms? Write(AgentTerms terms) =>
        terms == default
            ? null
            : new() { DynamicAddresses = terms.HasDynamicAddresses, ExpiresAfterMs = (ulong)terms.ExpiresAfterMs };

    public static AgentTerms Read(V1.AgentTerms? wire, ref FieldCheck check) =>
        wire is null ? default : new(wire.DynamicAddresses, check.DurationMs(wire.ExpiresAfterMs, "expiry"));

    public static V1.JoinRefused Write(EntryPayload.JoinRefused entry) =>
        new()
        {
            Request = AgentEntries.Write(entry.Request),
            Cause = (V1.JoinRefusalCause)entry.Refusal.Cause,
            Reason = entry.Refusal.Reason,
            SinceUnixMs = entry.SinceUnixMs,
            Over = entry.IsOver,
        };

    public static EntryPayload.JoinRefused Read(V1.JoinRefused wire, ref FieldCheck check)
    {
        var cause = (JoinRefusalCause)wire.Cause;
        if (!Enum.IsDefined(cause))
        {
            check.Refuse("a refused join has an unknown cause");
        }

        var request = AgentEntries.Read(wire.Request ?? new(), ref check);
        return new(request, new(cause, check.Text(wire.Reason, "reason")), wire.SinceUnixMs) { IsOver = wire.Over };
    }
}
