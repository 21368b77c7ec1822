using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Fuzz;

/// <summary>Any series of datagrams, each after its two-byte length, reassembles to a bounded and printable log.</summary>
internal static class PanicLogTarget
{
    public static IEnumerable<byte[]> Seeds() =>
        [Piece(0, 40, 40), [.. Piece(2, 2050, 2), .. Piece(0, 2050, 1024)], Piece(63, 65536, 1024)];

    public static void Run(byte[] input)
    {
        PanicLog? log = null;
        for (var rest = input.AsSpan(); rest.Length >= 2; )
        {
            var length = Math.Min(BinaryPrimitives.ReadUInt16BigEndian(rest), rest.Length - 2);
            if (LogPiece.Parse(rest.Slice(2, length)) is { } piece)
            {
                (log ??= new(piece.Event.Nonce, piece.LogLength, [1])).Add(rest.Slice(2, length));
            }

            rest = rest[(2 + length)..];
        }

        var bytes = new ArrayBufferWriter<byte>();
        var afterLastGap = log?.Read(bytes) ?? 0;
        var text = Encoding.UTF8.GetString(bytes.WrittenSpan);
        if (
            text.Length > (log?.Count ?? 0) * (LogPiece.Length + 32)
            || !Utf8.IsValid(bytes.WrittenSpan)
            || afterLastGap > RunningTask.Split(bytes.WrittenSpan).LogLength
            || (log?.Missing > 0 && !text.Contains("bytes lost", StringComparison.Ordinal))
            || text.Any(letter => char.IsControl(letter) && letter is not ('\n' or '\t'))
        )
        {
            throw new InvalidOperationException("the log is too long, unmarked or not printable");
        }

        _ = KernelLogClassifier.BuiltIn.Analyze(text);
    }

    private static byte[] Piece(int index, int logLength, int length) =>
        [
            .. Convert.FromHexString(
                $"{72 + length + 32:x4}00524153010404000000000300000001{new string('1', 64)}0007{length:x4}{index:x8}{logLength:x8}"
            ),
            .. new byte[12 + length + 32],
        ];
}
