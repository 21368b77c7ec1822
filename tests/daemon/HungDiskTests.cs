namespace ClusterRas.Daemon.Tests;

/// <summary>A disk whose writes neither fail nor finish.</summary>
public sealed class HungDiskTests
{
    private const string HangingFsync = """
        #include <stdlib.h>
        #include <sys/syscall.h>
        #include <unistd.h>
        static void hang(void) { while (!access(getenv("HANGS_WHILE"), F_OK)) usleep(50000); }
        int fsync(int fd) { hang(); return syscall(SYS_fsync, fd); }
        int fdatasync(int fd) { hang(); return syscall(SYS_fdatasync, fd); }
        """;

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task MastersDiskHangs_APanicIsAcked_ItHandsOver_AndHealthNamesIt()
    {
        using var cluster = new RealCluster(nodeCount: 4, control: 3);
        RealNode[] servers = [cluster[1], cluster[2], cluster[3]];
        var library = await CompileAsync(cluster.Folder);
        foreach (var node in servers)
        {
            node.Around = ["env", $"LD_PRELOAD={library}", $"HANGS_WHILE={node.Data}.hangs"];
        }

        var hung = await cluster.StartAsync(servers);
        var other = servers.First(node => node != hung);
        await File.WriteAllTextAsync($"{hung.Data}.hangs", "");

        await cluster.AckedAsync(other.Kernel.Tell(RealCluster.Panic(4)));
        await cluster.UntilAsync("another server is master", async () => await cluster.MasterAsync() != hung);
        await cluster.UntilAsync("another server's health names it", async () =>
            (await other.StatusAsync())?.Health.Problems.Any(one =>
                one.Code == "storage_stalled" && one.NodeName == hung.Name
            ) == true
        );
        var status = (await hung.StatusAsync()).ShouldNotBeNull();
        status.Storage.ShouldBe(StorageCondition.Stalled);
        status.Health.Problems[0].Message.ShouldContain("its disk hangs");

        File.Delete($"{hung.Data}.hangs");
        await cluster.SaidAsync(hung, "storage.resumed");
        await cluster.SameOnAllAsync("the incident", list => list is [{ AckedCount: 1 }]);
    }

    private static async Task<string> CompileAsync(string folder)
    {
        var (source, library) = (Path.Combine(folder, "hang.c"), Path.Combine(folder, "hang.so"));
        await File.WriteAllTextAsync(source, HangingFsync);
        try
        {
            var result = await Command.RunAsync(["cc", "-shared", "-fPIC", "-o", library, source]);
            result.ExitCode.ShouldBe(0, result.Error);
        }
        catch (System.ComponentModel.Win32Exception absent)
        {
            Assert.Skip($"no C compiler: {absent.Message}");
        }

        return library;
    }
}
