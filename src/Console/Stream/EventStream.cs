using System.Buffers;
using System.Globalization;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Text.Json;
using ClusterRas.Console.View;

namespace ClusterRas.Console.Stream;

/// <summary>One reader's server-sent events: what has changed since what it has seen, and how old all of it is.</summary>
/// <remarks>The id of an event is <c>EPOCH:NUMBER</c>. A reader that comes back to the same process with it is given what has
/// changed since; with any other, or none, a whole picture, announced by <c>reset</c>.</remarks>
public sealed class EventStream(ConsoleFeed feed, TimeProvider clock)
{
    /// <summary>Updates come together; nobody reads faster.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(100);

    /// <summary>The age is told this often also when nothing has changed.</summary>
    private static readonly TimeSpan AgeEvery = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan ReconnectAfter = TimeSpan.FromSeconds(1);

    /// <summary>It ends after one picture, for a reader that cannot spare a connection.</summary>
    public bool IsOnce { get; init; }

    /// <summary>Writes until the reader has gone or the feed is stuck. A reader that takes nothing holds up nobody but itself.</summary>
    /// <param name="lastEventId">What it saw last; null: nothing.</param>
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
