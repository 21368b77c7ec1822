using System.Text;
using ClusterRas.Evidence.Dumps;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Tests.Dumps;

public sealed class LocalDumpTests : IDisposable
{
    private const string Debian = "etc/default/kdump-tools";
    private const string RedHat = "etc/kdump.conf";

    private readonly DumpFixture site = new();
    private readonly List<string> problems = [];

    [Theory]
    [InlineData(Debian, "", "var/crash/202601020304", "dump.202601020304", "dmesg.202601020304", "complete")]
    [InlineData(Debian, "KDUMP_COREDIR=/big", "big/202601020304", "dump-incomplete", "dmesg.202601020304", "stalled")]
    [InlineData(RedHat, "path /c", "c/127.0.0.1-2026-01-02-03:04:05", "vmcore", "vmcore-dmesg.txt", "complete")]
    [InlineData(
        RedHat,
        "xfs /dev/sdb\npath /c",
        "mnt/c/127.0.0.1-2026-01-02-03:04:05",
        "vmcore",
        "vmcore-dmesg.txt",
        "complete"
    )]
    public async Task Dump_IsFoundWhereKdumpWritesIt_AndAttachedOnce(
        string file,
        string config,
        string directory,
        string core,
        string log,
        string state
    )
    {
        Write(file, config);
        Write("dev/sdb", "");
        Write("proc/mounts", "/dev/sdb /mnt xfs rw 0 0");
        var id = site.Crash(0, -100, -10);
        Write($"{directory}/{log}", Panic("test"), -50);
        var path = site.Write($"{directory}/{core}", new byte[100], -40);

        await CollectAsync();
        await CollectAsync();

        site.Written.Select(entry => entry.Attachment.Type).ShouldBe(["dump", "stack-trace", "kernel-log"]);
        site.Dumps.Select(dump => (dump.State, dump.Size, dump.Location)).ShouldBe([(state, 100, path)]);
        var diagnosis = await DiagnosisAsync(id);
        (diagnosis.Cause, diagnosis.CauseSource).ShouldBe(("test", "kdump"));
        diagnosis.Signature.ShouldNotBeEmpty();
        problems.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("", "202601020304", -5000)]
    [InlineData("", "n1-202601020304", -50)]
    [InlineData("NFS=server:/export", "202601020304", -50)]
    [InlineData(null, "202601020304", -50)]
    public async Task OldDump_OrAnotherMachines_IsLeftAlone(string? config, string directory, int writtenAt)
    {
        if (config is not null)
        {
            Write(Debian, config);
        }

        site.Crash(0, -100, -10);
        Write($"var/crash/{directory}/dmesg.202601020304", Panic("other"), writtenAt);

        await CollectAsync();

        site.Written.ShouldBeEmpty();
        problems.ShouldBeEmpty();
    }

    [Fact]
    public async Task Cause_IsThatOfTheFirstDumpInTheOutage()
    {
        Write(Debian, "");
        var id = site.Crash(0, -100, -10);
        Write("var/crash/202601020303/dmesg.202601020303", Panic("shortly before"), -110);
        Write("var/crash/202601020304/dmesg.202601020304", Panic("its own"), -90);
        Write("var/crash/202601020305/dmesg.202601020305", Panic("in the next boot"), -30);

        await CollectAsync();

        site.Dumps.Select(dump => dump.Name).ShouldBe(["202601020304", "202601020305"]);
        (await DiagnosisAsync(id)).Cause.ShouldBe("its own");
    }

    public void Dispose() => site.Dispose();

    private static string Panic(string reason) => $"[    9.100000] Kernel panic - not syncing: {reason}\n";

    private void Write(string path, string text, int at = 0) => site.Write(path, Encoding.UTF8.GetBytes(text), at);

    private async Task<Diagnosis> DiagnosisAsync(IncidentId id) =>
        Diagnosis.Of((await site.ViewAsync(TestContext.Current.CancellationToken)).State.Incidents[id]);

    private async Task CollectAsync()
    {
        var stop = TestContext.Current.CancellationToken;
        await new LocalDumpCollector(
            site.Root,
            new MemberEvidenceSink(site),
            KernelLogClassifier.BuiltIn,
            problems.Add,
            site
        ).CollectAsync(await site.ViewAsync(stop), stop);
    }
}
