using ClusterRas.Node.Schedulers;
using ClusterRas.Node.Services;
using ClusterRas.Node.Sources;
using ClusterRas.Views.Json;
using static ClusterRas.Node.HttpApi.ApiRoute;

namespace ClusterRas.Node.HttpApi;

/// <summary>The routes that read the present state of the cluster or of this server. Each calls the RPC that rasctl calls.</summary>
internal sealed class ApiQueries(
    NodeOptions options,
    ClusterService cluster,
    SchedulerService scheduler,
    SentryDriversService sentry
) : IApiRoutes
{
    public ApiRoute[] Routes =>
        [
            Get("/health", "Cluster/GetStatus", GetHealthAsync),
            Get("/status", "Cluster/GetStatus", given => new StatusQuery(given), GetStatusAsync),
            Get("/mutes", "Cluster/ListMutes", ListMutesAsync),
            Get("/commands/{key}", "Cluster/GetCommand", given => new CommandQuery(given), GetCommandAsync),
            Get("/topology", "Cluster/GetTopology", GetTopologyAsync),
            Get("/scheduler", "Scheduler/GetScheduler", GetSchedulerAsync),
            Get("/sentry", "SentryDrivers/GetSettings", GetSentrySettingsAsync),
            Get("/sentry/monitor", "SentryDrivers/GetMonitorStatus", GetSentryMonitorAsync),
        ];

    /// <summary>Check the health of the cluster. The status is 200 whatever the result.</summary>
    private async Task<HealthJson> GetHealthAsync(ApiRequest request)
    {
        var status = await cluster.GetStatus(new(), request.Call);
        return HealthJson.Of(status, HealthReport.Of(status));
    }

    /// <summary>Show the master, the servers and the handlers.</summary>
    private async Task<StatusJson> GetStatusAsync(StatusQuery query, ApiRequest request)
    {
        var status = await cluster.GetStatus(new(), request.Call);
        return StatusJson.Of(status, new(status), query.Links);
    }

    /// <summary>List the active mutes and maintenance windows.</summary>
    private async Task<MuteListJson> ListMutesAsync(ApiRequest request) =>
        MuteListJson.Of(options.Node.Name, await cluster.ListMutes(new(), request.Call));

    /// <summary>Show what became of an action. If it has no result by its deadline, this records that it was never done.</summary>
    private async Task<CommandJson> GetCommandAsync(CommandQuery query, ApiRequest request)
    {
        // Routing decodes every character but the slash.
        var key = request.InPath("key").Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);
        var asked = new Wire.V1.GetCommandRequest { Id = key };
        if (query.Deadline.Length > 0)
        {
            var deadline = Commands.CommandCall.ParseDeadline("deadline", query.Deadline);
            asked.DeadlineUnixMs = (ulong)deadline.ToUnixTimeMilliseconds();
        }

        return CommandJson.Of(await cluster.GetCommand(asked, request.Call));
    }

    /// <summary>Show the active topology.</summary>
    private async Task<ActiveTopologyJson> GetTopologyAsync(ApiRequest request) =>
        ActiveTopologyJson.Of(await cluster.GetTopology(new(), request.Call));

    /// <summary>Show what the controller for Slurm or Kubernetes has done, what it plans and what it cannot do.</summary>
    private async Task<SchedulerJson> GetSchedulerAsync(ApiRequest request) =>
        SchedulerJson.Of(await scheduler.GetScheduler(new(), request.Call));

    /// <summary>Show the state and settings of the answering server's sysSentry drivers. The status is 409 if rasd does not arm them.</summary>
    private async Task<SentrySettingsJson> GetSentrySettingsAsync(ApiRequest request)
    {
        var reply = await sentry.GetSettings(new(), request.Call);
        return SentrySettingsJson.Of(options.Node.Name, reply, SentrySettingsJson.Chosen(reply, module: null));
    }

    /// <summary>Check that the answering server reads the events of its sysSentry drivers.</summary>
    private async Task<SentryMonitorJson> GetSentryMonitorAsync(ApiRequest request) =>
        SentryMonitorJson.Of(options.Node.Name, await sentry.GetMonitorStatus(new(), request.Call));

    private sealed class CommandQuery(ApiValues given)
    {
        public string Deadline { get; } =
            given.Text("Its Command-Deadline, exactly. Without it, an action that never arrived stays pending.");
    }

    private sealed class StatusQuery(ApiValues given)
    {
        public bool Links { get; } = given.Flag("Include the answering server's peer links.");
    }
}
