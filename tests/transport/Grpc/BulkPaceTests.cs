using ClusterRas.Transport.Grpc;

namespace ClusterRas.Transport.Tests;

/// <summary>The size of pieces on rails of a given rate and length.</summary>
public sealed class BulkPaceTests
{
    [Theory]
    [InlineData(20_000, 1, 512, 1_024)]
    [InlineData(200_000, 1, 2_048, 4_096)]
    [InlineData(200_000, 80, 2_048, 4_096)]
    [InlineData(100_000_000, 80, 32_768, 32_768)]
    public void Pieces_SettleAtWhatHoldsNoBeatUp(int bytesPerSecond, int roundTripMs, int leastBytes, int mostBytes)
    {
        var pace = new BulkPace();
        Carry(pace, bytesPerSecond, roundTripMs);
        for (var times = 0; times < 3; times++)
        {
            Carry(pace, bytesPerSecond, roundTripMs, pieces: 1);
            pace.PieceBytes.ShouldBeInRange(leastBytes, mostBytes);
        }
    }

    [Fact]
    public void Pieces_OnARailThatBecomesThin_BecomeSmall()
    {
        var pace = new BulkPace();
        Carry(pace, 100_000_000, 1);
        Carry(pace, 20_000, 1);
        pace.PieceBytes.ShouldBeLessThanOrEqualTo(1_024);
    }

    [Fact]
    public void Pieces_OnARailThatBecomesLong_BecomeLargeAgain()
    {
        var pace = new BulkPace();
        Carry(pace, 100_000_000, 1);
        Carry(pace, 100_000_000, 100, pieces: 15);
        pace.PieceBytes.ShouldBe(BulkAssembly.PieceBytesMax);
    }

    private static void Carry(BulkPace pace, int bytesPerSecond, int roundTripMs, int pieces = 10)
    {
        for (var piece = 0; piece < pieces; piece++)
        {
            pace.Note(TimeSpan.FromMilliseconds(roundTripMs + (1000.0 * pace.PieceBytes / bytesPerSecond)));
        }
    }
}
