using System.Text.Json.Nodes;
using ClusterRas.Node.HttpApi;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views.Tests;

/// <summary>schemas/openapi.json against the routes, and against replies that a small real cluster does not give.</summary>
public sealed class OpenApiTests
{
    [Fact]
    public void Operations_AreTheRoutes_WithTheirParameters()
    {
        var queries = new ApiQueries(null!, null!, null!);
        var routes = queries.Routes.Concat(new ApiActions(null!, null!, queries).Routes);

        OpenApiFile
            .Operations.Select(one => Line(one.Key, Parameters(one.Value)))
            .ShouldBe(
                routes.Select(route => Line($"{route.Method} {route.Path}", route.ParameterNames)),
                ignoreOrder: true
            );

        static string Line(string operation, IEnumerable<string> names) => $"{operation}: {string.Join(' ', names)}";
    }

    [Fact]
    public void Enumerations_AreWhatTheRoutesAccept()
    {
        Check<V1.NodeState>("NodeState");
        Check<V1.NodeRole>("NodeRole");
        Check<V1.PanicReportingState>("PanicReportingState");
        Check<V1.ConditionSeverity>("Severity");
        Check<V1.EventKind>("EventKind");
        Check<V1.IncidentState>("IncidentState");

        static void Check<T>(string schema)
            where T : struct, Enum =>
            OpenApiFile.Document["components"]!["schemas"]![schema]!["enum"]!
                .AsArray()
                .Select(word => (string)word!)
                .ShouldBe(ApiRequest.Words<T>().Keys, ignoreOrder: true);
    }

    [Fact]
    public void EverySampleIncident_Fits()
    {
        foreach (var one in SampleIncident.Names.Select(name => new SampleIncident(name)))
        {
            JsonLine
                .Of(json => IncidentJson.Write(json, one.Message, new(one.Api.Of(one.Status))))
                .ShouldFit(OpenApiFile.Named("Incident"));
        }
    }

    [Fact]
    public void SiteWithAgentsAndConditions_Fits()
    {
        var site = new SickSite(3).Site.Status();
        var status = new StatusView(site.Nodes.NameOf, "1.0").Of(site);
        status.Agents.States.ShouldNotBeEmpty();
        status.Etcd = new() { Problem = "no leader" };
        status.Handlers.Add(new V1.HandlerView { Declaration = new() { Name = "fence" } });

        JsonLine
            .Of(json => StatusJson.Write(json, status, new(status), true, true))
            .ShouldFit(OpenApiFile.Named("Status"));
        HealthJson.Of(status, HealthReport.Of(status)).ShouldFit(OpenApiFile.Named("Health"));
        NodesJson.Of("n1", NodeMessages.List(site, new(), null, "1.0")).ShouldFit(OpenApiFile.Named("NodeList"));
    }

    [Theory]
    [InlineData("""{"ended": 1, "more": 2}""")]
    [InlineData("""{"ended": "1"}""")]
    [InlineData("{}")]
    public void UndescribedMissingOrMistypedField_DoesNotFit(string json) =>
        Should.Throw<ShouldAssertException>(() => json.ShouldFit(OpenApiFile.Named("EndedMute")));

    private static IEnumerable<string> Parameters(JsonNode operation) =>
        operation["requestBody"] is { } body
            ? OpenApiFile.SchemaOf(body)["properties"]!.AsObject().Select(member => member.Key)
            : (operation["parameters"]?.AsArray() ?? [])
                .Where(parameter => (string?)parameter!["in"] == "query")
                .Select(parameter => (string)parameter!["name"]!);
}
