using System.Threading.Channels;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using ClusterRas.Transport.Urma.Native;

namespace ClusterRas.Transport.Urma;

/// <summary>Establishes sessions with the peer for as long as the port is open.</summary>
internal sealed partial class UrmaLink
{
    // Holds at most one signal, so that several changes cause one wake-up.
    private readonly Channel<bool> changed = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );
    private readonly List<UrmaTargetHandle> retired = [];
    private UrmaPort? port;
    private UrmaTargetHandle? target;
    private SessionOffer? offered;
    private volatile bool isTargetStale;
    private bool isMoving;

    /// <summary>Sends hellos whenever there is no session. Completes once it is stopped and everything is closed.</summary>
    public async Task RunAsync(UrmaPort port, int eventWindow, int bulkWindow, CancellationToken stop)
    {
        (EventWindow, BulkWindow) = (eventWindow, bulkWindow);
        lock (gate)
        {
            this.port = port;
        }

        var pause = transport.Options.RedialFirst;
        try
        {
            await before.WaitAsync(stop);
            while (!stop.IsCancellationRequested)
            {
                if (await IsTargetSoundAsync(port, stop))
                {
                    var began = Now;
                    await SeekAsync(port, stop);
                    pause = Now - began >= transport.Options.Lifetime ? transport.Options.RedialFirst : pause;
                }

                await Task.Delay(Jittered(pause), stop);
                pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, transport.Options.RedialMax.Ticks));
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The port or the transport is closing.
        }
        finally
        {
            await LeaveAsync();
        }
    }

    /// <summary>Reports the link as unreachable because no port could be opened.</summary>
    public void NoteNoPort(string reason)
    {
        if (before.IsCompleted)
        {
            NoteFailed(LinkLoss.Unreachable, reason);
        }
    }

    /// <summary>Imports the peer's jetty again, and sends over the new path once it exists.</summary>
    public void Relink()
    {
        // Allow one import at a time. The core repeats this request every second, and each hung import holds a thread.
        if (session is { IsOpen: true } present && !Interlocked.Exchange(ref isMoving, true))
        {
            Watch(MoveToNewPathAsync(present));
        }
    }

    /// <summary>Sends a 40-byte kernel message outside any session, because a stock kernel knows nothing of sessions.</summary>
    public bool SayAsKernel(NodeMessage message)
    {
        lock (gate)
        {
            if (port is not { } present || target is null || present.TakeSlot() is not (>= 0 and var slot))
            {
                return false;
            }

            NodeMessageCodec.Write(message, present.Sending(slot));
            if (present.Post(slot, NodeMessageCodec.Size, target, this, 0))
            {
                return true;
            }

            present.GiveBack(slot);
            return false;
        }
    }

    // Sends hellos until a session opens, and returns when that session ends.
    private async Task SeekAsync(UrmaPort port, CancellationToken stop)
    {
        UrmaSession made;
        lock (gate)
        {
            offered = null;
            made = new UrmaSession(this, port, target!, SessionTag.New(), transport.Options.QueueFramesMax);
            session = made;
        }

        var pause = transport.Options.RedialFirst;
        while (session == made)
        {
            if (!made.IsOpen && !made.IsEnding)
            {
                if (isTargetStale && !await IsTargetSoundAsync(port, stop))
                {
                    // The import failed, so nothing can be sent. Wait as after an unanswered hello.
                }
                else
                {
                    made.Target = target!;
                    SayHello(made);
                }
            }

            if (made.IsOpen || made.IsEnding)
            {
                await changed.Reader.ReadAsync(stop);
                continue;
            }

            await WaitAsync(transport.Options.OpenWithin, stop);
            if (!made.IsOpen && session == made)
            {
                NoteFailed(LinkLoss.Unreachable, WhyNot ?? "no answer");
                await Task.Delay(Jittered(pause), stop);
                pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, transport.Options.RedialMax.Ticks));
            }
        }
    }

    private async Task WaitAsync(TimeSpan time, CancellationToken stop)
    {
        using var within = CancellationTokenSource.CreateLinkedTokenSource(stop);
        within.CancelAfter(time);
        try
        {
            await changed.Reader.ReadAsync(within.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The wait timed out.
        }
    }

    private async Task<bool> IsTargetSoundAsync(UrmaPort port, CancellationToken stop)
    {
        if (target is not null && !isTargetStale)
        {
            return true;
        }

        var (made, errno) = await ImportAsync(port, stop);
        if (made is null)
        {
            stop.ThrowIfCancellationRequested();
            NoteFailed(LinkLoss.Unreachable, $"the peer's jetty cannot be imported (errno {errno})");
            return false;
        }

        lock (gate)
        {
            Replace(made);
        }

        stop.ThrowIfCancellationRequested();
        return true;
    }

    // An import can take long if the peer is down. It must not delay other links or the closing of the port.
    private async Task<(UrmaTargetHandle? Made, int Errno)> ImportAsync(UrmaPort port, CancellationToken stop)
    {
        var errno = 0;
        var made = await DriverCall.RunAsync(
            () => port.TryImport(Address.Peer, transport.Options.Jetty, out errno),
            overdue: null,
            stop
        );
        return (made, errno);
    }

    private async Task MoveToNewPathAsync(UrmaSession present)
    {
        // Always yield, because the caller is the node loop. It must not wait for the gate, which is held during calls to the sink.
        var (made, _) = await ImportAsync(present.Port, present.Stop)
            .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        Volatile.Write(ref isMoving, false);
        if (made is null)
        {
            return;
        }

        lock (gate)
        {
            if (session != present || present.IsEnding)
            {
                made.Dispose();
                return;
            }

            Replace(made);
            present.Target = made;
            present.Say(present.NewPacket(PacketKind.Probe));
        }
    }

    // Dispose of the old path later. A lane may be about to post to it, and a failed post ends the session.
    private void Replace(UrmaTargetHandle made)
    {
        if (retired.Count > 1)
        {
            retired[0].Dispose();
            retired.RemoveAt(0);
        }

        if (target is not null)
        {
            retired.Add(target);
        }

        target = made;
        isTargetStale = false;
    }

    private void SayHello(UrmaSession present)
    {
        lock (gate)
        {
            if (session == present && !present.IsEnding)
            {
                Say(present, PacketKind.Hello);
            }
        }
    }

    private void SayWelcome(UrmaSession present) => Say(present, PacketKind.Welcome);

    private void Say(UrmaSession present, PacketKind kind)
    {
        Span<byte> payload = stackalloc byte[SessionOffer.Size];
        new SessionOffer(
            (ushort)transport.Self.Value,
            (ushort)Id.Peer.Value,
            (byte)Id.Die.Value,
            (ushort)EventWindow,
            (ushort)BulkWindow
        ).Write(payload);
        var packet = present.NewPacket(kind);
        present.Say(kind == PacketKind.Hello ? packet with { To = 0 } : packet, payload);
    }

    private async Task LeaveAsync()
    {
        while (session is { } present)
        {
            End(
                present,
                LinkLoss.Closed,
                transport.IsEnding ? "this node is stopping" : "the device is gone",
                isReported: true
            );
            if (session == present)
            {
                await changed.Reader.ReadAsync(CancellationToken.None);
            }
        }

        lock (gate)
        {
            port = null;
            target?.Dispose();
            target = null;
            foreach (var one in retired)
            {
                one.Dispose();
            }

            retired.Clear();
        }
    }

    private static TimeSpan Jittered(TimeSpan pause) => pause * (0.75 + (Random.Shared.NextDouble() / 2));
}
