using System.ComponentModel;
using System.Globalization;

namespace ClusterRas.Daemon.Tests;

/// <summary>A client of another language that has nothing of ours but the proto files.</summary>
public sealed class ForeignClientTests : IDisposable
{
    private const string Python = "/usr/bin/python3";

    private readonly RealCluster cluster = new(nodeCount: 2);

    [Fact]
    public async Task PythonClient_FromTheProtoFiles_ReportsSubscribesAndCompletes()
    {
        var (hasGrpc, _, why) = await RunAsync("-c", "import google.protobuf, grpc");
        Assert.SkipUnless(hasGrpc, $"no python3-grpcio here: {why.Trim()}");
        var node = cluster[1];
        await cluster.StartAloneAsync(node);

        var (isGood, text, errors) = await RunAsync(
            Path.Combine(AppContext.BaseDirectory, "python", "client.py"),
            Path.Combine(AppContext.BaseDirectory, "clusterras.protoset"),
            node.Node.Dies[0].Grpc.ToString(),
            "n2"
        );

        isGood.ShouldBeTrue(errors);
        var incident = (await cluster.SameOnAllAsync("it", list => list is [{ AckedCount: 1 }])).Single();
        incident.Id.ToString(CultureInfo.InvariantCulture).ShouldBe(text.Trim());
        incident.Verdict.ShouldBe(Verdict.Handled);
    }

    public void Dispose() => cluster.Dispose();

    private static async Task<(bool IsGood, string Said, string Errors)> RunAsync(params string[] arguments)
    {
        try
        {
            var run = await Command.RunAsync([Python, "-B", .. arguments]);
            return (run.ExitCode == 0, run.Output, run.Error);
        }
        catch (Win32Exception absent)
        {
            return (false, "", absent.Message);
        }
    }
}
