using ClusterRas.Fabric;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

/// <summary>The same datagrams as in native/kmod-test/test.c, computed with Python's hmac module.</summary>
public sealed class KernelDatagramTests
{
    private const string Identity =
        "04010000000300000001" + "1111111111111111111111111111111122222222222222222222222222222222" + "0007";

    private static readonly byte[] Report = Convert.FromHexString(
        $"005241530101{Identity}000400000005000088b800008854000000000000000074657374"
            + "3faa9d37687bdbfad19a96dcff9fc0ae148a6d76408fff2e0dc7da0d2a5fdfc2"
    );

    private static readonly BootIdentity Boot = new(new BootId(UInt128.MaxValue / 15), 7);
    private static readonly byte[] Key = BootKey.Derive(
        [.. Enumerable.Range(0, 32).Select(n => (byte)n)],
        "lab",
        new NodeId(3),
        Boot
    );

    [Fact]
    public void Report_IsReadAndAckedAsTheModuleExpects()
    {
        var report = KernelDatagram.Parse(Report).ShouldNotBeNull();

        var id = new KernelEventId(new NodeId(3), Boot, EventKind.Panic, Boot.Id.Value * 2);
        report.ShouldBe(new KernelDatagram(DatagramType.Report, id, new NodeId(1), 5, true, 35_000, 34_900, "test"));
        KernelDatagram.IsSigned(Report, Key).ShouldBeTrue();
        Convert
            .ToHexStringLower(report.ToAck(17).Sign(Key))
            .ShouldBe(
                $"005241530102{Identity}000000000005000088b8000088540000000000000011"
                    + "a21920c750bea1a6141aa8fde07a7b38cdde56f9db0c3bebb0c3f0ab06aff184"
            );
        Convert
            .ToHexStringLower(report.ToAck(17, hasLog: true).Sign(Key))
            .ShouldEndWith("fba1ca124d6b108b42239014bf17722de58e61c2d597c6461758c8b9bf007a59");
    }

    [Fact]
    public void EveryTruncationAndBitFlip_IsRefused()
    {
        for (var bit = 0; bit < Report.Length * 8; bit++)
        {
            byte[] altered = [.. Report];
            altered[bit / 8] ^= (byte)(1 << (bit % 8));
            (KernelDatagram.Parse(altered) is not null && KernelDatagram.IsSigned(altered, Key)).ShouldBeFalse();
            KernelDatagram.Parse(Report.AsSpan(0, bit / 8)).ShouldBeNull();
        }
    }

    [Fact]
    public void SignedFieldsOutOfRange_AreMalformed()
    {
        var good = KernelDatagram.Parse(Report)!;
        KernelDatagram[] bad =
        [
            good with
            {
                RemainingMs = 35_001,
            },
            good with
            {
                RemainingMs = -1,
            },
            good with
            {
                WindowMs = Limits.WindowMsMax + 1,
            },
            good with
            {
                Sequence = KernelDatagram.SequenceMax,
            },
            good with
            {
                Message = new string('x', 257),
            },
            good with
            {
                Event = good.Event with { Kind = EventKind.PowerOff },
            },
            good with
            {
                Event = good.Event with { Boot = default },
            },
        ];

        bad.Select(datagram => KernelDatagram.Parse(datagram.Sign(Key))).ShouldAllBe(parsed => parsed == null);
    }
}
