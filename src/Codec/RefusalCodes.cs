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
            V1.RefusalCode.TryAgain => RefusalCode.TryAgain,
            V1.RefusalCode.SuccessorBehind => RefusalCode.SuccessorBehind,
            V1.RefusalCode.Undecided => RefusalCode.Undecided,
            _ => RefusalCode.Final,
        };
}
