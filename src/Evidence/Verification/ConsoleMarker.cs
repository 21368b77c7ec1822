using System.Diagnostics;
using System.Globalization;
using System.Text;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Verification;

/// <summary>Asks a node to print its <see cref="ConsoleMarker"/>. Returns why it cannot; null: the request has left.</summary>
public delegate Task<string?> MarkerRequest(TopologyNode node, CancellationToken stop);

/// <summary>A line that only one boot of one machine prints. Where it arrives, that machine's console is.</summary>
public static class ConsoleMarker
{
    private const int Requests = 4;

    private static readonly TimeSpan PerRequest = TimeSpan.FromSeconds(3);

    private static ReadOnlySpan<byte> Start => "clusterras: console test "u8;

    public static string Of(BootId boot) => $"{Encoding.ASCII.GetString(Start)}{boot.Value:x32}";

    /// <summary>The boot whose marker ends this message; null: it is another message.</summary>
    public static BootId? In(ReadOnlySpan<byte> message)
    {
        const int digits = 32;
        message = message.TrimEnd("\r\n"u8);
        return
            message.Length > digits
            && message[..^digits].EndsWith(Start)
            && UInt128.TryParse(message[^digits..], NumberStyles.AllowHexSpecifier, null, out var boot)
            ? new BootId(boot)
            : null;
    }

    /// <summary>Listens and types nothing. Returns why the marker did not arrive; null: it did.</summary>
    /// <exception cref="IOException">The console cannot be reached.</exception>
    public static async Task<string?> AwaitAsync(
        ConsolePort port,
        BootId boot,
        Func<Task<string?>> request,
        CancellationToken stop
    )
    {
        await using var session = await port.OpenAsync(stop);
        var (reader, marker, text) = (new ConsoleReader(session), Of(boot), "");
        for (var count = 0; count < Requests; count++)
        {
            if (await request() is { } refusal)
            {
                return refusal;
            }

            var clock = Stopwatch.StartNew();
            while (PerRequest - clock.Elapsed is { Ticks: > 0 } left)
            {
                var bytes = await reader.ReadAsync(left, stop);
                text = text[^Math.Min(text.Length, marker.Length)..] + Encoding.Latin1.GetString(bytes.Span);
                if (text.Contains(marker, StringComparison.Ordinal))
                {
                    return null;
                }
            }
        }

        return "a line that the node's kernel printed did not arrive";
    }
}
