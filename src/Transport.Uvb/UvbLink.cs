using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport.Uvb.Native;

namespace ClusterRas.Transport.Uvb;

/// <summary>One link, which outlives its sessions.</summary>
/// <remarks>
/// UVB calls block, for over a second if they go unanswered. Each link therefore has its own thread, so that a dead peer delays no other
/// link. Only that thread notifies the sink that the link has opened or closed.
/// </remarks>
/// <param name="before">
/// Completes when the previous link with this id has ended. The sink must learn of that before any event of this link.
/// </param>
internal sealed partial class UvbLink(UvbTransport transport, UvbLinkAddress address, Task before)
    : INativeLink<UvbLinkAddress>
{
    private static readonly TimeSpan LingerMax = TimeSpan.FromSeconds(1);

    // Guards the session and its tags.
    private readonly Lock gate = new();
    private readonly Bell bell = new();
    private readonly TaskCompletionSource gone = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile UvbSession? session;
    private volatile bool isProbeWanted;
    private LinkLoss? lastLoss;

    public LinkId Id { get; } = address.Link;

    public UvbLinkAddress Address { get; } = address;

    /// <summary>Completes when the link has ended for good and the sink has been notified.</summary>
    public Task Gone => gone.Task;

    /// <summary>Why the link is not open; null if it is.</summary>
    public string? WhyNot { get; private set; } = "not tried yet";

    /// <summary>Null: packets are not authenticated.</summary>
    public PacketAuthenticator? Authenticator { get; } = transport.Options.Keys?.For(address.Link);

    public int TrailerBytes => Authenticator is null ? 0 : PacketAuthenticator.TrailerBytes;

    public Instant Now => transport.Options.Clock();

    public TimeSpan FreshFor => transport.Options.FreshFor;

    public SendOutcome Send(Frame frame)
    {
        if (session is not { CanHandUp: true } present)
        {
            return SendOutcome.LinkDown;
        }

        var outcome = present.Queue.Enqueue(frame);
        if (outcome == SendOutcome.Queued)
        {
            bell.Ring();
        }

        return outcome;
    }

    public ValueTask ArrivedAsync(Frame frame, CancellationToken stop) => transport.Sink.ArrivedAsync(Id, frame, stop);

    public void Dropped(string reason) => transport.Sink.Dropped(Id, reason);

    /// <summary>Makes the transport's shutdown wait for the task.</summary>
    public void Watch(Task task) => transport.Watch(task);

    /// <summary>Wakes the link's thread.</summary>
    public void Ring() => bell.Ring();

    public void NoteGone() => gone.TrySetResult();

    /// <summary>UVB has only one path to a peer, so a suspect link is probed at once instead of getting a second connection.</summary>
    public void Relink()
    {
        isProbeWanted = true;
        bell.Ring();
    }

    public void Close(string reason)
    {
        lock (gate)
        {
            if (session is { IsOpen: true, IsFinishing: false, IsEnding: false } present)
            {
                transport.Log.LinkClosing(Id, reason);
                present.Finish();
            }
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

    /// <summary>Handles a call from the peer, on the port's thread.</summary>
    /// <param name="answer">Receives a <see cref="UvbAnswer"/> if the result is 0.</param>
    /// <returns>The status of the call.</returns>
    public int Answer(in UvbPacket packet, ReadOnlySpan<byte> body, Span<byte> answer)
    {
        lock (gate)
        {
            if (session is not { IsEnding: false } present)
            {
                return packet.Kind == PacketKind.Hello ? UvbStatus.Again : UvbStatus.Stale;
            }

            var status =
                packet.Kind == PacketKind.Hello ? AnswerHello(present, packet, body)
                : packet.To != present.Tag || packet.From != present.PeerTag ? UvbStatus.Stale
                : AnswerInSession(present, packet, body);
            if (status == UvbStatus.Done)
            {
                present.NewAnswer().Write(answer);
                Authenticator?.Sign(answer, UvbAnswer.Size);
            }

            return status;
        }
    }

    private int AnswerHello(UvbSession present, in UvbPacket packet, ReadOnlySpan<byte> body)
    {
        if (
            !UvbNames.TryRead(body, out var names)
            || names.FromNode != Id.Peer.Value
            || names.ToNode != transport.Self.Value
            || names.Die != Id.Die.Value
            || packet.From == 0
        )
        {
            return UvbStatus.Invalid;
        }

        if (present.IsOpen && present.PeerTag != packet.From)
        {
            if (!present.IsLeftByPeer)
            {
                present.RequestEnd("the peer started a new session");
            }

            return UvbStatus.Again;
        }

        present.PeerTag = packet.From;
        bell.Ring();
        return UvbStatus.Done;
    }

    private int AnswerInSession(UvbSession present, in UvbPacket packet, ReadOnlySpan<byte> body)
    {
        present.NoteTaken(packet.EventsTaken, packet.BulkTaken);
        switch (packet.Kind)
        {
            case PacketKind.Data:
                if (!present.Receives[packet.Lane].TryPlace(packet.Sequence, body, Now))
                {
                    present.RequestEnd("the peer exceeded its send window");
                    return UvbStatus.NoRoom;
                }

                break;
            case PacketKind.Bye or PacketKind.ByeOfLink:
                present.NoteBye(packet.Kind == PacketKind.ByeOfLink);
                break;
            default:
                // The packet's counters may have freed send window that the link's thread is waiting for.
                bell.Ring();
                break;
        }

        return UvbStatus.Done;
    }

    private void NoteFailed(LinkLoss loss, string reason)
    {
        WhyNot = reason;
        if (lastLoss != loss)
        {
            transport.Log.AttemptFailed(Id, loss, reason);
            Lose(loss);
        }
    }

    private void Lose(LinkLoss loss)
    {
        lastLoss = loss;
        transport.Sink.Closed(Id, loss);
    }
}
