using System.Runtime.Versioning;
using ClusterRas.Security;

namespace ClusterRas.Ctl.Tests;

[SupportedOSPlatform("linux")]
public sealed class InitTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("init-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Init_WritesABundlePerNode_AndAddExtendsIt()
    {
        (
            await RunAsync("init --cluster lab --out @ n1=10.0.0.1 n2=10.0.0.2:7500 admin=admin.lab.test")
        ).ExitCode.ShouldBe(0);
        var first = File.ReadAllText($"{folder}/n1/tls/node.crt");
        (await RunAsync("init --add --out @ n4=10.0.0.4")).ExitCode.ShouldBe(0);

        foreach (
            var (directory, node, host) in new[]
            {
                ("n1", "n1", "10.0.0.1"),
                ("admin.node", "admin", "admin.lab.test"),
                ("n4", "n4", "10.0.0.4"),
            }
        )
        {
            NodeCertificate
                .Load($"{folder}/{directory}/tls", "lab", node)
                .Certificate.MatchesHostname(host)
                .ShouldBeTrue();
            File.ReadAllText($"{folder}/{directory}/cluster.key")
                .ShouldBe(File.ReadAllText($"{folder}/ca/cluster.key"));
            File.ReadAllText($"{folder}/{directory}/topology.json").ShouldContain("10.0.0.4");
        }

        File.ReadAllText($"{folder}/n1/tls/node.crt").ShouldBe(first);
        Directory
            .GetFiles(folder, "*.key", SearchOption.AllDirectories)
            .Select(File.GetUnixFileMode)
            .Distinct()
            .ShouldBe([UnixFileMode.UserRead | UnixFileMode.UserWrite]);
        (await RunAsync("config check @/n4/rasd.json @/n4/topology.json")).ExitCode.ShouldBe(0);
    }

    [Theory]
    [InlineData("init --out @ n9=10.0.0.9", "already holds a cluster")]
    [InlineData("init --out @/n1 n9=10.0.0.9", "not a new or empty directory")]
    [InlineData("init --out @/new", "no nodes given")]
    [InlineData("init --out @/new n9=10.0.0.9 --ca-cert @/ca/ca.crt", "must be given together")]
    [InlineData("init --out @/new n9=10.0.0.9 --ca-cert @/ca/ca.crt --ca-key @/n1/tls/node.key", "is not the key of")]
    [InlineData(
        "init --out @/new n9=10.0.0.9 --ca-cert @/n1/tls/node.crt --ca-key @/n1/tls/node.key",
        "not a CA certificate"
    )]
    [InlineData("init --add --out @ n1=[fd00::9]", "n1")]
    [InlineData("init --add --out @ --cluster other n9=[fd00::9]", "cannot be renamed")]
    [InlineData("pki rotate n1 n9 --ca @/ca", "no node \"n9\"")]
    [InlineData("pki rotate --host https://x --ca @/ca", "expected a host name")]
    [InlineData("pki revoke bob --ca @/ca", "no credential")]
    [InlineData("pki issue bob --role node --out @/new --ca @/ca", "viewer")]
    [InlineData("pki issue bob\n --role viewer --out @/new --ca @/ca", "printable")]
    [InlineData("token create bob --role viewer --ca @/n1", "not the ca directory")]
    public async Task BadInput_IsExplained_AndChangesNothing(string command, string error)
    {
        (await RunAsync("init --cluster lab --out @ n1=[fd00::1]")).ExitCode.ShouldBe(0);
        var before = Contents();
        var run = await RunAsync(command);
        run.Error.ShouldContain(error);
        run.ExitCode.ShouldBe(2);
        Contents().ShouldBe(before);
    }

    private string[] Contents() =>
        [
            .. Directory
                .GetFileSystemEntries(folder, "*", SearchOption.AllDirectories)
                .Order()
                .Select(path => path + (File.Exists(path) ? File.ReadAllText(path) : "")),
        ];

    private Task<Run> RunAsync(string command) =>
        Run.OfAsync([.. command.Split(' ').Select(word => word.Replace("@", folder))]);
}
