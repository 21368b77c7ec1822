using System.Text;
using ClusterRas.Etcd.Fleet;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests.Fleet;

public sealed class SummaryTests
{
    internal const string Json = """
        {"version":1,"master":"n1","term":3,"release":"0.2.0","nodes":[{"name":"n1","up":true,"problem":""}],"open_incidents":0,
         "incidents":[{"id":7,"victim":"n1","kind":"panic","open":false,"drill":false,"opened_unix_ms":5,"cause":"Oops","signature":"ab"}],
         "omitted_incidents":0,"crashes":[{"signature":"ab","count":2,"nodes":1,"last_unix_ms":5,"cause":"Oops","known_issue":""}],
         "omitted_crashes":0,"added_later":[1]}
        """;

    internal static ClusterSummary Sample => ClusterSummary.Decode(Encoding.UTF8.GetBytes(Json));

    [Fact]
    public void NodeProblems_AreGrouped()
    {
        var known = new Known(5)
        {
            Health =
            {
                [2] = NodeHealth.AgentDown,
                [3] = NodeHealth.AgentDown,
                [4] = NodeHealth.Degraded,
            },
        };
        var summarizer = new Summarizer("1");
        summarizer.Of(known.Status()).OpenIncidents.ShouldBe(0);
        known.Join(5);
        known.Open(5, EventKind.Panic, Known.Report(1, 5, EventKind.Panic));

        var row = FleetStatus
            .Of([new("a", summarizer.Of(known.Status()), "", true, null)])
            .Clusters.ShouldHaveSingleItem();

        (row.Health, row.NodesUp, row.OpenIncidents).ShouldBe(("warning", 2, 1));
        row.Problems.ShouldBe(["agent down: n02, n03", "degraded: n04", "panic: n05"]);
    }

    [Fact]
    public void AFlood_DisplacesNoFailure_AndCrashesCountUnlistedIncidents()
    {
        var summary = Summarize([
            Incident(1, EventKind.Silent) with
            {
                Closed = null,
            },
            .. Enumerable.Range(2, 60).Select(id => Incident(id, EventKind.Panic, "ab", $"crash {id}")),
            .. Enumerable.Range(62, 1000).Select(id => Incident(id, EventKind.MemoryFault)),
        ]);

        summary.Incidents.Select(one => (int)one.Id).ShouldBe([1, .. Enumerable.Range(13, 49).Reverse()]);
        summary.OmittedIncidents.ShouldBe(1011);
        summary.Crashes.ShouldBe([new CrashSummary("ab", 60, 4, null, "crash 61", "crash 61")]);
    }

    [Fact]
    public void ActiveConditions_ArePublishedAsActive_BeforeNewerClosedIncidents()
    {
        var summary = Summarize([
            Set(1, ConditionSeverity.Critical, isActive: true),
            Set(2, ConditionSeverity.Warning, isActive: true),
            Incident(3, EventKind.KernelReboot),
            .. Enumerable.Range(4, 100).Select(id => Set(id, ConditionSeverity.Critical, isActive: false)),
        ]);

        var read = ClusterSummary.Decode(summary.Encode());

        read.Incidents.Take(4)
            .Select(one => (one.Id, one.Active))
            .ShouldBe([(1, true), (3, false), (2, true), (103, false)]);
        FleetEvents
            .Of([new("a", read, "", true, null)], one => one.Id == 1, 1)
            .ToJson()
            .ShouldContain("\"active\":true");
        Sample.Incidents[0].Active.ShouldBeFalse("an older master does not write the field");

        static Incident Set(int id, ConditionSeverity severity, bool isActive)
        {
            var incident = Incident(id, EventKind.Condition);
            var condition = new Condition("disk-error", "sda", severity, "I/O error", ConditionClearing.Reboot);
            return incident with
            {
                Condition = new(new(id), incident.Victim, condition, incident.Id, null) { IsActive = isActive },
            };
        }
    }

    [Theory]
    [InlineData("\u0001")]
    [InlineData("😀")]
    public void TheLargestSummary_FitsTheLimit(string letter)
    {
        var text = string.Concat(Enumerable.Repeat(letter, 128));
        var summary = Summarize([
            .. Enumerable.Range(1, 100).Select(id => Incident(id, EventKind.Panic, $"{id:x16}", text + text)),
        ]) with
        {
            Nodes = [.. Enumerable.Repeat(new NodeSummary(new string('n', 63), false, "panic reporting impaired"), 32)],
        };

        var read = ClusterSummary.Decode(summary.Encode());

        read.Incidents[0].Cause.ShouldEndWith(letter + "...");
        (read.Incidents.Count + read.OmittedIncidents, read.Crashes.Count, read.OmittedCrashes).ShouldBe((100, 20, 80));
    }

    [Theory]
    [InlineData(Json, "", "malformed")]
    [InlineData(Json, "null", "missing")]
    [InlineData(Json, """{"version":2,"nodes":1}""", "newer ClusterRas")]
    [InlineData("\"master\":\"n1\",", "", "malformed")]
    [InlineData("\"Oops\"", "null", "$.incidents[0].cause")]
    [InlineData("Oops", "\\ud800", "malformed")]
    [InlineData("added_later", "\\ud800", "malformed")]
    [InlineData("[{\"id", "[null,{\"id", "missing")]
    [InlineData("[{\"name", "[null,{\"name", "missing")]
    [InlineData("[{\"sig", "[null,{\"sig", "missing")]
    [InlineData(":5,", ":9000000000000000000,", "out of range")]
    [InlineData(":2,", ":-2,", "out of range")]
    [InlineData("n1", "\\u001b[2J", "out of range")]
    public void AMalformedSummary_IsRefused(string good, string bad, string reason) =>
        Should
            .Throw<FormatException>(() =>
                ClusterSummary.Decode(Encoding.UTF8.GetBytes(Json.Replace(good, bad, StringComparison.Ordinal)))
            )
            .Message.ShouldContain(reason);

    [Fact]
    public void AHang_AndTheDumpThatEndedItsBoot_AreOneCrash()
    {
        var dump = Incident(8, EventKind.Panic, "ab") with { Boot = new(new(1), 1) };
        var hung = new Condition("hung-task", "", ConditionSeverity.Warning, "r", ConditionClearing.QuietTime);
        var hang = Incident(4, EventKind.Condition, "ab") with
        {
            Boot = dump.Boot,
            Condition = new(new(4), dump.Victim, hung, new(new LogIndex(4)), null),
        };

        Summarize([hang, dump]).Crashes.Single().Count.ShouldBe(1);
        Summarize([hang with { Boot = new(new(2), 2) }, dump]).Crashes.Single().Count.ShouldBe(2);
    }

    [Fact]
    public void ADamagedSummary_IsRefusedOrCanBeShown()
    {
        var (random, refused) = (new Random(76), 0);
        for (var run = 0; run < 2000; run++)
        {
            var bytes = Encoding.UTF8.GetBytes(Json);
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            try
            {
                PublishedCluster[] clusters = [new("a", ClusterSummary.Decode(bytes), "", true, null)];
                FleetStatus.Of(clusters).ToJson().ShouldContain("\"ok\"");
                FleetEvents.Of(clusters, _ => true, 1).ToJson().ShouldContain("\"victim\"");
            }
            catch (FormatException)
            {
                refused++;
            }
        }

        refused.ShouldBeInRange(1, 1999);
    }

    private static ClusterSummary Summarize(List<Incident> oldestFirst) =>
        Summarizer.WithIncidents(Sample, [.. Enumerable.Reverse(oldestFirst)], KnownIssues.Empty, node =>
            $"n{node.Value}"
        );

    private static Incident Incident(int id, EventKind kind, string signature = "", string cause = "") =>
        new()
        {
            Id = new(new LogIndex(id)),
            OpenedIn = new(1),
            Victim = new(id % 4),
            Boot = default,
            SurvivedIncidents = 0,
            Kind = kind,
            Handlers = [],
            Closed = CloseReason.Rebooted,
            Attachments =
            [
                new(
                    new(id),
                    new(AttachmentTypes.StackTrace, AttachmentSources.Kdump, 0, "")
                    {
                        Signature = signature,
                        Cause = cause,
                        Note = cause,
                    }
                ),
            ],
        };
}
