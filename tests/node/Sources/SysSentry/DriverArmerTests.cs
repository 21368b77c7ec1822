using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Sentry.Settings;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Sources.Tests;

public sealed class DriverArmerTests : IDisposable
{
    private const string E = "fd00:0000:0000:0000:0000:0000:0000:000";

    private readonly Scratch scratch = new();
    private readonly SimulatedDrivers drivers = new();
    private readonly DriverArmer armer;
    private Topology topology = Accepted("\"jetty\": 20");
    private bool sharesSwitches;
    private bool lacksDevice;

    public DriverArmerTests() => armer = NewArmer(drivers);

    [Fact]
    public void Drivers_AreArmedOnce_AndLeftAloneByTheNextProcess()
    {
        armer.Check().State.ShouldBe("armed");
        drivers.Files[DriverFile.ClientInfo].ShouldBe($"{E}1,{E}2,{E}3 20");
        drivers.Files[DriverFile.ServerCna].ShouldBe("2;3");
        drivers.Files[DriverFile.PanicTimeout].ShouldBe("35017");
        drivers.Files[DriverFile.Panic].ShouldBe("on");
        drivers.Writes.Clear();
        NewArmer(drivers).Check().State.ShouldBe("armed");
        drivers.Writes.ShouldBeEmpty();
    }

    [Theory]
    [InlineData("sentry_remote_reporter --cna=5 --eid=bad", "length of eid")]
    [InlineData($"sentry_remote_reporter --cna=5 --eid={E}f --uvb_comm=off", "URMA device")]
    [InlineData("sentry_remote_reporter --uvb_comm=off --urma_comm=off", "both transports")]
    [InlineData("sentry_remote_reporter --panic=off --panic_timeout_ms=3600001", "panic_timeout: above 3600000")]
    [InlineData($"sentry_urma_comm --server_eid={E}1 --client_jetty_id=2 --heartbeat=on", "3 to 1023")]
    [InlineData($"sentry_urma_comm --server_eid={E}1 --client_jetty_id=21", "rasd itself has jetty 21")]
    [InlineData("sentry_reporter --oom_policy={\"RR_KSWAPD\":5} --oom=off", "cannot write /proc/sentry_reporter/oom")]
    public void Set_WithARefusedPart_LeavesTheEarlierSettings(string line, string reason)
    {
        var before = armer.Check().Settings;
        drivers.Refuses = (file, text) => text == $"{E}f\n" || (file == DriverFile.Oom && text == "off\n");
        Refusal(line).ShouldContain(reason);
        drivers.IsLinked.ShouldBeTrue();
        drivers.Writes.Clear();
        NewArmer(drivers).Check().Settings.ShouldBe(before);
        drivers.Writes.ShouldBeEmpty();
    }

    [Fact]
    public void Set_ThatCannotBeSaved_IsUndone()
    {
        Directory.CreateDirectory(scratch.Path("saved"));
        Refusal("sentry_urma_comm --heartbeat=off").ShouldContain("cannot save");
        drivers.Files[DriverFile.Heartbeat].ShouldBe("on");
    }

    [Fact]
    public void Set_SurvivesAReboot_UntilReset()
    {
        var before = armer.Check().Settings;
        Set("sentry_reporter --oom_policy={\"RR_KSWAPD\":5,\"RR_DIRECT_RECLAIM\":0}");
        Set("sentry_remote_reporter --urma_comm=off --panic_timeout_ms=3600000");
        Set("sentry_remote_reporter --urma_comm=on --uvb_comm=off");
        Set($"sentry_remote_reporter --eid={E}A").Problems[0].ShouldContain("set --server_eid");
        var after = Set($"sentry_urma_comm --server_eid={E}A,{E}2 --client_jetty_id=5 --heartbeat=off").Settings;
        drivers.Files[DriverFile.Eid].ShouldBe($"{E}a");
        drivers.Files[DriverFile.PanicTimeout].ShouldBe("3599017");
        NewArmer(new SimulatedDrivers()).Check().Settings.ShouldBe(after);
        armer.Reset().Settings.ShouldBe(before);
    }

    [Fact]
    public void Set_ThatRepeatsTheTopology_StillFollowsIt()
    {
        Set($"sentry_urma_comm --server_eid={E}1,{E}3,{E}2 --client_jetty_id=20");
        topology = Accepted("\"jetty\": 30");
        armer.Check().State.ShouldBe("armed");
        drivers.Files[DriverFile.ClientInfo].ShouldEndWith(" 30");
    }

    [Fact]
    public void FailedWrite_IsOneProblem_AndRetriedEverMoreRarely()
    {
        drivers.Refuses = (file, _) => file == DriverFile.Eid;
        for (; drivers.Seconds < 3600; drivers.Seconds += 2)
        {
            armer.Check().Problems.ShouldHaveSingleItem().ShouldContain("/eid");
        }

        drivers.Writes.Count(file => file == DriverFile.Eid).ShouldBeInRange(12, 20);
        drivers.Refuses = (_, _) => false;
        armer.Check(reload: true).State.ShouldBe("armed");
        drivers.IsLinked.ShouldBeTrue();
    }

    [Fact]
    public void WhatTheMachineLacks_IsNamed()
    {
        drivers.IsInstalled = drivers.RunsPanicNotifiers = false;
        armer.Check().State.ShouldBe("not_loaded");
        Refusal("sentry_reporter --oom=off").ShouldContain("cannot load");
        drivers.IsInstalled = true;
        armer.Check(reload: true).Problems.ShouldHaveSingleItem().ShouldContain("crash_kexec_post_notifiers");
        Refusal("sentry_remote_reporter --panic=on").ShouldContain("crash_kexec_post_notifiers");
        (drivers.RunsPanicNotifiers, drivers.HasNumaRemote) = (true, false);
        armer.Check().Problems.ShouldHaveSingleItem().ShouldContain("numa_remote");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void EndOfRasd_TurnsOffWhatNeedsIt_AndLeavesPanicsArmed(bool isOrderly)
    {
        var before = Set("sentry_reporter --oom=on").Settings;
        if (isOrderly)
        {
            armer.Stop();
            Refusal("sentry_reporter --oom=on").ShouldContain("stopping");
        }
        else
        {
            drivers.Exit();
        }

        Shown(DriverFile.Oom, DriverFile.PowerOff, DriverFile.Heartbeat).ShouldBe("off off off");
        Shown(DriverFile.Panic, DriverFile.Reboot, DriverFile.MemoryFault).ShouldBe("on on on");
        NewArmer(drivers).Check().Settings.ShouldBe(before);
        drivers.Interruptions.ShouldBe(0);
    }

    [Fact]
    public async Task RestartedArmer_TurnsTheSwitchesOnAgain()
    {
        for (var run = 0; run < 2; run++)
        {
            using var end = new CancellationTokenSource();
            var running = armer.RunAsync(end.Token);
            Set("sentry_reporter --oom=on");
            Shown(DriverFile.Oom).ShouldBe("on");
            await end.CancelAsync();
            await running.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext
            );
            Shown(DriverFile.Oom).ShouldBe("off");
        }
    }

    [Fact]
    public void EndOfRasd_LeavesTheSwitchesOfXalarmd()
    {
        sharesSwitches = true;
        drivers.Files[DriverFile.PowerOff] = "on";
        Set("sentry_reporter --oom=on");
        armer.Stop();
        drivers.Exit();
        Shown(DriverFile.Oom, DriverFile.PowerOff).ShouldBe("off on");
    }

    [Fact]
    public void BlockingReports_AreOnOnlyWhileTheDeviceIsOpen()
    {
        lacksDevice = true;
        armer.Check().Problems.ShouldHaveSingleItem().ShouldContain("stay off");
        Shown(DriverFile.Oom, DriverFile.PowerOff, DriverFile.Panic).ShouldBe("off off on");
        lacksDevice = false;
        armer.Check().State.ShouldBe("armed");
        Shown(DriverFile.Oom, DriverFile.PowerOff, DriverFile.LocalRas).ShouldBe("on on on");
    }

    [Fact]
    public void DriversOfDecember2025_AreArmed_AndRefuseOnlyWhatTheyLack()
    {
        Array.ForEach([DriverFile.Link, DriverFile.LocalRas, DriverFile.OomPolicy], file => drivers.Files.Remove(file));
        armer.Check().State.ShouldBe("armed");
        Refusal("sentry_reporter --oom_policy={\"RR_KSWAPD\":5}").ShouldContain("lacks the setting");
        armer.Check().State.ShouldBe("armed");
    }

    [Fact]
    public void DamagedSettingsFile_IsReportedAndKept()
    {
        File.WriteAllText(scratch.Path("saved"), "\uFEFFsentry_reporter/oom = off \r\nnonsense\r\n");
        armer.Check().Problems.ShouldHaveSingleItem().ShouldContain("saved:2");
        drivers.Files[DriverFile.Panic].ShouldBe("on");
        Refusal("sentry_reporter --oom=off").ShouldContain("saved:2");
        armer.Reset().State.ShouldBe("armed");
    }

    [Theory]
    [InlineData("\"jetty\": 20", 21, 20)]
    [InlineData("\"jetty\": 1023", 1022, 1023)]
    [InlineData("\"jetty\": 20, \"rasd_jetty\": 9", 9, 9)]
    public void Rasd_LeavesTheDriversTheirJetty(string members, int withDrivers, int without)
    {
        var written = Encoding.UTF8.GetBytes(TopologyFile.Write(Accepted(members)));
        var ub = TopologyFile.Read(written, "t.json", new()).ShouldBeOfType<TopologyReading.Accepted>().Topology.Ub;
        ub.JettyForRasd(hasDrivers: true).ShouldBe(new JettyId(withDrivers));
        ub.JettyForRasd(hasDrivers: false).ShouldBe(new JettyId(without));
    }

    [Theory]
    [InlineData("\"jetty\": 20, \"rasd_jetty\": 20")]
    [InlineData("\"jetty\": 20, \"rasd_jetty\": 1024")]
    [InlineData("\"rasd_jetty\": 21")]
    public void RasdJetty_ThatCannotWork_IsRefused(string members) =>
        Read(members)
            .ShouldBeOfType<TopologyReading.Refused>()
            .Problems.ShouldContain(problem => problem.Code == TopologyProblemCode.JettyRange);

    public void Dispose() => scratch.Dispose();

    private static TopologyReading Read(string members)
    {
        var nodes = Enumerable
            .Range(1, 3)
            .Select(n =>
                $$"""{"id":{{n - 1}},"name":"n{{n}}","cna":{{n}},"dies":[{"eid":"{{E}}{{n}}","grpc":"127.0.0.1:740{{n}}"}]}"""
            );
        var text = $$"""{"version":1,"cluster":"c",{{members}},"nodes":[{{string.Join(',', nodes)}}]}""";
        return TopologyFile.Read(Encoding.UTF8.GetBytes(text), "t.json", new());
    }

    private static Topology Accepted(string members) =>
        Read(members).ShouldBeOfType<TopologyReading.Accepted>().Topology;

    private DriverArmer NewArmer(SimulatedDrivers host) =>
        new(
            host,
            new SavedSettings(scratch.Path("saved")),
            new LinkRecordFile(scratch.Path("links")),
            () =>
                new DriverPlan(topology, new NodeId(0), 17, Records.AllKinds)
                {
                    OwnJetty = new(21),
                    SharesSwitches = sharesSwitches,
                    LacksDevice = lacksDevice,
                },
            _ => { },
            host,
            NullLogger.Instance
        );

    private string Shown(params DriverFile[] files) => string.Join(' ', files.Select(file => drivers.Files[file]));

    private DriverStatus Set(string line) => armer.Set(line.Split(' '));

    private string Refusal(string line) => Should.Throw<SettingsRefusedException>(() => Set(line)).Message;
}
