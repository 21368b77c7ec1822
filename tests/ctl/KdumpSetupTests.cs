using ClusterRas.Evidence.Kdump;

namespace ClusterRas.Ctl.Tests;

public sealed class KdumpSetupTests : IDisposable
{
    private const string Tools = KdumpToolsReader.FilePath;
    private const string Conf = KdumpConfReader.FilePath;
    private const string Notifier = "/usr/libexec/clusterras/crash-notify";
    private const string ToolsText = "# café\nUSE_KDUMP=0\nSSH=\"old@host\"\n";
    private const string ConfText =
        "xfs LABEL=x\npath /old # mine\ncore_collector makedumpfile -l -d 31\nextra_bins /bin/ls\n";
    private readonly string root = Directory.CreateTempSubdirectory("kdump-").FullName;

    public KdumpSetupTests()
    {
        Write(Notifier, "");
        Write("/etc/clusterras/rasd.json", """{ "version": 1, "data": "/srv/ras" }""");
    }

    [Theory]
    [InlineData(Tools, ToolsText, "+NFS=\"nas:/d\"")]
    [InlineData(Conf, ConfText, "+nfs nas:/d")]
    public async Task Diff_Apply_Repeat_Undo(string file, string text, string added)
    {
        Write(file, text);
        var before = Snapshot();
        (await SetupAsync("--nfs", "nas:/d")).Split('\n').ShouldContain(added);
        Snapshot().ShouldBe(before);

        await SetupAsync("--nfs", "nas:/d", "--apply");
        Snapshot().ShouldContain(" /srv/ras/crash-notify.conf");
        (await SetupAsync("--nfs", "nas:/d")).ShouldContain("No file needs a change");
        (await SetupAsync("--json")).ShouldContain("\"files\":[]");

        Write(CrashNotifierFiles.ConfHook, "key 0123abcd");
        Write(file, Read(file) + "# added later\n");
        (await SetupAsync("--undo", "--apply")).ShouldNotContain("0123abcd");
        Snapshot().ShouldBe(before.Replace(text, text + "# added later\n", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", "/var/lib/clusterras")]
    [InlineData(", \"data\": \"/run/ras\"", "/run/ras")]
    public async Task OnAnAgent_TheHookNamesItsDataDirectory(string member, string directory)
    {
        File.Delete($"{root}/etc/clusterras/rasd.json");
        Write("/etc/clusterras/agent.json", $$"""{ "version": 1, "servers": ["s1:0"]{{member}} }""");
        Write(Tools, ToolsText);
        (await SetupAsync("--nfs", "nas:/d")).ShouldContain($" {directory}/crash-notify.conf");
        (await Run.OfAsync(["config", "check", $"{root}/etc/clusterras/agent.json"])).Out.ShouldContain(
            "servers has \"s1:0\""
        );
    }

    [Theory]
    [InlineData(Tools, ToolsText)]
    [InlineData(Conf, ConfText)]
    public async Task EachTarget_ReplacesThePreviousOne_InAFileWithBomAndCrlf(string file, string text)
    {
        Write(file, "\uFEFF" + text.TrimEnd().ReplaceLineEndings("\r\n"));

        await SetupAsync("--ssh", "dump@[fd00::1]:/d", "--ssh-key", "/etc/k", "--apply");
        Parse(file).Target.ShouldBe(new(KdumpTargetKind.Ssh, "dump@fd00::1", "/d"));
        Parse(file).SshKey.ShouldBe("/etc/k");
        Parse(file).Collector.ShouldContain("-F");
        await SetupAsync("--nfs", "[fd00::1]:/d", "--apply");
        (Parse(file).Target.Host, Parse(file).Target.Export).ShouldBe(("fd00::1", "/d"));
        await SetupAsync("--local", "/big/crash", "--apply");
        Parse(file).Target.ShouldBe(new(KdumpTargetKind.Local, "", "/big/crash"));
        Directory.Exists($"{root}/big/crash").ShouldBeTrue();
        await SetupAsync("--undo", "--apply");
        Read(file).ShouldBe(text);
    }

    [Fact]
    public async Task NoNotifier_RemovesTheHook_AndKeepsTheTarget()
    {
        Write(Conf, ConfText);
        await SetupAsync("--nfs", "nas:/d", "--apply");
        Parse(Conf)["extra_bins"].ShouldBe($"/bin/ls {Notifier}");

        await SetupAsync("--no-notifier", "--apply");
        (Parse(Conf)["extra_bins"], Parse(Conf)["nfs"]).ShouldBe(("/bin/ls", "nas:/d"));
        Directory.GetFileSystemEntries($"{root}/etc/systemd/system").ShouldBeEmpty();
    }

    [Theory]
    [InlineData("", "--nfs nas", "expected HOST:/DIR")]
    [InlineData("", "--nfs nas:/$HOME", "expected HOST:/DIR")]
    [InlineData("", "--local /a\n", "expected /DIR")]
    [InlineData("", "--ssh nas:/d", "expected USER@HOST:/DIR")]
    [InlineData("", "--local /a --nfs nas:/d", "only one of")]
    [InlineData("", "--local /a --undo", "--undo")]
    [InlineData("\nnet old\n", "--local /a", "kdump.conf: line 2")]
    [InlineData("dracut_args --mount \"nas:/x /m nfs\"\n", "--local /a", "--mount")]
    [InlineData("# BEGIN rasctl kdump setup\npath /a\n", "--undo", "is missing")]
    public async Task BadInput_ChangesNothing(string text, string args, string message)
    {
        Write(Conf, text);
        await ExpectRefusalAsync(message, args.Split(' '));
    }

    [Fact]
    public Task WithoutKdump_NamesThePackages() => ExpectRefusalAsync("install kdump-tools");

    [Fact]
    public async Task FailedWrite_RestoresTheOtherFiles()
    {
        Write(Tools, ToolsText);
        Write("/etc/systemd/system/kdump-tools.service.d", "not a directory");
        await ExpectRefusalAsync("restored");
    }

    [Fact]
    public async Task AbsoluteLink_StaysInsideTheImage()
    {
        Write("/real", "# outside\n");
        Write($"{root}/real", ConfText);
        File.CreateSymbolicLink(root + Conf, $"{root}/real");
        await SetupAsync("--apply");

        Read("/real").ShouldBe("# outside\n");
        Read($"{root}/real").ShouldContain(Notifier);
    }

    public void Dispose() => Directory.Delete(root, recursive: true);

    private async Task ExpectRefusalAsync(string message, params string[] args)
    {
        var before = Snapshot();
        var run = await Run.OfAsync(["kdump", "setup", "--root", root, "--apply", .. args]);
        run.Error.ShouldContain(message);
        run.ExitCode.ShouldBe(2);
        Snapshot().ShouldBe(before);
    }

    private async Task<string> SetupAsync(params string[] args)
    {
        var run = await Run.OfAsync(["kdump", "setup", "--root", root, .. args]);
        run.ExitCode.ShouldBe(0, run.Error);
        return run.Out;
    }

    private KdumpConfig Parse(string file) =>
        file == Tools ? KdumpToolsReader.Parse(Read(file)) : KdumpConfReader.Parse(Read(file));

    private string Snapshot() =>
        string.Concat(
            Directory
                .GetFiles(root, "*", SearchOption.AllDirectories)
                .Order()
                .Select(path => $"{path}\n{File.ReadAllText(path)}")
        );

    private string Read(string path) => File.ReadAllText(root + path);

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(root + path)!);
        File.WriteAllText(root + path, text);
    }
}
