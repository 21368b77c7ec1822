using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ClusterRas.Console.Stream;
using ClusterRas.Console.View;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Console;

/// <summary>The node list and the heat map.</summary>
internal sealed class NodesEndpoint(ConsoleSource source)
{
    /// <summary><c>GET /api/nodes?hosts=&amp;state=&amp;severity=&amp;role=&amp;label=&amp;after=&amp;count=</c>.</summary>
    public Task GetAsync(HttpContext context) =>
        ServeAsync(
            context,
            status => NodesPicture.Of(status, Parse(context.Request.Query)),
            ConsoleJson.Default.NodesView
        );

    /// <summary><c>GET /api/site?by=&amp;search=</c>.</summary>
    public Task GetSiteAsync(HttpContext context)
    {
        var (query, now) = (context.Request.Query, ClusterTime.UnixMs);
        return ServeAsync(
            context,
            status => SitePicture.Of(status, query["by"].ToString(), query["search"].ToString(), now),
            ConsoleJson.Default.SiteView
        );
    }

    private async Task ServeAsync<T>(HttpContext context, Func<NodeStatus, T> select, JsonTypeInfo<T> type)
    {
        T page;
        try
        {
            page = select(await source.Read().ConfigureAwait(false));
        }
        catch (FormatException error)
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            await context.Response.WriteAsync($"Invalid filter: {error.Message}.\n").ConfigureAwait(false);
            return;
        }

        context.Response.ContentType = "application/json; charset=utf-8";
        await JsonSerializer
            .SerializeAsync(context.Response.Body, page, type, context.RequestAborted)
            .ConfigureAwait(false);
    }

    /// <exception cref="FormatException">A parameter is invalid.</exception>
    internal static NodeQuery Parse(IQueryCollection parameters)
    {
        return new()
        {
            Hosts = Values("hosts").Length > 0 ? HostList.Parse(string.Join(',', Values("hosts"))) : null,
            States = [.. Values("state").Select(State)],
            IsAgent = Values("role") switch
            {
                [] => null,
                ["agent"] => true,
                ["server"] => false,
                _ => throw new FormatException("role must be server or agent"),
            },
            Severity = Values("severity") switch
            {
                [] => default,
                ["info"] => ConditionSeverity.Info,
                ["warning"] => ConditionSeverity.Warning,
                ["critical"] => ConditionSeverity.Critical,
                _ => throw new FormatException("severity must be info, warning or critical"),
            },
            Labels = [.. Values("label").Select(Label)],
            After = parameters["after"].ToString(),
            Count = Values("count") is [var count, ..] ? Count(count) : new NodeQuery().Count,
        };

        string[] Values(string name) => [.. parameters[name].OfType<string>().Where(static value => value.Length > 0)];
    }

    private static NodeState State(string name) =>
        Enum.GetValues<NodeState>().FirstOrDefault(state => state.Name() == name) is var found and not 0
            ? found
            : throw new FormatException(
                $"state must be one of {string.Join(", ", Enum.GetValues<NodeState>().Select(NodeStates.Name))}"
            );

    private static NodeLabel Label(string text) =>
        text.Split('=', 2) is [var key, var value] ? new(key, value) : new(text, "");

    private static int Count(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && count is > 0 and <= NodeQuery.CountMax
            ? count
            : throw new FormatException($"count must be 1 to {NodeQuery.CountMax}");
}
