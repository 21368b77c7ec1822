using System.Collections.Concurrent;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Transport.Urma.Native;

namespace ClusterRas.Transport.Urma;

/// <summary>An event that the port's thread queues for the link, so that this thread never calls the sink itself.</summary>
internal readonly record struct LinkNews(Packet? Packet, SessionOffer Offer, uint Events, uint Bulk)
{
    /// <summary>The completion status of a message that was not delivered.</summary>
    public UrmaStatus Status { get; init; }

    /// <summary>The tag of that message's session.</summary>
    public uint Tag { get; init; }
}

/// <summary>One link, which outlives its sessions.</summary>
/// <param name="before">
/// Completes when the previous link with this id has ended. The sink must learn of that before any event of this link.
/// </param>
internal sealed partial class UrmaLink(UrmaTransport transport, UrmaLinkAddress address, Task before)
    : IThreadPoolWorkItem,
        INativeLink<UrmaLinkAddress>
{
    private static readonly TimeSpan LingerMax = TimeSpan.FromSeconds(1);

    // Held during calls to the sink, so that Opened and Closed cannot be reordered.
    private readonly Lock gate = new();
    private readonly ConcurrentQueue<LinkNews> news = [];
    private readonly TaskCompletionSource gone = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile UrmaSession? session;
    private LinkLoss endedBy;
    private LinkLoss? lastLoss;
    private int wakeUps;

    public LinkId Id { get; } = address.Link;

    public UrmaLinkAddress Address { get; } = address;

    /// <summary>How many event messages the peer may have in flight to us.</summary>
    public int EventWindow { get; private set; } = 1;

    /// <summary>How many bulk messages the peer may have in flight to us.</summary>
    public int BulkWindow { get; private set; } = 1;

    /// <summary>Completes when the link has ended for good and the sink has been notified.</summary>
    public Task Gone => gone.Task;

    /// <summary>Why the link is not open; null if it is.</summary>
    public string? WhyNot { get; private set; } = "not tried yet";

    /// <summary>Null: packets are not authenticated.</summary>
    public PacketAuthenticator? Authenticator { get; } = transport.Options.Keys?.For(address.Link);

    public int TrailerBytes => Authenticator is null ? 0 : PacketAuthenticator.TrailerBytes;

    public Instant Now => transport.Options.Clock();

    public TimeSpan FreshFor => transport.Options.FreshFor;

    public SendOutcome Send(Frame frame) =>
        session is { IsOpen: true } present ? present.Send(frame) : SendOutcome.LinkDown;

    public ValueTask ArrivedAsync(Frame frame, CancellationToken stop) => transport.Sink.ArrivedAsync(Id, frame, stop);

    public void Dropped(string reason) => transport.Sink.Dropped(Id, reason);

    /// <summary>Makes the transport's shutdown wait for the task.</summary>
    public void Watch(Task task) => transport.Watch(task);

    /// <summary>Handles a packet of our own protocol. Called on the port's thread.</summary>
    /// <returns>False if the slot can be reposted.</returns>
    public bool Take(UrmaPort port, in Packet packet, int slot, int length)
    {
        var present = session;
        var isOurs = present is not null && present.Port == port && packet.To == present.Tag;
        if (packet.Kind is PacketKind.Data or PacketKind.Taken or PacketKind.Probe)
        {
            if (!isOurs || packet.From != present!.PeerTag)
            {
                // The peer is using a session that does not exist here. Queue the packet, so that the peer can be told.
                Note(new LinkNews(packet, default, 0, 0));
                return false;
            }

            if (!present.IsOpen)
            {
                Note(new LinkNews(packet, default, 0, 0));
            }

            present.NoteRoom(packet);
            return packet.Kind == PacketKind.Data && present.TryPlace(packet, slot, length, Now);
        }

        var payload = port.Received(slot, length)[Packet.Size..];
        if (packet.Kind == PacketKind.Bye)
        {
            Note(
                payload.Length >= 8
                    ? new LinkNews(
                        packet,
                        default,
                        System.Buffers.Binary.BinaryPrimitives.ReadUInt32LittleEndian(payload),
                        System.Buffers.Binary.BinaryPrimitives.ReadUInt32LittleEndian(payload[4..])
                    )
                    : new LinkNews(packet, default, uint.MaxValue, uint.MaxValue)
            );
        }
        else if (SessionOffer.TryRead(payload, out var offer))
        {
            Note(new LinkNews(packet, offer, 0, 0));
        }

        return false;
    }

    /// <summary>Called on the port's thread when a send has completed.</summary>
    public void NoteSent(uint tag, UrmaStatus status)
    {
        if (status is not (UrmaStatus.Success or UrmaStatus.Flushed or UrmaStatus.FlushDone))
        {
            Note(default(LinkNews) with { Status = status, Tag = tag });
        }
    }

    /// <summary>
    /// Fails the session, because an unreadable message may be the peer's and its lane would wait for it forever. Called on the port's
    /// thread.
    /// </summary>
    public void NotePoisoned(UrmaStatus status) =>
        Note(default(LinkNews) with { Status = status, Tag = session?.Tag ?? 0 });

    /// <summary>Checks for missing messages, and probes the peer if the link is idle. Called on the port's thread.</summary>
    public void Tick()
    {
        if (session is not { CanSend: true } present)
        {
            return;
        }

        if (present.LookForGap())
        {
            Watch(EndAfterAsync(present, TimeSpan.Zero, "a piece of a frame is missing", isReported: true));
        }
        else if (present.Quiet >= transport.Options.ProbeAfter)
        {
            present.Say(present.NewPacket(PacketKind.Probe));
        }
    }

    public void NoteGone() => gone.TrySetResult();

    public void WakeSends() => session?.WakeSends();

    public void Close(string reason)
    {
        UrmaSession? present;
        lock (gate)
        {
            present = session is { IsOpen: true, IsFinishing: false, IsEnding: false } open ? open : null;
        }

        if (present is not null)
        {
            transport.Log.LinkClosing(Id, reason);
            present.Finish();
            Watch(EndAfterAsync(present, LingerMax, "closed here", isReported: true));
        }
    }

    /// <summary>Starts to end a session. The sink is notified once all its work has stopped.</summary>
    /// <param name="isReported">Whether to send the peer a goodbye.</param>
    public void End(UrmaSession which, LinkLoss loss, string reason, bool isReported)
    {
        lock (gate)
        {
            if (which != session || which.IsEnding)
            {
                return;
            }

            if (isReported && which.PeerTag != 0)
            {
                which.SayBye();
            }

            endedBy = loss;
            WhyNot = reason;
            transport.Log.SessionEnd(Id, which.Tag, reason);
            which.BeginEnd();
        }

        TryFinalize(which);
    }

    /// <summary>Disposes of an ending session once it is idle.</summary>
    public void TryFinalize(UrmaSession which)
    {
        lock (gate)
        {
            if (which != session || !which.IsEnding || !which.IsIdle)
            {
                return;
            }

            session = null;
            which.Dispose();
            if (which.IsOpen)
            {
                if (which.IsClosedByPeer && !which.IsFinishing)
                {
                    transport.Sink.ClosedByPeer(Id);
                }

                Lose(endedBy);
            }
        }

        changed.Writer.TryWrite(true);
    }

    public void Execute()
    {
        var seen = 1;
        do
        {
            seen = Volatile.Read(ref wakeUps);
            while (news.TryDequeue(out var one))
            {
                Follow(one);
            }
        } while (Interlocked.Add(ref wakeUps, -seen) != 0);
    }

    private void Note(LinkNews one)
    {
        news.Enqueue(one);
        if (Interlocked.Increment(ref wakeUps) == 1)
        {
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }
    }

    private void Follow(LinkNews one)
    {
        lock (gate)
        {
            if (session is not { IsEnding: false } present)
            {
                return;
            }

            if (one.Packet is not { } packet)
            {
                FollowFailure(present, one);
                return;
            }

            switch (packet.Kind)
            {
                case PacketKind.Hello when IsMeantForUs(one.Offer):
                    FollowHello(present, packet, one.Offer);
                    break;
                case PacketKind.Welcome when packet.To == present.Tag && !present.IsOpen && IsMeantForUs(one.Offer):
                    present.PeerTag = packet.From;
                    Open(present, one.Offer);
                    SayWelcome(present);
                    break;
                case PacketKind.Bye when packet.To == present.Tag:
                    present.NoteBye(one.Events, one.Bulk, (packet.Flags & PieceFlags.Link) != 0);
                    Watch(EndAfterAsync(present, LingerMax, "the peer closed the session", isReported: false));
                    break;
                case PacketKind.Data or PacketKind.Taken or PacketKind.Probe when packet.To != present.Tag:
                    present.Say(new Packet(PacketKind.Bye, 0, 0, present.Tag, packet.From, 0, 0, 0, 0));
                    break;
                case PacketKind.Data
                or PacketKind.Taken
                or PacketKind.Probe when !present.IsOpen && offered is { } offer:
                    Open(present, offer);
                    break;
                default:
                    // A late or duplicate packet.
                    break;
            }
        }
    }

    private void FollowHello(UrmaSession present, in Packet packet, in SessionOffer offer)
    {
        if (present.IsLeftByPeer)
        {
            // The peer said goodbye before this hello, and its earlier frames are still being delivered. We send our own hello after that.
            return;
        }

        if (present.IsOpen && present.PeerTag != packet.From)
        {
            End(present, LinkLoss.Closed, "the peer started a new session", isReported: false);
            return;
        }

        present.PeerTag = packet.From;
        offered = offer;
        SayWelcome(present);
    }

    private void FollowFailure(UrmaSession present, LinkNews failed)
    {
        if (failed.Tag != present.Tag)
        {
            return;
        }

        isTargetStale = true;
        var reason = $"a message was not delivered (completion status {(int)failed.Status})";
        if (present.IsOpen)
        {
            End(present, LinkLoss.Closed, reason, isReported: false);
        }
        else
        {
            var isRefused = failed.Status is UrmaStatus.RemoteUnsupported or UrmaStatus.RemoteOperation;
            NoteFailed(isRefused ? LinkLoss.Refused : LinkLoss.Unreachable, reason);
            changed.Writer.TryWrite(true);
        }
    }

    private void Open(UrmaSession present, in SessionOffer offer)
    {
        present.Open(offer);
        lastLoss = null;
        WhyNot = null;
        transport.Log.SessionOpen(Id, present.Tag, present.PeerTag);
        transport.Sink.Opened(Id);
        present.Wake();
        changed.Writer.TryWrite(true);
    }

    private bool IsMeantForUs(in SessionOffer offer) =>
        offer.FromNode == Id.Peer.Value && offer.ToNode == transport.Self.Value && offer.Die == Id.Die.Value;

    private void NoteFailed(LinkLoss loss, string reason)
    {
        lock (gate)
        {
            WhyNot = reason;
            if (lastLoss != loss && session is not { IsOpen: true })
            {
                transport.Log.AttemptFailed(Id, loss, reason);
                Lose(loss);
            }
        }
    }

    private void Lose(LinkLoss loss)
    {
        lastLoss = loss;
        transport.Sink.Closed(Id, loss);
    }

    private async Task EndAfterAsync(UrmaSession which, TimeSpan time, string reason, bool isReported)
    {
        // Never on the caller's thread, which may be the port's.
        await Task.WhenAny(Task.Delay(time, which.Stop)).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        End(which, LinkLoss.Closed, reason, isReported);
    }
}
