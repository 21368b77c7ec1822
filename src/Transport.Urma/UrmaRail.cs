using System.Collections.Frozen;
using System.Numerics;
using ClusterRas.Fabric;
using ClusterRas.Sentry;
using ClusterRas.Transport.Urma.Native;

namespace ClusterRas.Transport.Urma;

/// <summary>One eid of this node: shares its port's buffers out, and gives each message to whom it is for.</summary>
internal sealed class UrmaRail(UrmaTransport transport, Die die, Eid local)
    : NativeRail<UrmaLink, UrmaPort>(transport.Options.Lifetime, transport.Options.LookAgainAfter),
        IUrmaPortOwner
{
    private const int BulkWindowMax = 8;
    private const int EventWindowMax = 64;
    private const int SpareSlots = 64;

    private volatile FrozenDictionary<Eid, UrmaLink> byPeer = FrozenDictionary<Eid, UrmaLink>.Empty;

    public void Arrived(UrmaPort port, int slot, int length, Eid from, uint fromJetty)
    {
        var bytes = port.Received(slot, length);
        // A node that has just left the map keeps its links while it may lead or vote, and so long its death is news.
        var isKnown = byPeer.TryGetValue(from, out var link) || transport.Members.Contains(from);
        if (isKnown && NodeMessageCodec.TryRead(bytes, out var message))
        {
            ThreadPool.UnsafeQueueUserWorkItem(
                static heard => heard.Rail.Hear(heard.What),
                (Rail: this, What: new HeardMessage(die, from, message, port.EmptyAt, port.OpenedAt)),
                preferLocal: false
            );
        }
        else if (link is null)
        {
            NoteStranger("a message from outside the topology", from, fromJetty);
        }
        else if (fromJetty != transport.Options.Jetty.Value)
        {
            NoteStranger("a message from an unexpected jetty", from, fromJetty);
        }
        else if (link.Authenticator?.Verify(bytes) is { } check and not PacketCheck.Accepted)
        {
            if (check == PacketCheck.Forged)
            {
                NoteStranger("a message not signed with the cluster key", from, fromJetty);
            }
        }
        else if (!Packet.TryRead(bytes[..^link.TrailerBytes], out var packet))
        {
            NoteStranger($"{length} bytes in an unknown format", from, fromJetty);
        }
        else if (link.Take(port, packet, slot, length - link.TrailerBytes))
        {
            return;
        }

        port.Repost(slot);
    }

    public void Poisoned(UrmaPort port, Eid from, UrmaStatus status)
    {
        // Such a record may name no sender.
        foreach (var link in Links)
        {
            if (link.Address.Peer == from || from == Eid.None)
            {
                link.NotePoisoned(status);
            }
        }
    }

    public void Sent(UrmaPort port, object owner, uint tag, UrmaStatus status) =>
        ((UrmaLink)owner).NoteSent(tag, status);

    public void SlotsFree(UrmaPort port)
    {
        foreach (var link in Links)
        {
            link.WakeSends();
        }
    }

    public void Tick(UrmaPort port)
    {
        foreach (var link in Links)
        {
            link.Tick();
        }
    }

    public void Lost(UrmaPort port, string reason)
    {
        if (GiveUpPort())
        {
            transport.Log.PortLost(die, reason);
        }
    }

    protected override void Index(UrmaLink[] next) =>
        byPeer = next.DistinctBy(link => link.Address.Peer).ToFrozenDictionary(link => link.Address.Peer);

    protected override void TellNoPort(string reason) => transport.Log.PortNone(die, reason);

    protected override UrmaPort? TryOpen(out string? reason)
    {
        if (!UrmaLibrary.TryOpen(transport.Options.LibraryPath, out var library, out reason))
        {
            return null;
        }

        var port = UrmaPort.TryOpen(
            library,
            this,
            die,
            local,
            transport.Options.Jetty,
            transport.Options.Slots,
            out reason
        );
        if (port is not null)
        {
            // One simulated rail is enough to say so of the wire.
            if (port.IsSimulated)
            {
                transport.IsSimulated = true;
            }

            transport.Log.PortOpen(die, transport.Options.Jetty, local, port.Through);
        }

        return port;
    }

    // The windows of all peers together are never more than the buffers that are posted. There is room for some peers to come.
    protected override Task UseAsync(UrmaPort port, CancellationToken stop)
    {
        var peersMax = (int)BitOperations.RoundUpToPowerOf2((uint)Links.Length + 1);
        var share = Math.Max(2, (port.ReceiveSlots - SpareSlots) / peersMax);
        var bulkWindow = Math.Clamp(share / 4, 1, BulkWindowMax);
        var eventWindow = Math.Clamp(share - bulkWindow, 1, EventWindowMax);
        return RunLinksAsync(
            (link, end) => Task.Run(() => link.RunAsync(port, eventWindow, bulkWindow, end), CancellationToken.None),
            peersMax,
            stop
        );
    }

    private void Hear(HeardMessage heard)
    {
        if (heard.Message.Type == NodeMessageType.Heartbeat && byPeer.TryGetValue(heard.From, out var link))
        {
            link.SayAsKernel(NodeMessage.HeartbeatAck);
        }
        else
        {
            transport.NodeMessageHeard?.Invoke(heard);
        }
    }

    private void NoteStranger(string what, Eid from, uint jetty)
    {
        if (IsStrangerToTell(out var count))
        {
            transport.Log.Stranger(die, what, from, jetty, count);
        }
    }
}
