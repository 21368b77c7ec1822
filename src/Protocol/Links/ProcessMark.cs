namespace ClusterRas.Protocol;

/// <summary>Identifies the process that sent a frame, because an old connection may still deliver frames from the node's previous
/// process.</summary>
public readonly record struct ProcessMark(uint Value)
{
    /// <summary>Uses the low half of the process's nonce. That is distinct enough, and keeps every heartbeat small.</summary>
    public static ProcessMark Of(ulong nonce) => new(unchecked((uint)nonce));
}
