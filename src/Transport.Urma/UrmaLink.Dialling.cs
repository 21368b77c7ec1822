using System.Threading.Channels;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using ClusterRas.Transport.Urma.Native;

namespace ClusterRas.Transport.Urma;

/// <summary>The part that looks for the peer, as long as there is a port.</summary>
internal sealed partial class UrmaLink
{
    // One signal is enough, however much has happened.
    private readonly Channel<bool> changed = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite }
    );
    private readonly List<UrmaTargetHandle> retired = [];
    private UrmaPort? port;
    private UrmaTargetHandle? target;
    private SessionOffer? offered;
    private volatile bool isTargetStale;
    private bool isMoving;

    /// <summary>Says hello until there is a session, and again when it is over; done when stopped and all is closed.</summary>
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
            // The end of the port, or of the transport.
        }
        finally
        {
            await LeaveAsync();
        }
    }

    /// <summary>No port: why, in one line.</summary>
    public void NoteNoPort(string reason)
    {
        if (before.IsCompleted)
        {
            NoteFailed(LinkLoss.Unreachable, reason);
        }
    }

    /// <summary>Makes a second path to the peer at once; what is sent from then on takes it.</summary>
    public void Relink()
    {
        // One at a time: the wish comes each second, and an import that does not return keeps its thread.
        if (session is { IsOpen: true } present && !Interlocked.Exchange(ref isMoving, true))
        {
            Watch(MoveToNewPathAsync(present));
        }
    }

    /// <summary>Says 40 bytes to the peer, in no session: whoever is there may know nothing of sessions.</summary>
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

    // Says hello, and stays as long as the session that comes of it lasts.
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
                    // Nothing can be sent; the pause is as long as after a hello without an answer.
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
            // No answer in this time.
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

    // Where the peer is away this may take long, and neither other links nor the port's end shall wait for it.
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
        // Never on the caller's thread, which is the loop's: the gate is held while the sink is told.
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

    // A lane may be about to post to the older path, and a post that fails ends the session: so that goes later.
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
