using System.Xml.Linq;
using ClusterRas.Ctl.Fencing;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Tests;

public sealed class FenceTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeMilliseconds(1_000_000);

    [Fact]
    public void OnlySignedPanicsOfNodesWithoutHeartbeatsFence()
    {
        var fenced =
            from origin in Enum.GetValues<ReportDoor>()
            from kind in Enum.GetValues<EventKind>()
            from health in Enum.GetValues<Health>()
            where
                Judge(
                    (incident, status) =>
                        (incident.Reports[0].Door, incident.Reports[0].Kind, status.Members[0].Health) = (
                            origin,
                            kind,
                            health
                        )
                ).IsFenced
            select $"{origin} {kind} {health}";

        fenced.ShouldBe(["KernelModule Panic Unheard", "CrashKernel Panic AgentDown", "CrashKernel Panic Unheard"]);
    }

    [Fact]
    public void EachMissingCondition_RefusesWithItsReason()
    {
        Refused("no signed", (incident, _) => incident.Reports.Clear());
        Refused("no open failure", (incident, _) => incident.Drill = true);
        Refused("no open failure", (incident, _) => incident.State = IncidentState.Closed);
        Refused("no open failure", (incident, _) => incident.Life.Boot = "earlier");
        Refused("no open failure", (incident, _) => incident.VictimNodeName = "n2");
        Refused("not declared", (incident, _) => incident.Silent = false);
        Refused("max_age", (incident, _) => incident.OpenedUnixMs = 939_999);
        Refused("max_age", (incident, _) => incident.ClearOpenedUnixMs());
        Refused("clocks", (incident, _) => incident.OpenedUnixMs = 1_006_000);
        Refused("master", (_, status) => status.Master.ClearNode());
        Refused("master", (_, status) => status.AgeMs = 3001);
        Refused("not joined", (_, status) => status.Members[0].Life = null);

        static void Refused(string reason, Action<Incident, Status> change)
        {
            Judge(change).IsFenced.ShouldBeFalse(reason);
            Judge(change).Reason.ShouldContain(reason);
        }
    }

    [Fact]
    public async Task Metadata_NeedsNoCluster_AndOffersNoPowerControl()
    {
        var run = await RunAsync("\uFEFFaction = metadata \r\n#action=off\r\npcmk_host_list=a\r\n");

        run.ExitCode.ShouldBe(0);
        XDocument
            .Parse(run.Out)
            .Descendants("action")
            .Select(action => action.Attribute("name")!.Value)
            .ShouldBe(["off", "list", "monitor", "metadata", "validate-all"]);
    }

    [Theory]
    [InlineData("action=on", "action takes")]
    [InlineData("timeout=soon", "1 to 3600")]
    [InlineData("action=validate-all", "without TLS")]
    [InlineData("insecure=1", "plug must be")]
    [InlineData("insecure=1\nnodename=other", "plug must be")]
    [InlineData("insecure=1\nplug=n1.lab,n2.lab", "plug must be")]
    public async Task BadRequest_FailsBeforeAnyNodeIsAsked(string input, string message)
    {
        var directory = Directory.CreateTempSubdirectory("fence-");
        var path = Path.Combine(directory.FullName, "topology.json");
        var host = message == "without TLS" ? "192.0.2" : "127.74.6";
        await File.WriteAllTextAsync(
            path,
            $$"""{"version":1,"cluster":"c","nodes":[{"name":"n1","addresses":["{{host}}.1"]},{"name":"n2","addresses":["{{host}}.2"]}]}""",
            TestContext.Current.CancellationToken
        );

        var run = await RunAsync($"topology={path}\n{input}");
        directory.Delete(recursive: true);

        (run.ExitCode, run.Out).ShouldBe((1, ""));
        run.Error.ShouldContain(message);
    }

    private static async Task<Run> RunAsync(string input)
    {
        var (output, error) = (new StringWriter(), new StringWriter());
        var exitCode = await FenceAgent.RunAsync(
            [],
            new StringReader(input),
            Run.Around(output, error),
            TestContext.Current.CancellationToken
        );
        return new(exitCode, output.ToString(), error.ToString());
    }

    private static (bool IsFenced, string Reason) Judge(Action<Incident, Status> change)
    {
        var incident = new Incident
        {
            VictimNodeName = "n3",
            Life = new() { Boot = "current" },
            Kind = EventKind.Panic,
            State = IncidentState.Open,
            Silent = true,
            Dumping = true,
            OpenedUnixMs = 990_000,
            Reports =
            {
                new ReportView { Door = ReportDoor.KernelModule, Kind = EventKind.Panic },
            },
        };
        var status = new Status
        {
            Master = new() { Node = 0 },
            AgeMs = 50,
            Members =
            {
                new MemberView
                {
                    NodeName = "n3",
                    Life = new() { Boot = "current" },
                    Health = Health.Unheard,
                },
            },
        };
        change(incident, status);
        return FenceRule.Judge("n3", [incident], status, Now.AddSeconds(-60), Now);
    }
}
