using System.Text;
using ClusterRas.Node.Sources.KernelModule;

namespace ClusterRas.Node.Tests;

public sealed class PanicLogTests
{
    private static readonly byte[] Key = Convert.FromHexString(
        "73feb5e04d5d7acd8b1608d906ca03434be0808aabbe127896d4b8584f89dece"
    );

    // As in native/kmod-test/test.c; computed with Python's hmac and cryptography modules.
    private static readonly byte[] Datagram = Convert.FromHexString(
        "005241530104040000000003000000011111111111111111111111111111111122222222"
            + "222222222222222222222222000700210000000000000021000000000000000000000000"
            + "6375340e27148ae80d7a33a8b7c6edc0bb7c0a86a014894abc0abb5c7c9aa80994"
            + "e605dc30d8fdabe8515eb4f5496c5679f99b61e901561ffabb737df4741e39c4"
    );

    private static readonly LogPiece Piece = LogPiece.Parse(Datagram)!.Value;

    [Fact]
    public void DocumentedDatagram_IsVerifiedAndDecrypted()
    {
        using var log = new PanicLog(Piece.Event.Nonce, Piece.LogLength, Key);

        KernelDatagram.IsSigned(Datagram, Key).ShouldBeTrue();
        KernelDatagram.Parse(Datagram).ShouldBeNull();
        log.Add(Datagram).ShouldBeTrue();

        log.Read().Text.ShouldBe("Kernel panic - not syncing: test\n");
        log.Add(Datagram).ShouldBeFalse();
        log.Add(SignedLog.Pieces(Piece.Event, new byte[5000])[4]).ShouldBeFalse();
    }

    [Theory]
    [InlineData(1u, 33u)]
    [InlineData(0u, 34u)]
    [InlineData(64u, 65569u)]
    [InlineData(0x40_0000u, 33u)]
    [InlineData(uint.MaxValue, uint.MaxValue)]
    public void PieceThatDoesNotFitItsLog_IsMalformed(uint index, uint logLength)
    {
        byte[] altered = [.. Datagram];
        Convert.FromHexString($"{index:x8}{logLength:x8}").CopyTo(altered, 52);

        LogPiece.Parse(altered).ShouldBeNull();
    }

    [Fact]
    public void AnyLossAndOrder_GivesWholeLinesInOrder_AndAccountsForEveryByte()
    {
        var random = new Random(82);
        for (var round = 0; round < 200; round++)
        {
            var lines = Enumerable
                .Range(0, random.Next(1, 120))
                .Select(number => $"line {number} {new string('x', random.Next(round % 10 == 0 ? 500 : 90))}.")
                .ToList();
            var plain = Encoding.ASCII.GetBytes(string.Concat(lines.Select(line => line + "\n")));
            var pieces = SignedLog
                .Pieces(Piece.Event, plain)
                .Where(_ => round % 4 == 0 || random.Next(3) > 0)
                .ToArray();
            random.Shuffle(pieces);
            using var log = new PanicLog(Piece.Event.Nonce, plain.Length, SignedLog.KeyOf(Piece.Event));
            foreach (var piece in pieces)
            {
                log.Add(piece).ShouldBeTrue();
            }

            var (text, afterLastGap) = log.Read();

            var read = text.Split('\n')[..^1]
                .ToLookup(line => line.EndsWith("bytes lost **", StringComparison.Ordinal));
            read[false].ShouldBe(lines.Intersect(read[false]));
            read[true].Any().ShouldBe(log.Missing > 0);
            (
                read[false].Sum(line => line.Length + 1) + read[true].Sum(gap => int.Parse(gap.Split(' ')[1], null))
            ).ShouldBe(plain.Length);
            afterLastGap.ShouldBe(text.Split("lost **\n")[^1]);
        }
    }

    [Fact]
    public void ControlCharacters_DoNotReachTheText()
    {
        byte[] plain = [.. "a\u001b[2J\0\tb\u007f\u009b\u00e9"u8, 0xff, (byte)'\n'];
        using var log = new PanicLog(Piece.Event.Nonce, plain.Length, SignedLog.KeyOf(Piece.Event));
        log.Add(SignedLog.Pieces(Piece.Event, plain)[0]);

        log.Read().Text.ShouldBe("a\uFFFD[2J\uFFFD\tb\uFFFD\uFFFD\u00e9\uFFFD\n");
    }
}
