using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Tests;

public sealed class MuteTests : IAsyncLifetime
{
    private const ulong NoonUnixMs = 1_795_176_000_000;
    private FakeNode node = null!;

    public async ValueTask InitializeAsync()
    {
        node = await FakeNode.StartAsync(Samples.Status("n01"));
        node.OnMute = request =>
        {
            var mute = request.Mute.Clone();
            mute.Id = 130;
            return new MuteReply { Mute = mute };
        };
    }

    public ValueTask DisposeAsync() => node.DisposeAsync();

    [Fact]
    public async Task Maintenance_Asked_SaysUntilWhenAndHowItIsTakenBack()
    {
        var text = await AskAsync("maintenance", "n03", "--for", "30m", "--by", "anna", "--why", "new memory");
        var json = await AskAsync("maintenance", "n03", "--for", "30m", "--by", "anna", "--json");

        text.ShouldBe(
            new Run(
                0,
                "muted n03 (maintenance) until 2026-11-20 12:30:00.000Z; to end early: rasctl mute end 130\n",
                ""
            )
        );
        json.Out.ShouldBe(
            """{"id":130,"node":"n03","kinds":[],"until_unix_ms":1795177800000,"maintenance":true,"by":"anna","why":null}"""
                + "\n"
        );
        ((MuteRequest)node.Requests[0]).Mute.ShouldBe(
            new Mute
            {
                NodeName = "n03",
                UntilUnixMs = NoonUnixMs + 1_800_000,
                Maintenance = true,
                By = "anna",
                Why = "new memory",
            }
        );
    }

    [Fact]
    public async Task Add_WithKindsAndNoNode_IsOfAnyNode()
    {
        var run = await AskAsync("mute", "add", "--kind", "link", "--kind", "oom", "--for", "2d");

        run.Out.ShouldBe(
            "muted link, oom of any node until 2026-11-22 12:00:00.000Z; to end early: rasctl mute end 130\n"
        );
        ((MuteRequest)node.Requests[0]).Mute.Kinds.ShouldBe([EventKind.LinkChange, EventKind.OutOfMemory]);
    }

    [Theory]
    [InlineData("unresponsive")]
    [InlineData("silent")]
    public async Task Add_TakesTheKindThatListsPrint_AndTheOneInJson(string kind) =>
        (await AskAsync("mute", "add", "--kind", kind, "--for", "1h")).Out.ShouldStartWith("muted unresponsive of any");

    [Theory]
    [InlineData("cn2", "bob", "2", "not ended: all notifications .* by cy\nnot ended: cn\\[1-2] .* by ana")]
    [InlineData("cn[1-2]", "bob", "2", "^ended the maintenance of cn2, mute 2 by bob\n")]
    [InlineData("cn1", "ana", "1", "^ended the maintenance of cn1, mute 1 by ana\nstill muted: cn2 .* by ana\n")]
    [InlineData("cn1", "cy", "", "cannot end for single nodes")]
    [InlineData("--all", "cy", "3", "^ended the maintenance of all nodes, mute 3 by cy\nnot ended: ")]
    [InlineData("cn1", "bob", "", "bob has no maintenance there, so nothing was ended")]
    [InlineData("--all", "dee", "", "mute 3 by cy\n.*mute 1 by ana\n.*mute 2 by bob\n.*rasctl mute end ID")]
    [InlineData("--all", "cy", "", "cannot confirm with a master", true)]
    public async Task MaintenanceEnd_EndsOnlyTheCallersOwnWindows_AndNamesAll(
        string hosts,
        string by,
        string ended,
        string says,
        bool isBehind = false
    )
    {
        node.Mutes.Unconfirmed = isBehind;
        node.Mutes.Mutes.Add([Window(3, "", "cy"), Window(1, "cn[1-2]", "ana"), Window(2, "cn2", "bob")]);

        var run = await AskAsync("maintenance", hosts, "--end", "--by", by);

        (run.Out + run.Error).ShouldMatch(says);
        string.Join(' ', node.Requests.OfType<UnmuteRequest>().Select(request => request.Id)).ShouldBe(ended);

        static Mute Window(ulong id, string nodes, string author) =>
            new()
            {
                Id = id,
                NodeName = nodes,
                By = author,
                Maintenance = true,
            };
    }

    [Fact]
    public async Task MaintenanceEnd_ForPartOfAWindow_NamesTheHosts()
    {
        node.Mutes.Mutes.Add(
            new Mute
            {
                Id = 1,
                NodeName = "cn[1-2]",
                By = "ana",
                Maintenance = true,
            }
        );

        (await AskAsync("maintenance", "cn1", "--end", "--by", "ana")).ExitCode.ShouldBe(0);

        node.Requests.OfType<MuteRequest>().ShouldBeEmpty();
        node.Requests.OfType<UnmuteRequest>().ShouldHaveSingleItem().Hosts.ShouldBe("cn1");
    }

    [Theory]
    [InlineData("30")]
    [InlineData("m")]
    [InlineData("0s")]
    [InlineData("-1h")]
    [InlineData("367d")]
    [InlineData("99999999999h")]
    [InlineData("999999999h")]
    public async Task Span_ThatIsNone_IsRefusedBeforeAnybodyIsAsked(string span)
    {
        var run = await AskAsync("maintenance", "n03", $"--for={span}");

        run.ExitCode.ShouldBe(2);
        run.Error.ShouldContain(
            $"--for takes a duration with a unit (ms, s, m, h, d or w), from 1s to 366d, not \"{span}\"."
        );
        node.Requests.ShouldBeEmpty();
    }

    [Fact]
    public async Task List_ShowsMutesAndChannels_AndSaysWhenThereIsNone()
    {
        var none = await AskAsync("mute", "list");
        node.Mutes.Mutes.Add(
            new Mute
            {
                Id = 130,
                NodeName = "n03",
                UntilUnixMs = NoonUnixMs,
                By = "anna\u001b",
                Why = "new memory",
            }
        );
        node.Mutes.Channels.Add("pager");
        node.Mutes.AgeMs = 5;

        var text = await AskAsync("mute", "list");
        var json = await AskAsync("mute", "list", "--json");

        none.Out.ShouldContain("no notification channels; configure them with rasd --notifications FILE");
        var lines = text.Out.Split('\n');
        lines[1].ShouldStartWith("130   n03  2026-11-20 12:00:00.000Z  anna");
        lines[1].ShouldNotContain('\u001b');
        lines[2].ShouldBe("channels: pager");
        json.Out.ShouldStartWith("""{"node":"n01","age_ms":5,"mutes":[{"id":130,"node":"n03",""");
    }

    [Fact]
    public async Task End_Asked_SaysThatPeopleAreNotifiedAgain()
    {
        var run = await AskAsync("mute", "end", "130", "--by", "bob");

        run.ShouldBe(new Run(0, "mute 130 ended\n", ""));
        ((UnmuteRequest)node.Requests[0]).ShouldBe(new UnmuteRequest { Id = 130, By = "bob" });
    }

    private async Task<Run> AskAsync(params string[] args) =>
        (await Run.OfAsync([.. args, "--address", $"{node.Address}"])).Naming(node.Address, "ADDR");
}
