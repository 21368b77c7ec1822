using System.Runtime.CompilerServices;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views.Tests;

/// <summary>schemas/openapi.json against the routes, and against replies that a small real cluster does not give.</summary>
public sealed class OpenApiTests
{
    [Fact]
    public void CommittedFile_IsTheGeneratedOne() =>
        OpenApiDocument.Generate().ShouldMatchFile("../../schemas/openapi.json");

    [Fact]
    public void OperationIds_AreUnique() =>
        OpenApiDocument.Routes.Select(route => route.Handler.Method.Name).ShouldBeUnique();

    [Fact]
    public void EveryReply_IsListedInItsContext() =>
        new[] { typeof(IReply), typeof(Ctl.Json.ICtlReply) }
            .SelectMany(marker => marker.Assembly.GetTypes())
            .Where(type => type.IsClass && type.IsAssignableTo(typeof(IReply)))
            .Where(type => ((IReply)RuntimeHelpers.GetUninitializedObject(type)).Context.GetTypeInfo(type) is null)
            .ShouldBeEmpty("add [JsonSerializable] to ReplyContext or CtlReplyContext");

    [Fact]
    public void EverySampleIncident_Fits()
    {
        foreach (var one in SampleIncident.Names.Select(name => new SampleIncident(name)))
        {
            IncidentJson.Of(one.Message, new(one.Api.Of(one.Status))).ToJson().ShouldFit(OpenApiFile.Named("Incident"));
        }
    }

    [Fact]
    public void SiteWithAgentsAndConditions_Fits()
    {
        var site = new SickSite(3).Site.Status();
        var status = new StatusView(site.Nodes.NameOf, "1.0").Of(site);
        status.Agents.States.ShouldNotBeEmpty();
        status.PendingReports.Add(new V1.PendingReport { Kind = V1.EventKind.Panic });
        status.Etcd = new() { Problem = "no leader" };
        status.Handlers.Add(new V1.HandlerView { Declaration = new() { Name = "fence" } });

        StatusJson.Of(status, new(status), withLinks: true).ToJson().ShouldFit(OpenApiFile.Named("Status"));
        HealthJson.Of(status, HealthReport.Of(status)).ToJson().ShouldFit(OpenApiFile.Named("Health"));
        NodeListJson
            .Of("n1", NodeMessages.List(site, new(), null, "1.0"))
            .ToJson()
            .ShouldFit(OpenApiFile.Named("NodeList"));
        HeatMapJson.Of(HeatMap.Of(site, new(), "1.0")).ToJson().ShouldFit(OpenApiFile.Named("HeatMap"));
    }

    [Fact]
    public void Fleet_Fits()
    {
        new Etcd.Fleet.FleetStatus(
            [new("east", "ok", "n1", "1.0", 3, 3, 0, 1, [])],
            [new("ab", 2, 1, ["east"], 1, "oops", "")],
            0
        )
            .ToJson()
            .ShouldFit(OpenApiFile.Named("Fleet"));
        new Etcd.Fleet.FleetEvents(
            [new("east", false, new(7, "n2", "panic", true, false, 1, "oops", "ab"))],
            false,
            0,
            []
        )
            .ToJson()
            .ShouldFit(OpenApiFile.Named("FleetIncidents"));
    }

    [Theory]
    [InlineData("""{"ended": 1, "more": 2}""")]
    [InlineData("""{"ended": "1"}""")]
    [InlineData("{}")]
    public void UndescribedMissingOrMistypedField_DoesNotFit(string json) =>
        Should.Throw<ShouldAssertException>(() => json.ShouldFit(OpenApiFile.Named("EndedMute")));
}
