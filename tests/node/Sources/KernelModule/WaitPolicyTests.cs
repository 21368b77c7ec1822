using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public sealed class WaitPolicyTests
{
    private static readonly PanicSafeguards None = new(false, false, null);

    [Theory]
    [InlineData("Auto", false, false, null, "35000 None None")]
    [InlineData("Auto", true, true, 5, "35000 None CrashNotifier")]
    [InlineData("Auto", false, false, 60, "35000 None Watchdog")]
    [InlineData("Auto", false, false, 15, "13000 Watchdog Watchdog")]
    [InlineData("Auto", true, false, 30, "13000 Watchdog Watchdog")]
    [InlineData("Auto", true, false, 15, "0 Watchdog Watchdog")]
    [InlineData("Always", true, true, 5, "35000 None Always")]
    [InlineData("Never", false, false, 60, "0 Configured None")]
    public void Panic_EndsItsWaitBeforeTheWatchdog_AndLeavesItToACrashNotifier(
        string mode,
        bool hasCrashKernel,
        bool hasNotifier,
        int? resetSeconds,
        string expected
    )
    {
        var found = new PanicSafeguards(
            hasCrashKernel,
            hasNotifier,
            resetSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null
        );

        var policy = WaitPolicy.Of(default, Enum.Parse<PanicWait>(mode), found, null, canAck: true);

        $"{policy.Panic.Ms} {policy.Panic.Reason} {policy.Conditions}".ShouldBe(expected);
        policy.Reboot.ShouldBe(new(35_000));
    }

    [Theory]
    [InlineData(true, 20, true, "0 Logind")]
    [InlineData(false, 34_990, true, "0 Logind")]
    [InlineData(false, 5_000, true, "30000 None")]
    [InlineData(false, 3, false, "0 PeersDown")]
    public void Reboot_SharesOneWindowWithLogind(bool wasAcked, int waitedMs, bool canAck, string expected)
    {
        var delay = new LogindDelay();
        delay.End(wasAcked, TimeSpan.FromMilliseconds(waitedMs));

        var reboot = WaitPolicy.Of(default, PanicWait.Auto, None, delay, canAck).Reboot;

        $"{reboot.Ms} {reboot.Reason}".ShouldBe(expected);
    }

    [Theory]
    [InlineData("i6300ESB timer", "active", 0, 30)]
    [InlineData("i6300ESB timer", "active", 10, 10)]
    [InlineData("i6300ESB timer", "inactive", 0, null)]
    [InlineData("Software Watchdog", "active", 0, null)]
    public void OnlyARunningHardwareWatchdog_BoundsTheWait(string identity, string state, int pretimeout, int? seconds)
    {
        var root = Directory.CreateTempSubdirectory();
        var device = root.CreateSubdirectory("sys/class/watchdog/watchdog0").FullName;
        foreach (
            var line in $"identity={identity};state={state};timeout=60;pretimeout={pretimeout};pretimeout_governor=panic".Split(
                ';'
            )
        )
        {
            File.WriteAllText(Path.Join(device, line.Split('=')[0]), line.Split('=')[1] + "\n");
        }

        var found = PanicSafeguards.Read(root.FullName);
        root.Delete(recursive: true);

        found.ShouldBe(None with { WatchdogFiresAfter = seconds is { } known ? TimeSpan.FromSeconds(known) : null });
    }

    [Fact]
    public void Configuration_HasTheLayoutOfVersion2()
    {
        var wait = new WaitPolicy(
            new(1000, NoWaitReason.Watchdog),
            new(0, NoWaitReason.PeersDown),
            WaitConditions.Watchdog
        );
        var boot = new BootIdentity(new BootId(UInt128.MaxValue / 15), 7);
        var config = new ModuleConfig(
            new NodeId(3),
            boot,
            new byte[32],
            wait,
            new HashSet<EventKind> { EventKind.Panic },
            []
        )
        {
            LogKib = 32,
        };

        var (bytes, cookie) = config.Encode();

        Convert
            .ToHexStringLower(bytes)
            .ShouldBe(
                $"0200000003000000{Convert.ToHexStringLower(BitConverter.GetBytes(cookie))}e803000000000000"
                    + $"0700010000000000{new string('1', 32)}{new string('0', 2 * (32 + 1920))}0080000002070900"
            );
    }
}
