namespace ClusterRas.Transport.Grpc;

/// <summary>How large the next piece of one transfer is: as large as can be, while a frame behind it is not late for its acknowledgement.</summary>
/// <remarks>What a piece takes beyond the quickest one is the time of its bytes, whatever the length of the rail (ADR 55).</remarks>
internal sealed class BulkPace
{
    /// <summary>Smallest piece, and the first: 26 ms at 20 kB/s.</summary>
    public const int PieceBytesMin = 512;

    private static readonly TimeSpan GrowsBelow = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan ShrinksAbove = TimeSpan.FromMilliseconds(25);

    private TimeSpan quickest = TimeSpan.MaxValue;

    public int PieceBytes { get; private set; } = PieceBytesMin;

    /// <summary>A piece had its receipt so long after it left.</summary>
    public void Note(TimeSpan took)
    {
        // The smallest piece cannot be what takes longer: the rail has become longer, or one piece was lucky.
        var isMeasure = took < quickest || (PieceBytes == PieceBytesMin && took - quickest > ShrinksAbove);
        quickest = isMeasure ? took : quickest;
        var wanted =
            took - quickest < GrowsBelow ? PieceBytes * 2
            : took - quickest > ShrinksAbove ? PieceBytes / 2
            : PieceBytes;
        PieceBytes = Math.Clamp(wanted, PieceBytesMin, BulkAssembly.PieceBytesMax);
    }
}
