using System.Runtime.Versioning;
using ClusterRas.Ctl.Serial;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Ctl.Tests;

/// <summary><c>rasctl kdump test</c> without a serial console.</summary>
[SupportedOSPlatform("linux")]
public sealed class ShellCrashTests : IDisposable
{
    private const string Boot = "5eb00000000000000000000000000001";
    private readonly SystemImage image = new();

    [Theory]
    [InlineData("5eb00000-0000-0000-0000-000000000001", null, "c\n")]
    [InlineData("5eb00000-0000-0000-0000-000000000002", "ssh root@n3: this is another machine or boot", "")]
    public async Task OverSsh_CrashesOnlyTheBootThatTheClusterKnows(string boot, string? problem, string written)
    {
        image.Write("/fake/sys/kernel/random/boot_id", boot + "\n");
        image.Write("/fake/sysrq-trigger", "");
        image.WriteScript("/bin/sudo", "shift; exec \"$@\"");
        image.WriteScript("/bin/sync", "");

        // The stand-in runs the command on the image's files, and nothing that still names /proc.
        var ssh = image.WriteScript(
            "/bin/ssh",
            $"""
            cd '{image.Root}' || exit
            for command; do :; done
            printf %s "$command" | sed 's|/proc/|fake/|g' >command
            grep -q /proc command || PATH=$PWD/bin:$PATH sh command 2>errors
            cat errors >&2
            """
        );

        (await ShellCrash.OverSshAsync("root@n3", Boot, TestContext.Current.CancellationToken, ssh)).ShouldBe(problem);
        image.Read("/fake/sysrq-trigger").ShouldBe(written);
    }

    [Fact]
    public async Task Manual_PrintsTheCommand_AndFollowsTheCrash()
    {
        var status = Samples.Status("n01");
        var boot = new LifeView { Boot = Boot };
        status.Members.Add(
            new MemberView
            {
                Node = 8,
                NodeName = "n09",
                Health = Health.Up,
                Life = boot,
            }
        );
        await using var node = await FakeNode.StartAsync(status);
        node.Incidents.Add(
            new()
            {
                Id = status.CommitIndex + 1,
                VictimNodeName = "n09",
                Kind = EventKind.Panic,
                Life = boot,
                CloseReason = CloseReason.Rebooted,
                Attachments =
                {
                    new Attachment { Type = Protocol.AttachmentTypes.Dump, State = Protocol.AttachmentStates.Complete },
                },
            }
        );

        var run = await Run.OfAsync("kdump", "test", "n09", "--manual", "--address", $"{node.Address}");

        run.ExitCode.ShouldBe(0, run.Error);
        run.Out.ShouldContain(ShellCrash.Script(Boot));
        run.Out.ShouldMatch("(?s)ok +manual.*ok +incident.*ok +dump .*ok +rejoin");
    }

    public void Dispose() => image.Dispose();
}

/// <summary>A doctor without findings.</summary>
internal sealed class FakeReadiness : Readiness.ReadinessBase
{
    public override Task<ClusterReadiness> CheckCluster(CheckClusterRequest request, ServerCallContext context) =>
        Task.FromResult(new ClusterReadiness());
}
