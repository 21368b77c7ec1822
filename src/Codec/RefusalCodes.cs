using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>The code of a master's refusal on the wire.</summary>
internal static class RefusalCodes
{
    public static V1.RefusalCode Write(Message.Granting granting) =>
        granting.Code switch
        {
            _ when granting.Refusal.Length == 0 => V1.RefusalCode.Unspecified,
            RefusalCode.TryAgain => V1.RefusalCode.TryAgain,
            RefusalCode.SuccessorBehind => V1.RefusalCode.SuccessorBehind,
            RefusalCode.Undecided => V1.RefusalCode.Undecided,
            _ => V1.RefusalCode.Final,
        };

    /// <summary>A code of a later release counts as final.</summary>
    public static RefusalCode Read(V1.Granting wire) =>
        wire.Code switch
        {
            _ when wire.Refusal.Length == 0 => RefusalCode.Final,
            V1.RefusalCode.Unspecified => OfLastRelease(wire.Refusal),
            V1.RefusalCode.TryAgain => RefusalCode.TryAgain,
            V1.RefusalCode.SuccessorBehind => RefusalCode.SuccessorBehind,
            V1.RefusalCode.Undecided => RefusalCode.Undecided,
            _ => RefusalCode.Final,
        };

    /// <summary>A master of release 0.4.0 sends only these texts.</summary>
    private static RefusalCode OfLastRelease(string text) =>
        text switch
        {
            "the incident or the master has changed; try again"
            or "the master is changing; try again"
            or "the master is handing over or waiting for its disk; try again" => RefusalCode.TryAgain,
            "the node that had this name or address may still be running; ask again in a few seconds" =>
                RefusalCode.Undecided,
            // Not a handover that began and failed: that one is in the audit log already.
            _ when text.Contains("it is not caught up", StringComparison.Ordinal)
                    && !text.EndsWith("is still master", StringComparison.Ordinal) => RefusalCode.SuccessorBehind,
            _ => RefusalCode.Final,
        };
}
