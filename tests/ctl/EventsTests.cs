using System.Text.Json;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Tests;

public sealed class EventsTests : IAsyncLifetime
{
    private FakeNode node = null!;

    public async ValueTask InitializeAsync() => node = await FakeNode.StartAsync(Samples.Status("n01"));

    public ValueTask DisposeAsync() => node.DisposeAsync();

    [Fact]
    public async Task List_OfTwo_ReadsAsPlainColumnsNewestFirst()
    {
        node.Incidents.AddRange([Samples.Drill(130), Samples.Closed()]);

        var run = await AskAsync("events", "list");

        run.ExitCode.ShouldBe(0);
        run.Error.ShouldBe("");
        run.Out.ShouldBeGolden("list.txt");
    }

    [Theory]
    [InlineData(ReportDoor.KernelModule, "kernel_module")]
    [InlineData(ReportDoor.Logind, "logind")]
    [InlineData(ReportDoor.KernelLog, "kernel_log")]
    public async Task Message_IsEscapedInText_AndExactInJson(ReportDoor origin, string name)
    {
        var incident = Samples.Opened();
        var padding = new string('x', 110);
        incident.Cause = incident.Message = $"Oops\e[2J\n{padding}\U0001F525 end";
        incident.Reports[0].Door = origin;
        node.Incidents.Add(incident);

        (await AskAsync("events", "list")).Out.ShouldContain($"\"Oops\\u001b[2J\\n{padding}...\"\n");
        (await AskAsync("events", "show", $"{incident.Id}")).Out.ShouldContain(
            $"  cause     Oops\\u001b[2J\\n{padding}\U0001F525 end\n"
        );
        using var json = JsonDocument.Parse((await AskAsync("events", "list", "--json")).Out);
        var listed = json.RootElement.GetProperty("incidents")[0];
        listed.GetProperty("message").GetString().ShouldBe(incident.Message);
        listed.GetProperty("reports")[0].GetProperty("door").GetString().ShouldBe(name);
    }

    [Fact]
    public async Task List_OfNone_SaysSo() => (await AskAsync("events", "list")).Out.ShouldBe("no incidents\n");

    [Fact]
    public async Task List_AsJson_HasTheFieldsOfTheProtoFileOnOneLine()
    {
        node.Incidents.Add(Samples.Closed());

        var run = await AskAsync("events", "list", "--json");

        run.Out.ShouldBeGolden("list.json");
    }

    [Fact]
    public async Task List_AsJsonOfAnOpenOne_HasNullForWhatIsNotThereYet()
    {
        node.Incidents.Add(Samples.Drill(130));

        var run = await AskAsync("events", "list", "--json");

        run.Out.ShouldBeGolden("list-open.json");
    }

    [Theory]
    [InlineData("--open", IncidentState.Open)]
    [InlineData("--closed", IncidentState.Closed)]
    public async Task List_OfOneState_AsksTheNodeForIt(string option, IncidentState state)
    {
        await AskAsync("events", "list", option, "--victim", "n03", "--count", "7");

        node.Requests.ShouldHaveSingleItem()
            .ShouldBe(
                new ListIncidentsRequest
                {
                    State = state,
                    VictimNodeName = "n03",
                    Count = 7,
                }
            );
    }

    [Fact]
    public async Task List_LongerThanAPage_IsPutTogether()
    {
        node.Incidents.AddRange(Enumerable.Range(1, 250).Reverse().Select(id => Samples.Drill((ulong)id)));

        var all = await AskAsync("events", "list", "--json", "--count", "1000");
        var some = await AskAsync("events", "list", "--count", "3");

        using var json = JsonDocument.Parse(all.Out);
        json.RootElement.GetProperty("incidents").GetArrayLength().ShouldBe(250);
        json.RootElement.GetProperty("more").GetBoolean().ShouldBeFalse();
        some.Out.Split('\n').Length.ShouldBe(5);
        some.Error.ShouldBe("rasctl: showing the newest 3; use --count N for more.\n");
    }

    [Fact]
    public async Task Search_GoesOnAfterAnEmptyPage()
    {
        node.Incidents.Add(Samples.Drill(130));

        var run = await AskAsync("events", "list", "--search", "rack=r1 oops");

        run.Out.ShouldContain("130");
        node.Requests.Cast<ListIncidentsRequest>().Select(one => one.Search).ShouldBe(["rack=r1 oops", "rack=r1 oops"]);
    }

    [Theory]
    [InlineData(null, "of unknown age (no master)")]
    [InlineData(75_000UL, "1 min 15 s old")]
    public async Task List_FromAnOldLog_IsMarkedOnStandardError(ulong? ageMs, string says)
    {
        node.ListAgeMs = ageMs;

        var run = await AskAsync("events", "list");

        run.ExitCode.ShouldBe(0);
        run.Error.ShouldBe($"rasctl: the data on n01 at ADDR is {says}; newer incidents may be missing.\n");
    }

    [Fact]
    public async Task Show_OfAClosedOne_TellsItInTheOrderInWhichItHappened()
    {
        node.Incidents.Add(Samples.Closed());

        var run = await AskAsync("events", "show", "118");

        run.ExitCode.ShouldBe(0);
        run.Out.ShouldBeGolden("show.txt");
    }

    [Fact]
    public async Task Show_OfACrash_GivesTheAnswerFirst_AndFoldsRepeatedReports()
    {
        var incident = Samples.Closed();
        incident.Reports[1].Door = incident.Reports[0].Door;
        incident.MergeFrom(
            new Incident
            {
                Silent = true,
                Message = "Fatal exception",
                Cause = "BUG: unable to handle page fault in f",
                CauseSource = "netconsole",
                CauseUnauthenticated = true,
                Signature = "ab12",
                SameCrash = new() { Count = 1 },
                BootDetails = new() { Kernel = "6.1.0-18-amd64", UptimeMs = 7_200_000 },
                NextStep = "Read the stack trace.",
                NextCommand = "rasctl events export 118",
            }
        );
        var at = incident.OpenedUnixMs + 9000;
        incident.Attachments.Add(
            new Attachment
            {
                Type = "dump",
                Source = "kdump",
                State = "complete",
                Summary = "saved",
                Location = "/crash/vmcore",
                Size = 4096,
                UnixMs = at,
            }
        );
        incident.Attachments.Add(
            new Attachment
            {
                Type = "watchdog",
                Source = "qmp",
                Summary = "expired",
                Cause = "watchdog reset",
                UnixMs = at,
            }
        );
        var disk = new Condition
        {
            Type = "disk",
            Subject = "sda",
            Severity = ConditionSeverity.Warning,
            Reason = "I/O error\e[2J",
            Count = 3,
        };
        incident.PrecedingConditions.Add(new ConditionView { Condition = disk, Incident = 110 });
        node.Incidents.Add(incident);

        var shown = (await AskAsync("events", "show", "118")).Out;

        shown.ShouldBeGolden("show-crash.txt");
        shown.ShouldNotMatch("have stopped|still unresponsive|n02 read");
        (await AskAsync("events", "show", "118", "--details")).Out.ShouldContain("#119    n02 read");
    }

    [Theory]
    [InlineData("list")]
    [InlineData("show", "130")]
    public async Task FinishedDrill_DoesNotReadAsAFailure(params string[] command)
    {
        var drill = Samples.Drill(130);
        (drill.State, drill.CloseReason) = (IncidentState.Closed, CloseReason.Contradicted);
        node.Incidents.Add(drill);

        var shown = (await AskAsync(["events", .. command])).Out;

        shown.ShouldContain("closed: drill finished");
        shown.ShouldNotMatch("ACKED|contradicted|still running|downtime");
    }

    [Theory]
    [InlineData("unresponsive")]
    [InlineData("silent")]
    public async Task List_TakesTheKindThatItPrints_AndTheOneInJson(string kind)
    {
        node.Incidents.AddRange([Samples.Silent(), Samples.Closed()]);

        (await AskAsync("events", "list", "--kind", kind)).Out.ShouldMatch(@"CAUSE\n141 +n03 +unresponsive .*\n\z");
    }

    [Fact]
    public async Task Show_OfASilentOne_SaysThatNobodySaidAnything()
    {
        node.Incidents.Add(
            new Incident
            {
                Id = 140,
                Victim = 2,
                VictimNodeName = "n03",
                Life = new LifeView { Tag = 9 },
                Claim = 1,
                Kind = EventKind.Silent,
                State = IncidentState.Open,
                OpenedTerm = 4,
                Silent = true,
            }
        );

        var run = await AskAsync("events", "show", "140");

        run.Out.ShouldBeGolden("show-silent.txt");
    }

    [Fact]
    public async Task Show_OfASilentOne_SaysWhoHeardItLast()
    {
        node.Incidents.Add(Samples.Silent());

        var run = await AskAsync("events", "show", "141", "--details");
        var json = await AskAsync("events", "show", "141", "--json");

        run.Out.ShouldBeGolden("show-silent-seen.txt");
        json.Out.ShouldContain(
            """
            "silence":{"asked":["n02"],"sights":[{"by":"n01","die":0,"ago_ms":1104,"refused":false},
            """.Trim()
        );
    }

    [Fact]
    public async Task Show_OfAnUnknownOne_EndsWithOneMessage()
    {
        var run = await AskAsync("events", "show", "99");

        run.ShouldBe(
            new Run(
                1,
                "",
                """
                rasctl: n01 at ADDR says: no incident 99
                  list incidents with: rasctl events list

                """
            )
        );
    }

    [Fact]
    public async Task Close_OfAnOpenOne_SaysWhoClosedIt()
    {
        node.OnClose = request => new Incident
        {
            Id = request.Id,
            Victim = 1,
            VictimNodeName = "n02",
            Kind = EventKind.KernelReboot,
            State = IncidentState.Closed,
            CloseReason = CloseReason.Operator,
            ClosedBy = request.By,
            ClosedIndex = 131,
        };

        var run = await AskAsync("events", "close", "130", "--by", "alice");

        run.ExitCode.ShouldBe(0);
        run.Out.ShouldStartWith("incident 130: n02 announced a reboot, closed: resolved by an operator (alice)\n");
        run.Out.ShouldEndWith("  closed    by an operator (alice)\n");
        node.Requests.ShouldHaveSingleItem().ShouldBe(new CloseIncidentRequest { Id = 130, By = "alice" });
    }

    [Fact]
    public async Task Close_WithoutAMaster_EndsWithTheNodesReason()
    {
        node.OnClose = _ =>
            throw new Grpc.Core.RpcException(
                new Grpc.Core.Status(Grpc.Core.StatusCode.FailedPrecondition, "no master is known")
            );

        var run = await AskAsync("events", "close", "130", "--by", "alice");

        run.ShouldBe(
            new Run(
                1,
                "",
                """
                rasctl: n01 at ADDR says: no master is known
                  check rasctl events show 130 and rasctl status

                """
            )
        );
    }

    private async Task<Run> AskAsync(params string[] args) =>
        (await Run.OfAsync([.. args, "--address", $"{node.Address}"])).Naming(node.Address, "ADDR");
}
