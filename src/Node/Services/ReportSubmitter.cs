using System.Security.Cryptography;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport;

namespace ClusterRas.Node.Services;

/// <summary>The outcome of a report that was submitted over the API.</summary>
/// <param name="Answer">Null if the window ended without an answer.</param>
/// <param name="LeftMs">The rest of the window; null if the report had no window.</param>
internal sealed record ReportOutcome(CallerAnswer? Answer, long? LeftMs);

/// <summary>Submits API callers' reports to the core and waits for the answers.</summary>
internal sealed class ReportSubmitter(NodeId self, BootIdentity boot, CallerRegistry callers, Action<Input> post)
{
    /// <summary>How long to wait for a report without a window to be recorded.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>
    /// A grace period after the window. The core signals the window's end only once, so a caller that resubmits the report later needs its
    /// own timeout.
    /// </summary>
    private static readonly TimeSpan EndHeardWithin = TimeSpan.FromSeconds(1);

    /// <summary>Submits a report and waits until it is answered, its window ends or the caller cancels.</summary>
    /// <param name="nonce">The sender's id for the report; null generates one.</param>
    /// <param name="raisedAt">When the event happened and its window began; null: now.</param>
    public async Task<ReportOutcome> SayAsync(
        EventKind kind,
        ReportOrigin origin,
        NodeId? victim,
        Eid? eid,
        Cna? cna,
        long? windowMs,
        UInt128? nonce,
        EventDetail? detail,
        CancellationToken stop,
        Instant? raisedAt = null
    )
    {
        var start = raisedAt ?? MonotonicClock.Now;
        var id = ReportId.ForNonce(self, boot.Id, origin, kind, nonce ?? RandomNonce());
        var aboutSelf = victim == self;
        var report = new EventReport(
            id,
            eid,
            cna,
            victim,
            aboutSelf ? boot.Id : default,
            aboutSelf ? boot.Counter : 0,
            windowMs is null ? Waiter.Nobody : Waiter.Ours,
            windowMs,
            detail
        );
        Instant? ends = windowMs is { } ms ? start + TimeSpan.FromMilliseconds(ms) : null;
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        patience.CancelAfter(windowMs is { } window ? TimeSpan.FromMilliseconds(window) + EndHeardWithin : Patience);
        using var caller = callers.Come(id);
        post(new Input.Raised(new Report(report, start, ends), null));
        try
        {
            var ending = await caller.Answer.WaitAsync(patience.Token);
            return new ReportOutcome(ending.Verdict == Verdict.None ? null : ending, LeftMs(ends));
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return new ReportOutcome(null, LeftMs(ends));
        }
    }

    private static long? LeftMs(Instant? ends) =>
        ends is { } at ? Math.Max(0, (long)(at - MonotonicClock.Now).TotalMilliseconds) : null;

    private static UInt128 RandomNonce()
    {
        Span<byte> bytes = stackalloc byte[16];
        RandomNumberGenerator.Fill(bytes);
        return System.Buffers.Binary.BinaryPrimitives.ReadUInt128BigEndian(bytes);
    }
}
