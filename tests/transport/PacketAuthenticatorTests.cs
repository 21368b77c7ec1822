using ClusterRas.Fabric;

namespace ClusterRas.Transport.Tests;

public sealed class PacketAuthenticatorTests
{
    private PacketAuthenticator a = End(0, 1);
    private PacketAuthenticator b = End(1, 0);

    [Fact]
    public void EveryChangedBitAndTruncation_IsForged_AndLeavesTheOriginalValid()
    {
        Greet();
        var packet = Sign(a);
        for (var bit = 0; bit < packet.Length * 8; bit++)
        {
            var changed = packet.ToArray();
            changed[bit / 8] ^= (byte)(1 << (bit % 8));
            b.Verify(changed).ShouldBe(PacketCheck.Forged);
            b.Verify(packet.AsSpan(0, bit / 8)).ShouldBe(PacketCheck.Forged);
        }

        b.Verify(packet).ShouldBe(PacketCheck.Accepted);
    }

    [Fact]
    public void APacket_IsValidForOneDirectionOfOneLink()
    {
        var packet = Sign(a);
        PacketAuthenticator[] others = [a, End(2, 0), End(1, 2), End(1, 0, die: 1), End(1, 0, keys: [9])];
        others.Select(other => other.Verify(packet)).ShouldAllBe(result => result == PacketCheck.Forged);
    }

    [Fact]
    public void ReorderedPackets_AreEachAcceptedOnce()
    {
        a.Verify(Sign(b));
        var (random, all) = (new Random(1), new List<byte[]>());
        for (var round = 0; round < 5; round++)
        {
            var packets = Enumerable.Range(0, 1000).Select(_ => Sign(a)).ToArray();
            random.Shuffle(packets);
            packets.Count(packet => b.Verify(packet) == PacketCheck.Accepted).ShouldBe(1000);
            all.AddRange(packets);
            all.Count(packet => b.Verify(packet) == PacketCheck.Stale).ShouldBe(all.Count);
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void AfterARestartOfEitherEnd_RecordedPacketsStayInvalid(bool senderRestarts)
    {
        a.Verify(Sign(b));
        byte[][] recorded = [Sign(a), Sign(a)];
        b.Verify(recorded[0]).ShouldBe(PacketCheck.Accepted);
        (a, b) = senderRestarts ? (End(0, 1), b) : (a, End(1, 0));
        b.Verify(recorded[0]).ShouldBe(PacketCheck.Stale);
        Greet();
        recorded.Select(packet => b.Verify(packet)).ShouldAllBe(result => result == PacketCheck.Stale);
        b.Verify(Sign(a)).ShouldBe(PacketCheck.Accepted);
    }

    [Fact]
    public void DuringAKeyRotation_BothKeysVerify()
    {
        (a, b) = (End(0, 1, keys: [1, 2]), End(1, 0, keys: [2, 1]));
        Greet();
    }

    private void Greet()
    {
        a.Verify(Sign(b));
        b.Verify(Sign(a)).ShouldBe(PacketCheck.Accepted);
        a.Verify(Sign(b)).ShouldBe(PacketCheck.Accepted);
    }

    private static byte[] Sign(PacketAuthenticator sender)
    {
        var packet = new byte[5 + PacketAuthenticator.TrailerBytes];
        sender.Sign(packet, 5);
        return packet;
    }

    private static PacketAuthenticator End(int self, int peer, int die = 0, byte[]? keys = null) =>
        new PacketKeys(
            [.. (keys ?? [1]).Select(key => System.Collections.Immutable.ImmutableArray.Create(key))],
            "lab",
            new NodeId(self)
        ).For(new LinkId(new NodeId(peer), new Die(die), TransportKind.Urma));
}
