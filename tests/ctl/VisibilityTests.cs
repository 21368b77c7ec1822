using ClusterRas.Ctl.Text;
using ClusterRas.Etcd.Fleet;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Tests;

/// <summary>What is muted or still wrong shows where the person on call looks.</summary>
public sealed class VisibilityTests : IAsyncLifetime
{
    private FakeNode node = null!;

    public async ValueTask InitializeAsync() => node = await FakeNode.StartAsync(Samples.Status("n01"));

    public ValueTask DisposeAsync() => node.DisposeAsync();

    [Fact]
    public async Task MuteOfEverything_IsInTheStatus_AndTheFirstLineOfHealth()
    {
        node.Status.Health = new();
        node.Status.MuteCount = 1;
        node.Status.Mutes.Add(
            new Mute
            {
                Id = 9,
                UntilUnixMs = 1_795_176_000_000,
                By = "anna",
                Why = "storm\u001b",
            }
        );

        var (status, health) = (await AskAsync("status"), await AskAsync("health"));

        status.Out.ShouldContain("muted    all notifications until 2026-11-20 12:00:00Z, mute 9 by anna: storm");
        status.Out.ShouldNotContain('\u001b');
        health.Out.ShouldMatch("^OK: .*; all notifications are muted\nmuted: all notifications until");
        health.ExitCode.ShouldBe(0);
        (await AskAsync("health --json")).Out.ShouldContain("\"mutes\":[{\"id\":9,");
        (await AskAsync("status --json")).Out.ShouldContain("\"mutes\":[{\"id\":9,");
    }

    [Fact]
    public void Fleet_ShowsAnActiveCondition_AndNamesItsCluster()
    {
        const string Json = """
            {"version":1,"master":"n1","term":3,"release":"0.4.0","nodes":[{"name":"n1","up":true,"problem":""}],"open_incidents":0,
             "incidents":[{"id":7,"victim":"n1","kind":"condition","open":false,"drill":false,"opened_unix_ms":5,"cause":"","signature":"","active":true}],
             "omitted_incidents":0,"crashes":[],"omitted_crashes":0}
            """;
        var active = ClusterSummary.Decode(System.Text.Encoding.UTF8.GetBytes(Json));
        var cleared = active with { Incidents = [active.Incidents[0] with { Active = false }] };
        PublishedCluster[] clusters = [new("east", active, "", true, null), new("west", cleared, "", true, null)];
        using var output = new StringWriter();
        var notes = new List<string>();

        FleetText.Write(
            Page.On(Run.Around(output, TextWriter.Null)),
            FleetEvents.Of(clusters, _ => true, 9),
            notes.Add
        );
        FleetText.NoteConditions(clusters, notes.Add);
        FleetText.NoteConditions(clusters[1..], notes.Add);

        output.ToString().ShouldMatch("east .* active .*\nwest .* closed");
        notes.ShouldBe(["conditions are active in east; see rasctl fleet events --kind condition."]);
    }

    [Fact]
    public async Task ServerBeforeTheLastRelease_IsNotAsked()
    {
        node.Status.FeatureLevel = new() { Level = 8, Supported = 8 };

        (await AskAsync("events close 17 --why scrapped")).Error.ShouldContain("use that release's rasctl");
        node.Requests.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(true, "active")]
    [InlineData(false, "cleared")]
    public async Task Condition_IsListedWithItsOwnState(bool isActive, string state)
    {
        var incident = new Incident
        {
            Id = 7,
            VictimNodeName = "n02",
            Kind = EventKind.Condition,
            State = IncidentState.Closed,
            ConditionActive = isActive,
        };
        node.Incidents.Add(incident);

        (await AskAsync("incidents")).Out.ShouldMatch($"7 +n02 +condition +{state} ");
    }

    [Fact]
    public async Task NoOpenIncident_StillNamesTheWorstCondition()
    {
        var gpu = new Condition { Type = "gpu-failed", Severity = ConditionSeverity.Critical };
        node.Status.Conditions.Add(
            new ConditionGroup
            {
                Latest = gpu,
                Count = 1,
                Hosts = "n02",
            }
        );

        (await AskAsync("events list --open")).Error.ShouldContain("critical gpu-failed on n02");
    }

    [Fact]
    public async Task Audit_CallsADrainADrain_AndKeepsItsJson()
    {
        node.Acts.Add(new() { Kind = ActKind.Keep, NodeName = "n03" });
        node.Acts.Add(new() { Kind = ActKind.Stop, NodeName = "n03" });

        (await AskAsync("audit")).Out.ShouldMatch("(?s)  ended the drain of n03.*  requested a drain of n03");
        (await AskAsync("audit --json")).Out.ShouldMatch("\"act\":\"keep\".*\"act\":\"stop\"");
    }

    [Fact]
    public async Task ReasonForClosing_IsSent()
    {
        await AskAsync("events close 17 --why scrapped");
        node.Requests.ShouldHaveSingleItem().ShouldBeOfType<CloseIncidentRequest>().Why.ShouldBe("scrapped");
    }

    private Task<Run> AskAsync(string line) => Run.OfAsync([.. line.Split(' '), "--address", $"{node.Address}"]);
}
