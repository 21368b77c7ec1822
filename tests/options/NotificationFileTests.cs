using System.Text;

namespace ClusterRas.Options.Tests;

/// <summary>The file of notification channels.</summary>
public sealed class NotificationFileTests
{
    [Fact]
    public void File_WithBothSortsOfChannels_IsRead()
    {
        var (file, problems) = Read(
            """
            {
              // The same on every node.
              "version": 1,
              "channels": [
                { "name": "pager", "webhook": "https://pager.example/x", "format": "alertmanager", "token_file": "t", "give_up_ms": 1000 },
                { "name": "siren", "events": ["panic", "silent"], "command": ["/usr/bin/siren", "on"], "end": false, "timeout_ms": 200 },
              ]
            }
            """
        );

        problems.ShouldBeEmpty();
        var pager = file.Channels[0];
        (pager.Name.Value, pager.Webhook!.Host, pager.Format, pager.TokenFile!.Value).ShouldBe(
            ("pager", "pager.example", "alertmanager", "t")
        );
        (pager.TellsEnd, pager.TimeoutMs, pager.GiveUpMs).ShouldBe((true, 5000, 1000));
        pager.Events.ShouldBe(NotificationFile.EventsDefault);
        NotificationFile.EventsDefault.ShouldNotContain("link");
        var siren = file.Channels[1];
        siren.Command.Select(word => word.Value).ShouldBe(["/usr/bin/siren", "on"]);
        (siren.Webhook, siren.TellsEnd, siren.TimeoutMs).ShouldBe((null, false, 200));
        siren.Events.ShouldBe(["panic", "silent"]);
    }

    [Theory]
    [InlineData("'command': ['x']", "plain", true, true)]
    [InlineData("'webhook': 'https://a.test'", "plain", true, true)]
    [InlineData("'webhook': 'https://a.test', 'format': 'slack', 'group': false", "slack", false, true)]
    [InlineData("'command': ['x'], 'updates': false, 'give_up_ms': 1", "plain", true, false)]
    [InlineData("'webhook': 'https://hooks.slack.com/services/T0/B0/x'", "slack", true, true)]
    [InlineData("'webhook': 'https://hooks.slack.com/triggers/T0/1/x'", "plain", true, true)]
    [InlineData("'webhook': 'http://a.test/am/api/v2/alerts', 'resend_ms': 9", "alertmanager", false, false)]
    [InlineData("'webhook': 'http://a.test/api/v2/alerts', 'format': 'plain'", "plain", true, true)]
    public void FormatFollowsTheUrl_AndAllButAlertmanagerGroupAndUpdate(
        string members,
        string format,
        bool groups,
        bool updates
    )
    {
        var (file, problems) = Read(
            $"{{ 'version': 1, 'channels': [{{ 'name': 'a', {members} }}] }}".Replace('\'', '"')
        );

        problems.ShouldBeEmpty();
        (file.Channels[0].Format, file.Channels[0].Groups, file.Channels[0].SendsUpdates).ShouldBe(
            (format, groups, updates)
        );
    }

    [Theory]
    [InlineData("", "critical", false)]
    [InlineData(", 'min_severity': 'warning'", "warning", false)]
    [InlineData(", 'events': ['condition', 'reboot']", "info", true)]
    public void WithoutEvents_AChannelGetsCriticalConditions_AndNoOrderlyReboot(
        string more,
        string conditions,
        bool reboots
    )
    {
        var text = $"{{ 'version': 1, 'channels': [{{ 'name': 'a', 'command': ['x']{more} }}] }}";

        var channel = Read(text.Replace('\'', '"')).File.Channels.ShouldHaveSingleItem();

        channel.Events.ShouldContain("condition");
        (channel.MinConditionSeverity, channel.SendsOrderlyReboots).ShouldBe((conditions, reboots));
        (channel.GiveUpMs, channel.TimeoutMs).ShouldBe((null, 60_000));
    }

    [Fact]
    public void MinSeverity_IsOneOfThree()
    {
        Channel("").File.Channels[0].MinSeverity.ShouldBe("info");
        Channel(", 'min_severity': 'critical'").File.Channels[0].MinSeverity.ShouldBe("critical");
        Channel(", 'min_severity': 'critcal'")
            .Problems.ShouldHaveSingleItem()
            .ToString()
            .ShouldContain("did you mean \"critical\"?");

        static (NotificationFile File, IEnumerable<Fabric.TopologyProblem> Problems) Channel(string more) =>
            Read($"{{ 'version': 1, 'channels': [{{ 'name': 'a', 'command': ['x']{more} }}] }}".Replace('\'', '"'));
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void File_WithAByteOrderMark_ReadsLikeAPlainOne(string name)
    {
        const string text = "{ \"version\": 1,\r\n\"channels\": [{ \"name\": \"a\", \"command\": [\"ü\"] }] }";
        var encoding = Encoding.GetEncoding(name);

        var (file, problems) = NotificationFileReader.Read(
            [.. encoding.Preamble, .. encoding.GetBytes(text)],
            "n.json"
        );

        problems.ShouldBeEmpty();
        var program = file.Channels[0].Command[0];
        (program.Value, program.At.Line).ShouldBe(("ü", 2));
    }

    [Fact]
    public void SyntaxError_DoesNotQuoteTheRestOfTheFile() =>
        Read("""{ "end": flase, "basic_auth": { "password": "73317" } }""")
            .Problems.ShouldHaveSingleItem()
            .ToString()
            .ShouldNotContain("73317");

    [Theory]
    [InlineData("https://ras.example/lab/", true)]
    [InlineData("https://ras.example:7400/#/", true)]
    [InlineData("ras.example", false)]
    [InlineData("javascript:x", false)]
    [InlineData("https://ann:73317@ras.example", false)]
    public void ConsoleUrl_IsAWebAddress_WithoutAPassword(string url, bool isValid)
    {
        var (file, problems) = Read($$"""{ "version": 1, "console_url": "{{url}}", "channels": [] }""");

        (file.ConsoleUrl is not null, problems.Count).ShouldBe((isValid, isValid ? 0 : 1));
        string.Concat(problems).ShouldNotContain("73317");
    }

    /// <summary>All at once, each with its place.</summary>
    [Fact]
    public void Mistakes_AreReportedAllAtOnce()
    {
        var (file, problems) = Read(
            """
            { "version": 2, "channels": [
              { "name": "pager", "webhok": "x", "events": ["pannic"], "timeout_ms": 0 },
              { "name": "siren", "command": [], "format": "slak", "end": null },
              { "name": "pager", "webhook": "ftp://x", "command": ["a"], "events": [] },
              { "webhook": "https://a", "token_file": 7 },
              7
            ] }
            """
        );

        file.Channels.ShouldBeEmpty();
        string.Join('\n', problems.Select(one => $"{one.Line}: {one.Found}"))
            .ShouldBe(
                """
                1: file: version 2 of the format is unknown
                2: channel "pager" has neither webhook nor webhook_file nor command
                2: channel "pager": unknown member "webhok"
                2: channel "pager": events has "pannic"
                2: channel "pager": timeout_ms is 0
                3: channel "siren": command is empty
                3: channel "siren": format does not apply to a command
                3: channel "siren": format is "slak"
                3: channel "siren": end is null
                4: channel "pager" has both webhook and command
                4: channel "pager" appears twice, first on line 2
                4: channel "pager": webhook is invalid
                4: channel "pager": events is empty
                5: a channel has no "name"
                5: a channel: token_file is 7
                6: file: an item of channels is 7
                """
            );
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("[]", false)]
    [InlineData("{ \"channels\": [] }", true)]
    [InlineData("{ \"nodes\": [] }", false)]
    public void File_IsKnownByItsMembers(string text, bool isOne) =>
        NotificationFileReader.IsNotificationFile(Encoding.UTF8.GetBytes(text)).ShouldBe(isOne);

    [Theory]
    [InlineData("'basic_auth': 'ann:73317'", "basic_auth is invalid")]
    [InlineData("'basic_auth': { 'username': 'ann', 'password': 73317 }", "password is invalid")]
    [InlineData("'basic_auth': { 'password': '73317' }", "basic_auth has neither username nor username_file")]
    [InlineData("'token_file': 't', 'authorization': { 'credentials': '73317' }", "both token_file and authorization")]
    [InlineData("'authorization': { 'credentials': '73317\\nX: y' }", "credentials is invalid")]
    [InlineData("'tls_config': { 'cert_file': 'c' }", "cert_file is set without key_file")]
    [InlineData("'tls_config': { 'cafile': 'c' }", "did you mean \"ca_file\"")]
    [InlineData("'tls_config': { 'insecure_skip_verify': 'false' }", "insecure_skip_verify is invalid")]
    [InlineData("'proxy_url': 'ann:73317@proxy'", "proxy_url is invalid")]
    [InlineData("'http_headers': { 'X-Key': '73317' }", "http_headers is invalid")]
    [InlineData("'http_headers': { 'host': { 'values': ['a'] } }", "has the reserved header host")]
    [InlineData("'webhook_file': 'u'", "both webhook and webhook_file")]
    [InlineData("'resend_ms': 1000", "resend_ms applies only to Alertmanager")]
    [InlineData("'format': 'alertmanager', 'group': true", "group does not apply to Alertmanager")]
    [InlineData("'format': 'alertmanager', 'updates': true", "updates does not apply to Alertmanager")]
    [InlineData("'group': false, 'group_wait_ms': 1000", "the channel does not group")]
    [InlineData("'group': true, 'group_wait_ms': 60001", "1 to 60000 ms")]
    [InlineData("'kernel_log': null", "kernel_log is null")]
    public void WebhookMistake_IsOneError_WithoutTheSecret(string member, string expected)
    {
        var text = $"{{ 'version': 1, 'channels': [{{ 'name': 'a', 'webhook': 'https://a.test', {member} }}] }}";

        var problem = Read(text.Replace('\'', '"')).Problems.ShouldHaveSingleItem().ToString();

        problem.ShouldContain(expected);
        problem.ShouldNotContain("73317");
    }

    private static (NotificationFile File, IReadOnlyList<Fabric.TopologyProblem> Problems) Read(string text)
    {
        var (file, problems) = NotificationFileReader.Read(Encoding.UTF8.GetBytes(text), "n.json");
        return (file, problems);
    }
}
