using System.Collections.Immutable;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json.Nodes;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Local.Collectors.Boots;
using ClusterRas.Local.Conditions;
using ClusterRas.Node.Agents;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Node.Sources.Tests;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Security;
using ClusterRas.Storage.Archive;
using Microsoft.Extensions.Logging.Abstractions;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Tests;

/// <summary>Files and datagrams that release 0.3.0 wrote; see tests/fixtures/README.md.</summary>
public sealed class ReleaseFormatTests
{
    private static readonly string Fixture = Path.Combine(Harness.Core.Programs.Root, "tests/fixtures/0.3.0");
    private static readonly JsonNode Datagrams = JsonNode.Parse(File.ReadAllText(Written("datagrams.json")))!;
    private static readonly ImmutableArray<byte> ClusterKey = [.. Bytes(Datagrams["cluster_key"])];
    private static readonly ClusterId Cluster = new(new UInt128(0x8cfb682b016dfdcb, 0x9f40a8ac17c3c4f1));
    private static readonly NodeId Agent = new(32);
    private static readonly BootId Boot = new(new UInt128(0x6df5513fe2aa4ecc, 0x958da50c27ceb6f8));

    private static readonly V1.AgentJoinReply Joined = V1.AgentJoinReply.Parser.ParseFrom(
        Convert.FromBase64String(
            (string)JsonNode.Parse(File.ReadAllText(Written("c1/data/agent-join.json")))!["reply"]!
        )
    );

    [Fact]
    public void AgentCredential_HasAValidSignature()
    {
        var identity = new AgentIdentity(Agent, "c1", new(56), DateTimeOffset.FromUnixTimeSeconds(1801625685));

        AgentCredentials.Issue(identity, Cluster, ClusterKey).ShouldBe(Joined.Credential);
        try
        {
            AgentCredentials.Verify(Joined.Credential, Cluster, [ClusterKey]).ShouldBe(identity);
        }
        catch (CredentialException error)
        {
            // The expiry is checked last.
            error.Message.ShouldContain("c1 expired at");
        }
    }

    [Fact]
    public void AgentKeys_AreDerivedAsBefore()
    {
        AgentKeys.Heartbeat(ClusterKey, "fixture", Agent, Boot).ShouldBe(Joined.HeartbeatKey.ToByteArray());
        BootKey
            .Derive(ClusterKey, "fixture", Agent, new BootIdentity(Boot, 2))
            .ShouldBe(Joined.KernelKey.ToByteArray());
    }

    [Fact]
    public void HeartbeatAndReply_AreReadAndWrittenAlike()
    {
        var (key, sent, answered) = (
            Joined.HeartbeatKey.ToByteArray(),
            Bytes(Datagrams["heartbeat"]),
            Bytes(Datagrams["reply"])
        );
        var heartbeat = new AgentHeartbeat(Agent, Boot, new(1), new(0), 0x147055, PanicReportingState.Disabled, true);
        var reply = new AgentHeartbeatReply(new(1), new(0), 0x147055, new NodeId(0), 0x3c9ca1c9);
        var written = new byte[AgentHeartbeat.Length];

        AgentHeartbeat.IsSigned(sent, key).ShouldBeTrue();
        AgentHeartbeat.Parse(sent).ShouldBe(heartbeat);
        AgentHeartbeatReply.Read(answered, key).ShouldBe(reply);
        heartbeat.Write(written, key);
        written.ShouldBe(sent);
        reply.Write(written, key);
        written.ShouldBe(answered);
    }

    [Fact]
    public void KernelLogPieces_GiveTheWholeLog()
    {
        var key = Enumerable.Repeat((byte)0x33, 32).ToArray();
        var datagrams = Datagrams["log_pieces"]!.AsArray().Select(Bytes).ToList();
        var pieces = datagrams.Select(datagram => LogPiece.Parse(datagram).ShouldNotBeNull()).ToList();
        var log = new PanicLog(pieces[0].Event.Nonce, pieces[0].LogLength, key);

        datagrams.Count(datagram => KernelDatagram.IsSigned(datagram, key)).ShouldBe(6);
        datagrams.Count(datagram => log.Add(datagram)).ShouldBe(6);

        var text = File.ReadAllText(Path.Combine(Fixture, "../../evidence/Data/KernelLogs/oops-6.1.txt"));
        log.Read().Text.ShouldBe(text);
    }

    [Fact]
    public void ConditionFile_KeepsWhatWasReadAndWhatIsUnsent()
    {
        var saved = new ConditionFile(Written("c1/data/conditions.json"), NullLogger.Instance).Load().ShouldNotBeNull();

        saved.Boot.ShouldBe(Boot.Value);
        saved.Positions["disk-error"].ShouldBe(3);
        saved.Conditions.ShouldBe([
            new(new("disk-error", "sdb", "I/O error, dev sdb, sector 8"), 1, 0, 1417278),
            new(new("oops", "", "kernel BUG at mm/slub.c:408!", Signature: "66a2fb675de0a7c2"), 1, 1, 1315897),
        ]);
    }

    [Fact]
    public void AgentStatus_IsRead() =>
        AgentStatusFile
            .Parse(File.ReadAllBytes(Written("c1/data/agent-status.json")))
            .ShouldNotBeNull()
            .ShouldSatisfyAllConditions(
                status => (status.Name, status.Cluster).ShouldBe(("c1", "fixture")),
                status => status.PanicMs.ShouldBe(40000)
            );

    [Fact]
    public void HistoryAndBootFile_AreReadWhole()
    {
        using var scratch = new Scratch();
        using var archive = new GZipStream(
            File.OpenRead(Path.Combine(Fixture, "cluster.tar.gz")),
            CompressionMode.Decompress
        );
        TarFile.ExtractToDirectory(archive, scratch.Path(""), overwriteFiles: true);

        using var file = new ArchiveFile(scratch.Path("n1/data"));
        file.CatchUp(0);
        using var reader = new ArchiveReader(scratch.Path("n1/data"));
        var nodes = reader.History.Since(0).Select(node => node.History).ToList();
        var history = new NodeHistory();
        history.Boots.AddRange(nodes.SelectMany(node => node.Boots).OrderBy(row => row.Id));
        history.Outages.AddRange(nodes.SelectMany(node => node.Outages).OrderBy(row => row.Id));

        (reader.Summary.Cluster, reader.Summary.LogIndex).ShouldBe(($"{Cluster.Value:x32}", 308));
        history.Boots.Select(boot => boot.Id).ShouldBe([11, 13, 14, 24, 33, 35, 37, 56, 304]);
        history.Boots.ShouldAllBe(boot => boot.Details != null);
        history.Boots.Single(boot => boot.RemovedUnixMs is not null).Node.ShouldBe(new(33));
        history.Outages.Select(outage => outage.Id).ShouldBe([16, 58, 72, 76, 300, 307]);
        (history.Outages[0].Kind, history.Outages[0].Signature).ShouldBe((OutageKind.Panic, "490648a5e5644e26"));
        (history.Outages[4].Kind, history.Outages[4].InMaintenance).ShouldBe((OutageKind.Planned, true));
        BootFile.Read(scratch.Path("n1/data/boots")).ShouldHaveSingleItem().Boot.Id.ShouldBe(history.Boots[0].Boot);
    }

    private static string Written(string name) => Path.Combine(Fixture, "written", name);

    private static byte[] Bytes(JsonNode? hex) => Convert.FromHexString((string)hex!);
}
