using System.Diagnostics;
using ClusterRas.Evidence.Kdump;

namespace ClusterRas.Evidence.Tests;

public sealed class KdumpReaderTests
{
    [Theory]
    [InlineData("", KdumpTargetKind.Local, null, "/var/crash")]
    [InlineData("nfs\t[fd00::1]:/srv # x\r\n path \"/d\" \r\n", KdumpTargetKind.Nfs, "fd00::1", "/d")]
    [InlineData("ssh dump@store\npath /a#b", KdumpTargetKind.Ssh, "store", "/a")]
    [InlineData("dracut_args --mount \"s:/e /mnt nfs defaults\"", KdumpTargetKind.Nfs, "s", "/var/crash")]
    [InlineData("xfs LABEL=dump", KdumpTargetKind.Device, null, "/var/crash")]
    public void Kdump_conf_names_its_target(string text, KdumpTargetKind kind, string? host, string path)
    {
        var config = KdumpConfReader.Parse(text);
        Assert.Empty(config.Problems);
        Assert.Equal((kind, host, path), (config.Target.Kind, config.Target.Host, config.Target.Path));
    }

    [Theory]
    [InlineData("nfs a:/b\nssh u@h", "second dump target")]
    [InlineData("default halt\nfailure_action halt", "already set on line 1")]
    [InlineData("\nlink_delay 5", "no longer supported")]
    [InlineData("\npth /x", "unknown directive pth")]
    [InlineData("\npath", "needs a value")]
    [InlineData("\nnfs server", "HOST:/EXPORT")]
    [InlineData("force_rebuild 1\nforce_no_rebuild 1", "both 1")]
    public void Kdump_conf_errors_name_their_line(string text, string message)
    {
        var problem = Assert.Single(KdumpConfReader.Parse(text).Problems);
        Assert.Equal(2, problem.Line);
        Assert.Contains(message, problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("A=1\nA=a#b # comment")]
    [InlineData("B=x; export A=\"${B} $B \\$B \\n\"'$B \\'")]
    [InlineData("A=\"one \\\ntwo\nthree\"")]
    [InlineData("B=1 A=a\\ b")]
    public void Shell_values_match_sh(string text)
    {
        using var sh = Process.Start(
            new ProcessStartInfo("sh", ["-c", text + "\nprintf %s \"$A\""]) { RedirectStandardOutput = true }
        )!;
        var config = KdumpToolsReader.Parse(text.ReplaceLineEndings("\r\n"));
        Assert.Empty(config.Problems);
        Assert.Equal(sh.StandardOutput.ReadToEnd(), config["A"]);
    }

    [Theory]
    [InlineData("MAKEDUMP_ARGS=-c -d 31", true)]
    [InlineData("NFS = a:/b", true)]
    [InlineData("NFS=\"a:/b\nFTP_PASSWORD=x", true)]
    [InlineData("NFS=server", true)]
    [InlineData("NFS=$(cat /etc/server)", false)]
    [InlineData(". /etc/site", false)]
    public void Shell_errors_differ_from_what_cannot_be_evaluated(string text, bool isError)
    {
        var problem = Assert.Single(KdumpToolsReader.Parse("USE_KDUMP=1\n" + text).Problems);
        Assert.Equal((2, isError), (problem.Line, problem.IsError));
    }
}
