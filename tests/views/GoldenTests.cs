using System.Collections.Immutable;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using ClusterRas.Console.View;
using ClusterRas.Master.Handlers;
using ClusterRas.Master.Notifications;
using ClusterRas.Protocol;

namespace ClusterRas.Views.Tests;

/// <summary>Pins the output that programs read. A change may add members and reword prose, and nothing else.</summary>
public sealed class GoldenTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeMilliseconds(
        SampleIncident.StartUnixMs + 60_000
    );

    private static readonly JsonSerializerOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    [Fact]
    public void Samples_CoverEveryKindAndCloseReason()
    {
        var incidents = SampleIncident.Names.Select(name => new SampleIncident(name).Incident).ToList();

        Enum.GetValues<EventKind>().Except(incidents.Select(one => one.Kind)).ShouldBe([EventKind.None]);
        Enum.GetValues<CloseReason>().Except(incidents.Select(one => one.Closed ?? 0)).ShouldBeEmpty();
        incidents.ShouldContain(one => one.IsDrill);
        incidents.ShouldContain(one => one.IsHeld);
    }

    [Fact]
    public void RasctlIncident() =>
        Verify("rasctl-incident", one => Members(IncidentJson.Of(one.Message, new(one.Api.Of(one.Status))).ToJson()));

    [Fact]
    public void NodeState() => Verify("node-state", one =>
        {
            var api = NodeMessages.Of(one.Status, one.Status.TopologyStatus.Topology.Nodes[1], "1.2.3");
            return [$"{EnumNames.Word(api.State)}: {string.Join(", ", api.Facts)}"];
        });

    [Theory]
    [InlineData("webhook", WebhookFormat.Plain)]
    [InlineData("alertmanager", WebhookFormat.Alertmanager)]
    public void Webhook(string golden, WebhookFormat format) =>
        Verify(golden, one => Members(Encoding.UTF8.GetString(WebhookBody.Of(NotificationOf(one), format, Now))));

    [Fact]
    public Task NotificationProgramVariables() =>
        VerifyVariablesAsync("notification-variables", (one, command, stop) =>
            new NotifyProgram(command, TimeSpan.FromMinutes(1), TimeProvider.System).AttemptAsync(
                NotificationOf(one),
                stop
            )
        );

    [Fact]
    public Task HandlerVariables() => VerifyVariablesAsync("handler-variables", (one, command, stop) =>
        {
            var (incident, diagnosis, deadline) = (one.Incident, Diagnosis.Of(one.Incident), TimeSpan.FromMinutes(1));
            var report = incident.Reports.FirstOrDefault()?.Report;
            var call = new HandlerCall(incident.Id, "env", incident.Victim, incident.Kind, report, deadline, new(3))
            {
                Message = incident.Message,
                Cause = diagnosis.Cause,
                Signature = diagnosis.Signature,
                Condition = incident.Condition?.Condition,
                IsDumping = diagnosis.IsDumping,
            };
            var declaration = new HandlerDeclaration("env", [incident.Kind], deadline, false, false, false);
            return new ExecutableHandler(declaration, command, one.Status.Nodes.NameOf).RunAsync(call, stop);
        });

    private static Notification NotificationOf(SampleIncident one) => NotificationOf(one.Status, one.Incident);

    internal static Notification NotificationOf(NodeStatus status, Incident incident)
    {
        var delivery = new NotifyProgram(["true"], TimeSpan.FromMinutes(1), TimeProvider.System);
        var channel = new NotificationChannel("ops", [incident.Kind], TellsEnd: true, delivery)
        {
            Policy = new() { ConsoleUrl = "https://ras.example" },
        };
        var moment = incident.IsOver ? NotificationMoment.Closed : NotificationMoment.Opened;
        return new NotificationText(status, Now).Of(incident, channel, moment);
    }

    private static void Verify(string golden, Func<SampleIncident, IEnumerable<string>> output) =>
        string.Concat(SampleIncident.Names.Select(name => Section(name, output(new(name)))))
            .ShouldMatchFile($"goldens/{golden}.txt");

    private static string Section(string name, IEnumerable<string> lines) =>
        $"[{name}]\n{string.Concat(lines.Select(line => line + "\n"))}";

    private static async Task VerifyVariablesAsync(
        string golden,
        Func<SampleIncident, ImmutableArray<string>, CancellationToken, Task> run
    )
    {
        var (stop, text, file) = (TestContext.Current.CancellationToken, new StringBuilder(), Path.GetTempFileName());
        try
        {
            foreach (var name in SampleIncident.Names)
            {
                await run(new(name), ["sh", "-c", "env -0 >\"$0\"", file], stop);
                var variables =
                    from variable in (await File.ReadAllTextAsync(file, stop)).Split('\0')
                    where variable.StartsWith("CLUSTERRAS_", StringComparison.Ordinal)
                    where Environment.GetEnvironmentVariable(variable.Split('=')[0]) is null
                    select variable.ReplaceLineEndings("\\n");
                text.Append(Section(name, variables.Order(StringComparer.Ordinal)));
            }
        }
        finally
        {
            File.Delete(file);
        }

        text.ToString().ShouldMatchFile($"goldens/{golden}.txt");
    }

    /// <summary>One line for each member and array element, so that a diff shows which one has changed.</summary>
    private static IEnumerable<string> Members(string json) => Members("", JsonElement.Parse(json));

    private static IEnumerable<string> Members(string path, JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.Object when !path.EndsWith(']') || path.StartsWith('[') => value
                .EnumerateObject()
                .SelectMany(member => Members($"{path}.{member.Name}", member.Value)),
            JsonValueKind.Array when value.EnumerateArray().Any(item => item.ValueKind == JsonValueKind.Object) => value
                .EnumerateArray()
                .SelectMany(item => Members($"{path}[]", item)),
            _ => [$"{path} {JsonSerializer.Serialize(value, Readable)}"],
        };
}
