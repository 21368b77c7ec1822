using System.Collections.Frozen;
using ClusterRas.Fabric;
using ClusterRas.Transport.Uvb.Native;

namespace ClusterRas.Transport.Uvb;

/// <summary>One CNA of this node: finds its windows, answers calls to it, and runs its links on it.</summary>
internal sealed class UvbRail(UvbTransport transport, Cna local)
    : NativeRail<UvbLink, UvbPort>(transport.Options.Lifetime, transport.Options.LookAgainAfter)
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(1);

    private volatile FrozenDictionary<uint, UvbLink> byPeer = FrozenDictionary<uint, UvbLink>.Empty;

    private int TrailerBytes => transport.Options.Keys is null ? 0 : PacketAuthenticator.TrailerBytes;

    protected override void Index(UvbLink[] next) =>
        byPeer = next.DistinctBy(link => link.Address.Peer).ToFrozenDictionary(link => link.Address.Peer.Value);

    protected override void TellNoPort(string reason) => transport.Log.PortNone(local, reason);

    protected override UvbPort? TryOpen(out string? reason)
    {
        if (
            !UvbLibrary.TryOpen(transport.Options.LibraryPath, out var library, out reason)
            || !UvbPort.TryOpen(library, transport.Options.DevicePath, local, out var port, out reason)
        )
        {
            return null;
        }

        if (port.WindowBytes < 2 * (UvbPacket.OverheadMax + TrailerBytes))
        {
            reason = $"windows of {port.WindowBytes} bytes are too small for signed packets";
            port.Dispose();
            return null;
        }

        transport.Log.PortOpen(local, library.Path);
        return port;
    }

    protected override async Task UseAsync(UvbPort port, CancellationToken stop)
    {
        var listening = OnOwnThreadAsync(() => Listen(port));
        try
        {
            // Peers that say goodbye, too, are answered until the last link has ended.
            await RunLinksAsync((link, end) => OnOwnThreadAsync(() => link.Run(port, end)), int.MaxValue, stop);
        }
        finally
        {
            port.Stop();
            await listening;
        }
    }

    private static Task OnOwnThreadAsync(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Listen(UvbPort port)
    {
        var buffer = new byte[port.WindowBytes];
        Span<byte> answer = stackalloc byte[UvbAnswer.Size + TrailerBytes];
        while (true)
        {
            var got = port.Receive(buffer, LookEvery, out var ticket, out var sender, out var length);
            if (got < 0)
            {
                // Stopped, or the device has nothing more to say; then it is looked for again.
                GiveUpPort();
                return;
            }

            if (got > 0)
            {
                var status = Answer(sender, buffer.AsSpan(0, length), answer);
                port.Reply(ticket, status, status == UvbStatus.Done ? answer : default);
            }
        }
    }

    private int Answer(uint sender, ReadOnlySpan<byte> bytes, Span<byte> answer)
    {
        var cna = new Cna(sender & UvbNative.CnaMask);
        if (!byPeer.TryGetValue(cna.Value, out var link))
        {
            NoteStranger("a call from outside the topology", cna);
            return UvbStatus.NotAllowed;
        }

        switch (link.Authenticator?.Verify(bytes))
        {
            case PacketCheck.Forged:
                NoteStranger("a call not signed with the cluster key", cna);
                return UvbStatus.Invalid;
            case PacketCheck.Stale:
                return UvbStatus.Again;
        }

        bytes = bytes[..^TrailerBytes];
        if (!UvbPacket.TryRead(bytes, out var packet))
        {
            NoteStranger($"{bytes.Length} bytes in an unknown format", cna);
            return UvbStatus.Invalid;
        }

        return link.Answer(packet, bytes[UvbPacket.Size..], answer);
    }

    private void NoteStranger(string what, Cna from)
    {
        if (IsStrangerToTell(out var count))
        {
            transport.Log.Stranger(local, what, from, count);
        }
    }
}
