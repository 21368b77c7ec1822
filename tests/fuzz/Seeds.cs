using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Codec;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Fuzz;

/// <summary>Starting inputs, mostly from the other tests. Paths are relative to the repository.</summary>
internal static partial class Seeds
{
    private static readonly string[] Lines =
    [
        "[fd00::1]:7400",
        "n1.example:7400",
        "19_{cna:1,eid:0000:0000:0000:0000:0000:0000:0000:0a01}_0",
        "name,address,rack\r\nn1,10.0.0.1,\"r 1\"\r\nn2,10.0.0.2:7401,r2\r\n",
        "sep=;\nhost;eid0;cna\nn1;fd00::1;0x1\n",
        "n1=10.0.0.1,[fd00::1]:7400\nn2 n2.example\nn[03-05]\n",
        "a=(1 2)\nf() { sentryctl set sentry_remote_reporter --cna=${1:-$((2+3))}; }\nfor i in \"${a[@]}\" {1..3}; do f $i; done\n",
        "case $(hostname) in n1|n*) x=`echo 1`;; esac\nif [ \"$x\" = 1 ]; then ssh n1 'sentryctl set sentry_reporter --oom=on' && cat <<E\n$x\nE\nfi\n",
        "fd00:0000:0000:0000:0000:0000:0000:0001",
        "fence:panic,reboot:5000:required:idempotent=/bin/true now",
        "3,71,5000000,-;Out of memory: Killed process 42 (tail) total-vm:100kB",
    ];

    public static IEnumerable<byte[]> Of(string target) =>
        target switch
        {
            "codecs" => Codecs(),
            "packets" => Packets(),
            "panic-log" => PanicLogTarget.Seeds(),
            "text-pack" => TextPackTarget.Seeds(),
            "peer-datagram" => PeerDatagramTarget.Seeds(),
            "kernel-log" => KernelLogTarget.Seeds(),
            "json" => [.. Files("examples", "*.json"), .. Files("tests/ctl/maps", "*.json")],
            "text" =>
            [
                .. Files("tests/ctl/maps", "*.sh"),
                .. Files("tests/ctl/maps", "*.txt"),
                .. Lines.Select(Encoding.UTF8.GetBytes),
            ],
            _ => throw new ArgumentException($"unknown target {target}", nameof(target)),
        };

    private static byte[][] Codecs() =>
        [
            .. Samples.Frames.Select(byte[] (frame) => [0, .. FrameCodec.Encode(frame, Samples.Now)]),
            .. Samples.Payloads.Select(byte[] (payload) => [1, .. EntryCodec.EncodePayload(payload)]),
            [2, .. SnapshotCodec.Encode(new Snapshot(new LogIndex(9), new Term(1), Samples.Entries))],
            [3, .. HardStateCodec.Encode(new HardState(Samples.Cluster, new Term(3), new Voter(new(1), Samples.Disk)))],
            [4, .. StoredReportCodec.Encode(new StoredReport(Samples.Report, new DeviceRef(1, 2)))],
        ];

    private static byte[][] Packets() =>
        [
            new KernelDatagram(
                DatagramType.Report,
                new(new(3), Samples.Boot, EventKind.Panic, 1),
                new(1),
                5,
                true,
                35_000,
                34_900,
                "test"
            ).Sign([2]),
            [.. "RASU"u8, .. Enumerable.Repeat((byte)1, 44)],
            [.. "RASV"u8, .. Enumerable.Repeat((byte)1, 44)],
            .. HexString()
                .Matches(File.ReadAllText("tests/vectors/syssentry-vectors.json"))
                .Select(match => Convert.FromHexString(match.Groups[1].Value)),
        ];

    private static IEnumerable<byte[]> Files(string directory, string pattern) =>
        Directory.GetFiles(directory, pattern).Order(StringComparer.Ordinal).Select(File.ReadAllBytes);

    [GeneratedRegex("\"((?:[0-9a-f]{2}){16,})\"")]
    private static partial Regex HexString();
}
