using System.Buffers;
using System.Globalization;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using ClusterRas.Console.View;

namespace ClusterRas.Console.Stream;

/// <summary>One client's server-sent events: the views that have changed since it last saw them, and their age.</summary>
/// <remarks>
/// An event's id is <c>EPOCH:NUMBER</c>. A client that reconnects to the same process with that id gets only the changes. Otherwise it gets
/// <c>reset</c>, followed by all views.
/// </remarks>
public sealed class EventStream(ConsoleFeed feed, TimeProvider clock)
{
    /// <summary>Batches updates, since nobody reads faster than this.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);

    /// <summary>The age is sent this often even if nothing has changed.</summary>
    private static readonly TimeSpan AgeEvery = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ReconnectAfter = TimeSpan.FromSeconds(1);

    /// <summary>Ends the stream after one set of views, for a client that cannot spare a connection.</summary>
    public bool IsOnce { get; init; }

    /// <summary>Writes until the client disconnects or the feed is stuck. A slow client blocks only itself.</summary>
    /// <param name="lastEventId">The last event that it saw, if any.</param>
    public Task WriteAsync(System.IO.Stream output, string? lastEventId, CancellationToken gone) =>
        SseFormatter.WriteAsync(
            EventsAsync(lastEventId, gone),
            output,
            static (item, data) => data.Write(item.Data.Span),
            gone
        );

    private async IAsyncEnumerable<SseItem<ReadOnlyMemory<byte>>> EventsAsync(
        string? lastEventId,
        [EnumeratorCancellation] CancellationToken gone
    )
    {
        using var lease = await feed.WatchAsync(gone);
        var seen = Seen(lastEventId);
        if (seen == 0 && !feed.IsStuck)
        {
            yield return new("{}"u8.ToArray(), "reset");
        }

        while (!feed.IsStuck)
        {
            var next = feed.Latest.Changed;
            foreach (var part in feed.Latest.After(seen))
            {
                seen = part.Sequence;
                yield return new(part.Json, part.Name)
                {
                    EventId = FormattableString.Invariant($"{feed.Epoch}:{seen}"),
                };
            }

            if (feed.Age is { } age)
            {
                var json = JsonSerializer.SerializeToUtf8Bytes(age, ConsoleJson.Default.AgeView);
                yield return new(json, "age") { ReconnectionInterval = ReconnectAfter };
            }

            if (IsOnce)
            {
                yield break;
            }

            await Task.WhenAny(next, Task.Delay(AgeEvery, clock, gone));
            await Task.Delay(Pace, clock, gone);
        }
    }

    private long Seen(string? lastEventId)
    {
        var parts = lastEventId?.Split(':') ?? [];
        return
            parts.Length == 2
            && parts[0] == feed.Epoch
            && long.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number <= feed.Latest.Sequence
            ? number
            : 0;
    }
}
