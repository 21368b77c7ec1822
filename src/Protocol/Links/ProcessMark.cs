namespace ClusterRas.Protocol;

/// <summary>Tells the frames of one process of a node from those of the one before, which an older connection may still bring (ADR 46).</summary>
public readonly record struct ProcessMark(uint Value)
{
    /// <summary>Of the process that has this nonce in its hellos. Half of it will do, and every heartbeat pays for it.</summary>
    public static ProcessMark Of(ulong nonce) => new(unchecked((uint)nonce));
}
