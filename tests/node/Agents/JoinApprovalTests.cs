using ClusterRas.Agent;
using ClusterRas.Fabric;
using ClusterRas.Node.Agents;
using ClusterRas.Protocol;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Tests;

public sealed class JoinApprovalTests
{
    private readonly KnownSite site = new(3);

    public JoinApprovalTests()
    {
        Refuse("cn1", "10.2.0.1", new(JoinRefusalCause.Moved, "moved"));
        Refuse("cn2", "10.2.0.2", JoinRefusal.OfDuplicate("cn2"));
        Refuse("cn2", "10.2.0.3", JoinRefusal.OfDuplicate("cn2"));
        Refuse("cn9", "10.2.0.9", new(JoinRefusalCause.Token, "the token expired"));
    }

    [Theory]
    [InlineData("cn[1,3-8]", "", "10.2.0.1")]
    [InlineData("cn2", "10.2.0.3", "10.2.0.3")]
    public void Approval_SelectsOneWaitingMachineForEachName(string hosts, string address, string source) =>
        Approvable(hosts, address).ShouldHaveSingleItem().Source.ShouldBe(source);

    [Theory]
    [InlineData("cn[1-2]", "", "choose one with --address")]
    [InlineData("cn[1,9]", "", "the token expired. Nothing was approved")]
    [InlineData("cn3", "", "no refused join")]
    [InlineData("cn1", "10.2.0.2", "no refused join")]
    [InlineData("cn1", "cn1.lab", "must be an IP address")]
    [InlineData("", "", "host list")]
    public void Approval_ThatIsAmbiguousOrUseless_IsRefused(string hosts, string address, string reason) =>
        Should.Throw<RpcException>(() => Approvable(hosts, address)).Status.Detail.ShouldContain(reason);

    [Fact]
    public void Health_NamesBothMachinesOfADuplicate() =>
        AgentIdentityRegistration
            .Problems(site.Status().State)
            .Select(problem => $"{problem.Code}: {problem.Message}")
            .ShouldBe([
                "agents_duplicate: two machines claim the name cn2 (cn2: 10.1.0.2 and 10.2.0.2)",
                "agents_refused: cn[1,9] cannot join (cn1: moved)",
            ]);

    [Fact]
    public void ClonedDisk_KeepsAnotherNodesFilesAside_UntilThatNameReturns()
    {
        var data = Directory.CreateTempSubdirectory().FullName;
        var (boots, spool) = (Path.Combine(data, "boots"), Path.Combine(data, ReportSpool.FileName));
        File.WriteAllText(
            Path.Combine(data, StoredJoin.FileName),
            """{"name":"cn1","addresses":[],"resolved":{},"reply":""}"""
        );
        File.WriteAllText(boots, "of cn1");

        InheritedFiles.Sort(data, "cn2", NullLogger.Instance);
        File.Exists(boots).ShouldBeFalse();
        File.WriteAllText(spool, "of cn2");
        InheritedFiles.Sort(data, "cn2", NullLogger.Instance);
        File.Exists(spool).ShouldBeTrue();

        InheritedFiles.Sort(data, "cn1", NullLogger.Instance);
        File.ReadAllText(boots).ShouldBe("of cn1");
        Directory.Delete(data, recursive: true);
    }

    private List<EntryPayload.AgentJoinRequested> Approvable(string hosts, string address) =>
        JoinApprovals.Approvable(site.Status().State, new() { Hosts = hosts, Address = address });

    private void Refuse(string name, string host, JoinRefusal refusal)
    {
        HostPort.TryParse(host, 7400, out var address).ShouldBeTrue();
        site.Known.Log(new EntryPayload.JoinRefused(new(name, [address], host, new(9), default, null, ""), refusal, 0));
    }
}
