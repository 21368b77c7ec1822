using System.Diagnostics;

namespace ClusterRas.Daemon.Tests;

/// <summary>strace makes every fsync fail, as a failing disk or a full NFS export does.</summary>
public sealed class FailedSyncTests : IDisposable
{
    private const string Strace = "/usr/bin/strace";
    private const string FailSyncs = "-f -o /dev/null -e trace=fsync,fdatasync -e inject=fsync,fdatasync:error=EIO";

    private readonly string directory = Directory.CreateTempSubdirectory("failed-sync-").FullName;

    public void Dispose() => Directory.Delete(directory, recursive: true);

    [Theory]
    [InlineData("key create cluster.key")]
    [InlineData("init --cluster lab n1=127.0.0.1 n2=127.0.0.2 n3=127.0.0.3")]
    [InlineData("doctor profile production --install --root .", 1)]
    [InlineData("console plan old.csv --out plan")]
    [InlineData("topology plan hosts --cluster lab --output old.csv --force")]
    public async Task Command_ReportsTheError_AndChangesNoFile(string command, int exitCode = 2)
    {
        Assert.SkipUnless(File.Exists(Strace), "strace is not installed");
        const string inventory = "name,type,address\nn1,telnet,127.0.0.1:7001\n";
        var old = Path.Combine(directory, "old.csv");
        var hosts = Path.Combine(directory, "hosts");
        await File.WriteAllTextAsync(old, inventory);
        await File.WriteAllTextAsync(hosts, "n1\nn2\nn3\n");

        using var process = Process.Start(
            new ProcessStartInfo(Strace, [.. FailSyncs.Split(' '), Programs.Rasctl, .. command.Split(' ')])
            {
                WorkingDirectory = directory,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        var error = await process.StandardError.ReadToEndAsync().WaitAsync(RealCluster.Patience);
        await process.WaitForExitAsync();

        error.ShouldContain("Input/output error");
        process.ExitCode.ShouldBe(exitCode);
        Directory.GetFiles(directory, "*", SearchOption.AllDirectories).ShouldBe([old, hosts], ignoreOrder: true);
        (await File.ReadAllTextAsync(old)).ShouldBe(inventory);
    }
}
