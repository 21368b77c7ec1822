using System.Text.RegularExpressions;
using ClusterRas.Ctl.Text;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views.Tests;

/// <summary>The text of <c>rasctl events show</c> against the data of the console's incident page.</summary>
public sealed partial class OneAccountTests
{
    public static TheoryData<string> Samples => [.. SampleIncident.Names];

    [Theory]
    [MemberData(nameof(Samples))]
    public void TitleEndingAndDowntime_AreTheSame(string name)
    {
        var sample = new SampleIncident(name);
        var (lines, page) = (Show(sample, sample.Message), sample.Page);

        var state = $"{page["state"]}" == "open" || $"{page["kind"]}" == "condition" ? "" : "closed: ";
        lines[0].ShouldStartWith($"incident {page["id"]}: {page["title"]}, {state}{page["ending"]}");
        var downtime = lines.Find(line => line.StartsWith("  downtime  ", StringComparison.Ordinal))?[12..] ?? "";
        Time().Replace(downtime, "").ShouldBe($"{page["downtime_text"]}");
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public void Timeline_IsTheSame(string name)
    {
        var sample = new SampleIncident(name);

        Timeline(Show(sample, sample.Message))
            .ShouldBe(sample.Page["timeline"]!.AsArray().Select(step => $"{step!["text"]}"));
    }

    /// <summary>A witness that is killed between its ack and the record of it reports one of these after its restart.</summary>
    [Theory]
    [InlineData(V1.ReleaseOutcome.Late, "the window had ended")]
    [InlineData(V1.ReleaseOutcome.Overtaken, "rasd restarted")]
    [InlineData(V1.ReleaseOutcome.NoSuchMessage, "its kernel no longer has the message")]
    [InlineData(V1.ReleaseOutcome.Failed, "the write failed, or no receipt came")]
    public void UnconfirmedAck_IsNotDenied(V1.ReleaseOutcome outcome, string reason) =>
        new IncidentAccount(new(), (_, name) => name)
            .Of(new V1.ReleaseView { WitnessNodeName = "n3", Outcome = outcome })
            .ShouldStartWith($"n3 cannot confirm an ack: {reason}");

    [Fact]
    public void NodePage_ShowsTheDowntimeOfTheIncident()
    {
        var sample = new SampleIncident("silent-heard-again");
        var (incident, history) = (sample.Incident, new Storage.Archive.NodeHistory());
        var (id, node, start) = (incident.Id.Index.Value, incident.Victim, SampleIncident.StartUnixMs);
        history.Boots.Add(new(1, node, incident.Boot.Id, start, null, null));
        history.Outages.Add(
            new(id, node, 1, false, start + 2880, Storage.Archive.OutageKind.Interruption, false, "", "")
        );

        var row = Node
            .Stats.NodeHistoryMessages.Of(sample.Status, node, history, new(sample.Status, null))
            .Incidents.ShouldHaveSingleItem();

        (row.DowntimeMs, (long?)sample.Page["downtime_ms"]).ShouldBe((2120UL, 2120L));
    }

    [Fact]
    public void DrillWithARealReport_IsNoDrillAnywhere()
    {
        // Masters of older releases added real reports to a drill.
        var (known, report) = (new Known(3), Known.Report(3, 2, EventKind.Panic));
        var id = new IncidentId(
            new(known.Open(2, EventKind.Panic, report with { Id = report.Id with { Origin = ReportOrigin.Drill } }))
        );
        known.Log(new EntryPayload.Reported(id, report, 0, null));
        var status = known.Status();
        var incident = status.State.Incidents[id];

        new StatusView(status.Nodes.NameOf, "").Of(incident, status.State.KnownIssues).Drill.ShouldBeFalse();
        GoldenTests.NotificationOf(status, incident).IsDrill.ShouldBeFalse();
    }

    [Theory]
    [InlineData(false, "panic-rebooted panic-escalated silent-operator silent-held silent-found-at-boot")]
    [InlineData(true, "panic-rebooted panic-escalated")]
    public void Failures_AreTheUnplannedOutages(bool inMaintenance, string failures) =>
        SampleIncident
            .Names.Where(name => new SampleIncident(name).Incident.IsFailure(inMaintenance))
            .ShouldBe(failures.Split(' '));

    private static List<string> Show(SampleIncident sample, V1.Incident reply)
    {
        using var output = new StringWriter();
        new IncidentText(new Page(output), new(sample.Api.Of(sample.Status))) { IsDetailed = true }.WriteOne(reply);
        return [.. output.ToString().Split('\n')];
    }

    /// <summary>The rows after "opened", without their times, the contact of each peer and the advice to close it.</summary>
    private static IEnumerable<string> Timeline(List<string> lines) =>
        lines
            .SkipWhile(line => !line.StartsWith("  opened ", StringComparison.Ordinal))
            .Skip(1)
            .TakeWhile(line => line.Length > 0 && !line.StartsWith("  open ", StringComparison.Ordinal))
            .Where(line => line[..20].Trim().Length > 0)
            .Select(line => Time().Replace(line[20..], ""));

    [GeneratedRegex(@"^since [-0-9]+ [0-9:.]+Z, |, (from )?[-0-9]+ [0-9:.]+Z$")]
    private static partial Regex Time();
}
