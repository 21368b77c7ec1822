using ClusterRas.Protocol;
using ClusterRas.Transport.Uvb.Native;

namespace ClusterRas.Transport.Uvb;

/// <summary>The link's own thread, which makes all of its calls for as long as the port is open.</summary>
internal sealed partial class UvbLink
{
    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(1);

    private byte[] outgoing = [];

    /// <summary>Opens and serves one session after another. Blocks until it is stopped and everything is closed.</summary>
    public void Run(UvbPort port, CancellationToken stop)
    {
        using var woken = stop.UnsafeRegister(static link => ((UvbLink)link!).bell.Ring(), this);
        outgoing = new byte[port.WindowBytes];
        while (!before.IsCompleted && !stop.IsCancellationRequested)
        {
            bell.Wait(transport.Options.RedialFirst);
        }

        var pause = transport.Options.RedialFirst;
        while (!stop.IsCancellationRequested)
        {
            using var made = new UvbSession(this, SessionTag.New(), transport.Options.QueueFramesMax);
            session = made;
            var began = Now;
            var reason = "closed here";
            if (TryOpen(port, made, stop))
            {
                began = Now;
                reason = Serve(port, made, stop);
            }

            End(made, reason);
            if (Now - began >= transport.Options.Lifetime)
            {
                pause = transport.Options.RedialFirst;
            }

            Rest(Jittered(pause), stop);
            pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, transport.Options.RedialMax.Ticks));
        }
    }

    private bool TryOpen(UvbPort port, UvbSession made, CancellationToken stop)
    {
        var pause = transport.Options.RedialFirst;
        while (!stop.IsCancellationRequested)
        {
            var heard = made.PeerTag;
            var status = SayHello(port, made);
            if (status == UvbStatus.Done)
            {
                if (IsHeardToo(made, stop))
                {
                    made.Open();
                    lastLoss = null;
                    WhyNot = null;
                    transport.Log.SessionOpen(Id, made.Tag, made.PeerTag);
                    transport.Sink.Opened(Id);
                    return true;
                }

                if (made.PeerTag == heard && !stop.IsCancellationRequested)
                {
                    NoteFailed(LinkLoss.Unreachable, "the peer answers calls, but none of its own arrive");
                }

                continue;
            }

            NoteUnanswered(status);
            if (status != UvbStatus.Again && made.PeerTag != 0)
            {
                // The peer may have received this hello and opened the session on its side. Start over with a new tag, so that it drops
                // that session.
                return false;
            }

            var until = Environment.TickCount64 + (long)Jittered(pause).TotalMilliseconds;
            while (
                made.PeerTag == heard
                && !stop.IsCancellationRequested
                && until - Environment.TickCount64 is > 0 and var left
            )
            {
                bell.Wait(TimeSpan.FromMilliseconds(left));
            }

            pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, transport.Options.RedialMax.Ticks));
        }

        return false;
    }

    private int SayHello(UvbPort port, UvbSession made)
    {
        var body = outgoing.AsSpan(UvbPacket.Size, UvbNames.Size);
        new UvbNames((ushort)transport.Self.Value, (ushort)Id.Peer.Value, (byte)Id.Die.Value).Write(body);
        var packet = made.NewPacket(PacketKind.Hello) with { To = 0 };
        var status = Call(port, packet, UvbNames.Size, transport.Options.CallWithin, out var answer);
        if (status == UvbStatus.Done)
        {
            made.NoteAnswered(answer);
        }

        return status;
    }

    private void NoteUnanswered(int status)
    {
        switch (status)
        {
            case UvbStatus.Again:
                WhyNot = "the peer is still closing the previous session";
                break;
            case UvbStatus.NobodyThere:
                NoteFailed(LinkLoss.Refused, $"no node answers at CNA {Address.Peer}");
                break;
            case UvbStatus.NotAllowed:
                NoteFailed(LinkLoss.Refused, $"CNA {Address.Peer} does not have this node in its topology");
                break;
            default:
                NoteFailed(LinkLoss.Unreachable, ReasonOf(status));
                break;
        }
    }

    // Waits for the peer's hello, which it sends as soon as it receives ours.
    private bool IsHeardToo(UvbSession made, CancellationToken stop)
    {
        var until = Environment.TickCount64 + (long)transport.Options.OpenWithin.TotalMilliseconds;
        while (made.PeerTag != made.AnsweredTag && !stop.IsCancellationRequested)
        {
            var heard = made.PeerTag;
            if (until - Environment.TickCount64 is not (> 0 and var left))
            {
                return false;
            }

            bell.Wait(TimeSpan.FromMilliseconds(left));
            if (made.PeerTag != heard && made.PeerTag != made.AnsweredTag)
            {
                // The peer has started a new session since it answered, so our hello must be repeated.
                return false;
            }
        }

        return !stop.IsCancellationRequested;
    }

    /// <summary>Runs the session, and returns why it ended.</summary>
    private string Serve(UvbPort port, UvbSession present, CancellationToken stop)
    {
        var spokenAt = Environment.TickCount64;
        long? lastCall = null;
        while (true)
        {
            var now = Environment.TickCount64;
            if (present.EndReason is { } reason)
            {
                return reason;
            }

            if (stop.IsCancellationRequested)
            {
                SayBye(port, present, PacketKind.Bye);
                return transport.IsEnding ? "this node is stopping" : "the device is gone";
            }

            // Read this once, because the peer's goodbye can arrive between the checks below.
            var isLeftByPeer = present.IsLeftByPeer;
            if (isLeftByPeer || present.IsFinishing)
            {
                lastCall ??= now + (long)LingerMax.TotalMilliseconds;
            }

            if (isLeftByPeer && (present.IsHandedUp || now >= lastCall))
            {
                return "the peer closed the session";
            }

            if (present.IsFinishing && (present.IsDrained || now >= lastCall))
            {
                SayBye(port, present, PacketKind.ByeOfLink);
                return "closed here";
            }

            if (!isLeftByPeer && SaySomething(port, present, now - spokenAt))
            {
                spokenAt = Environment.TickCount64;
                continue;
            }

            var probeAt = isLeftByPeer
                ? long.MaxValue
                : spokenAt + (long)transport.Options.ProbeAfter.TotalMilliseconds;
            var next = Math.Min(probeAt, lastCall ?? long.MaxValue);
            bell.Wait(TimeSpan.FromMilliseconds(Math.Max(1, next - now)));
        }
    }

    /// <summary>Returns false if there was nothing to send.</summary>
    private bool SaySomething(UvbPort port, UvbSession present, long quietMs)
    {
        var hasSpoken = false;
        for (byte lane = 0; lane < present.Sends.Length && present.EndReason is null; lane++)
        {
            var part = present.Sends[lane].Next(port.WindowBytes - UvbPacket.OverheadMax - (2 * TrailerBytes));
            if (part.Length > 0)
            {
                part.CopyTo(outgoing.AsSpan(UvbPacket.Size));
                var packet = present.NewPacket(PacketKind.Data) with
                {
                    Lane = lane,
                    Sequence = present.Sends[lane].NoteLeaving(),
                };
                if (Say(port, present, packet, part.Length, transport.Options.CallWithin))
                {
                    present.Sends[lane].NoteSent(part.Length);
                }

                hasSpoken = true;
            }
        }

        if (
            !hasSpoken
            && (isProbeWanted || present.IsNewsDue || quietMs >= (long)transport.Options.ProbeAfter.TotalMilliseconds)
        )
        {
            Say(port, present, present.NewPacket(PacketKind.Probe), 0, transport.Options.CallWithin);
            hasSpoken = true;
        }

        isProbeWanted &= !hasSpoken;
        return hasSpoken;
    }

    private void SayBye(UvbPort port, UvbSession present, PacketKind kind) =>
        Say(port, present, present.NewPacket(kind), 0, transport.Options.ByeWithin);

    private bool Say(UvbPort port, UvbSession present, in UvbPacket packet, int length, TimeSpan within)
    {
        var status = Call(port, packet, length, within, out var answer);
        if (status == UvbStatus.Done)
        {
            present.NoteTaken(answer.EventsTaken, answer.BulkTaken);
            return true;
        }

        present.RequestEnd(ReasonOf(status));
        return false;
    }

    private int Call(UvbPort port, in UvbPacket packet, int length, TimeSpan within, out UvbAnswer answer)
    {
        packet.Write(outgoing);
        Authenticator?.Sign(outgoing, UvbPacket.Size + length);
        answer = default;
        Span<byte> room = stackalloc byte[UvbAnswer.Size + TrailerBytes];
        var until = Environment.TickCount64 + (long)within.TotalMilliseconds;
        while (true)
        {
            var back = room;
            var status = port.Call(
                Address.Peer,
                outgoing.AsSpan(0, UvbPacket.Size + length + TrailerBytes),
                ref back,
                within
            );
            if (status == UvbStatus.Busy && Environment.TickCount64 < until)
            {
                // All windows are taken, and the library has waited for one already.
                bell.Wait(BusyPause);
                continue;
            }

            return
                status == UvbStatus.Done
                && (
                    Authenticator?.Verify(back) is not (null or PacketCheck.Accepted)
                    || !UvbAnswer.TryRead(back[..^TrailerBytes], out answer)
                )
                ? UvbStatus.Invalid
                : status;
        }
    }

    private string ReasonOf(int status) =>
        status switch
        {
            UvbStatus.TimedOut => $"CNA {Address.Peer} has not answered a call (errno 110)",
            UvbStatus.Stale => "the peer does not know this session",
            UvbStatus.NobodyThere => $"CNA {Address.Peer} is no longer reachable",
            _ => $"a call to CNA {Address.Peer} failed (errno {-status})",
        };

    private void End(UvbSession which, string reason)
    {
        lock (gate)
        {
            which.BeginEnd();
            session = null;
        }

        while (!which.IsIdle)
        {
            bell.Wait(LingerMax);
        }

        if (which.IsOpen)
        {
            WhyNot = reason;
            transport.Log.SessionEnd(Id, which.Tag, reason);
            if (which.IsClosedByPeer && !which.IsFinishing)
            {
                transport.Sink.ClosedByPeer(Id);
            }

            Lose(LinkLoss.Closed);
        }
    }

    private void Rest(TimeSpan time, CancellationToken stop)
    {
        var until = Environment.TickCount64 + (long)time.TotalMilliseconds;
        while (!stop.IsCancellationRequested && until - Environment.TickCount64 is > 0 and var left)
        {
            bell.Wait(TimeSpan.FromMilliseconds(left));
        }
    }

    private static TimeSpan Jittered(TimeSpan pause) => pause * (0.75 + (Random.Shared.NextDouble() / 2));
}
