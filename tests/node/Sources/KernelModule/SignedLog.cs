using System.Buffers;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using ClusterRas.Node.Sources.KernelModule;

namespace ClusterRas.Node.Tests;

/// <summary>The datagrams that a kernel would send for a log.</summary>
internal static class SignedLog
{
    private static readonly ImmutableArray<byte> ClusterKey = [.. new byte[32]];

    public static BootKeyCache Keys() => new([ClusterKey], () => "test");

    public static byte[] KeyOf(KernelEventId id) => BootKey.Derive(ClusterKey, "test", id.Node, id.Boot);

    public static (string Text, string AfterLastGap) Read(this PanicLog log)
    {
        var text = new ArrayBufferWriter<byte>();
        var afterLastGap = log.Read(text);
        return (Encoding.UTF8.GetString(text.WrittenSpan), Encoding.UTF8.GetString(text.WrittenSpan[afterLastGap..]));
    }

    public static byte[][] Pieces(KernelEventId id, byte[] plain)
    {
        var key = KeyOf(id);
        using var aes = Aes.Create();
        aes.Key = HMACSHA256.HashData(key, "clusterras log key 1"u8);
        var counters = Enumerable.Range(0, (plain.Length / 16) + 1).Select(block => $"{id.Nonce >> 32:x24}{block:x8}");
        var stream = aes.EncryptEcb(Convert.FromHexString(string.Concat(counters)), PaddingMode.None);
        return [.. plain.Zip(stream, (left, right) => (byte)(left ^ right)).Chunk(LogPiece.Length).Select(Sign)];

        byte[] Sign(byte[] piece, int index)
        {
            var header =
                $"0052415301040400{id.Node.Value:x8}{0:x8}{id.Boot.Id.Value:x32}{id.Nonce:x32}"
                + $"{id.Boot.Counter:x4}{piece.Length:x4}{index:x8}{plain.Length:x8}{0:x24}";
            byte[] body = [.. Convert.FromHexString(header), .. piece];
            return [.. body, .. HMACSHA256.HashData(key, body)];
        }
    }
}
