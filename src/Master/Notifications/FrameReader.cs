using System.Collections.Concurrent;

namespace ClusterRas.Master.Notifications;

/// <summary>Adds the top frames, which only the text of a stack trace has. A slow disk or peer costs the frames, not the message.</summary>
internal sealed class FrameReader(Func<string, CancellationToken, Task<IReadOnlyList<string>?>> read, TimeProvider time)
{
    private const int CachedMax = 2048;
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(1);

    // Alerts are resent for as long as they fire.
    private readonly ConcurrentDictionary<string, IReadOnlyList<string>> cache = new();

    public async Task<List<Notification>> AddAsync(List<Notification> notifications, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(ReadTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        var whole = new List<Notification>(notifications.Count);
        foreach (var one in notifications)
        {
            var frames = await FramesAsync(one.Details, either.Token);
            whole.Add(frames is null ? one : one with { Details = one.Details with { Frames = frames } });
        }

        stop.ThrowIfCancellationRequested();
        return whole;
    }

    private async Task<IReadOnlyList<string>?> FramesAsync(CrashDetails details, CancellationToken limit)
    {
        // The frames are part of the signature, so one read serves a whole storm.
        var key = details.Signature.Length > 0 ? details.Signature : details.TraceDigest;
        if (details.TraceDigest.Length == 0)
        {
            return null;
        }

        if (cache.TryGetValue(key, out var frames) || limit.IsCancellationRequested)
        {
            return frames;
        }

        try
        {
            frames = await read(details.TraceDigest, limit).WaitAsync(limit);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // Whatever fails here would fail again, and the notification would never leave.
            return null;
        }

        if (cache.Count >= CachedMax)
        {
            cache.Clear();
        }

        return frames is null ? null : cache[key] = frames;
    }
}
