using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text;
using ClusterRas.Codec;
using ClusterRas.Ctl.Inventory;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources.Kmsg;
using ClusterRas.Node.Sources;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Options;
using ClusterRas.Sentry;
using ClusterRas.Transport.Urma;
using ClusterRas.Transport.Uvb;

namespace ClusterRas.Fuzz;

/// <summary>No parser may throw or hang, and what one accepts must survive being written and read again.</summary>
internal static class Targets
{
    private delegate bool Decoder<T>(ReadOnlySpan<byte> bytes, out T? value, out string? reason);

    public static Action<byte[]> Named(string name) =>
        name switch
        {
            "codecs" => Codecs,
            "packets" => Packets,
            "json" => Json,
            "text" => Text,
            "panic-log" => PanicLogTarget.Run,
            "text-pack" => TextPackTarget.Run,
            "peer-datagram" => PeerDatagramTarget.Run,
            "kernel-log" => KernelLogTarget.Run,
            _ => throw new ArgumentException($"unknown target {name}", nameof(name)),
        };

    // The first byte picks the codec: most inputs of one are slow exceptions in the others.
    private static void Codecs(byte[] input)
    {
        switch (input)
        {
            case [0, .. var bytes] when FrameCodec.TryDecode(bytes, Samples.Now, out var frame, out _):
                Require(FrameCodec.TryDecode(FrameCodec.Encode(frame, Samples.Now), Samples.Now, out var again, out _));
                Equal(frame with { SentAt = Samples.Now }, again);
                break;
            case [1, .. var bytes]:
                RoundTrip<Protocol.EntryPayload>(bytes, EntryCodec.TryDecodePayload, EntryCodec.EncodePayload);
                break;
            case [2, .. var bytes]:
                RoundTrip<Protocol.Snapshot>(bytes, SnapshotCodec.TryDecode, SnapshotCodec.Encode);
                break;
            case [3, .. var bytes]:
                RoundTrip<Protocol.HardState>(bytes, HardStateCodec.TryDecode, HardStateCodec.Encode);
                break;
            case [4, .. var bytes]:
                RoundTrip<Protocol.StoredReport>(bytes, StoredReportCodec.TryDecode, StoredReportCodec.Encode);
                break;
        }
    }

    private static void Packets(byte[] bytes)
    {
        if (KernelDatagram.Parse(bytes)?.ToAck(17) is { } ack)
        {
            Require(!KernelDatagram.IsSigned(bytes, [1]));
            Equal(ack, KernelDatagram.Parse(ack.Sign([2])));
        }

        var written = new byte[256];
        if (Packet.TryRead(bytes, out var urma))
        {
            urma.Write(written);
            Require(Packet.TryRead(written, out var again) && again == urma);
        }

        if (UvbPacket.TryRead(bytes, out var uvb))
        {
            uvb.Write(written);
            Require(UvbPacket.TryRead(written, out var again) && again == uvb);
        }

        _ = SessionOffer.TryRead(bytes, out _);
        _ = UvbNames.TryRead(bytes, out _);
        _ = UvbAnswer.TryRead(bytes, out _);
        _ = NodeMessageCodec.TryRead(bytes, out _);
        _ = AlarmFrame.Read(bytes);
        _ = DeviceRecordCodec.Read(bytes);
        Require(RecordSplit.Split(bytes, Samples.Now).All(piece => piece.Offset + piece.Length <= bytes.Length));
    }

    private static void Json(byte[] bytes)
    {
        CheckTopology(TopologyFile.Read(bytes, "input"));
        _ = NodeFileReader.Read(bytes, "input");
        _ = SiteRuleFile.Read(bytes, "input");
        _ = NotificationFileReader.Read(bytes, "input");
    }

    private static void Text(byte[] bytes)
    {
        var text = Encoding.UTF8.GetString(bytes);
        _ = AlarmAck.Parse(new AlarmText((AlarmId)(1003 + bytes.Length % 8), text));
        _ = Eid.TryParse(text, out _);

        // A command line cannot hold a NUL.
        var flags = NodeOption.All.ToImmutableDictionary(
            option => option.Name,
            _ => ImmutableArray.Create(text.Replace('\0', ' '))
        );
        _ = new OptionValues(NodeOption.All, new(IsAgent: false, FilePath: null) { Flags = flags });
        if (HostPort.TryParse(text, out var address))
        {
            Require(HostPort.TryParse(address.ToString(), out var again) && again == address);
        }

        if (KmsgRecord.Parse(text) is { } record)
        {
            _ = KernelLogRule.Find(record.Text);
        }

        _ = TopologyLoader.Read([new ReadFile("input", bytes, null)], nodeCountMax: null);
        CheckTopology(
            HostInventory.Read(
                SourceText.Decode("input", bytes),
                new InventoryOptions(null, [], null),
                nodeCountMax: null
            )
        );
    }

    private static void CheckTopology(TopologyReading reading)
    {
        if (reading is not TopologyReading.Accepted accepted)
        {
            Require(reading.All.Length > 0);
            return;
        }

        var text = TopologyFile.Write(accepted.Topology);
        var again = TopologyFile.Read(text, "written");
        Equal(
            text,
            again is TopologyReading.Accepted read ? TopologyFile.Write(read.Topology) : string.Join('\n', again.All)
        );
    }

    private static void RoundTrip<T>(byte[] bytes, Decoder<T> decode, Func<T, byte[]> encode)
        where T : class
    {
        if (decode(bytes, out var value, out _))
        {
            Require(decode(encode(value!), out var again, out var reason), reason);
            Equal(value, again);
        }
    }

    private static void Equal<T>(T expected, T actual)
    {
        if (!Equals(expected, actual))
        {
            throw new InvalidOperationException($"wrote {expected}\nread  {actual}");
        }
    }

    private static void Require(bool condition, [CallerArgumentExpression(nameof(condition))] string? what = null)
    {
        if (!condition)
        {
            throw new InvalidOperationException($"failed: {what}");
        }
    }
}
