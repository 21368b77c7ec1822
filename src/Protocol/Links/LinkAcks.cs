namespace ClusterRas.Protocol;

/// <summary>Reads the acknowledgements in a frame's header.</summary>
public static class LinkAcks
{
    /// <summary>Whether <see cref="Frame.AckHighest"/> and <see cref="Frame.AckBits"/> say that a frame has arrived.</summary>
    public static bool Include(ulong highest, ulong bits, ulong sequence) =>
        sequence == highest
        || (sequence < highest && highest - sequence <= 64 && (bits & (1UL << (int)(highest - sequence - 1))) != 0);
}
