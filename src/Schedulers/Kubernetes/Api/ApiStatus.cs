using System.Net;
using System.Text.Json;
using ClusterRas.Processes;

namespace ClusterRas.Schedulers;

/// <summary>The Status object with which an API server refuses a request, or ends a watch.</summary>
internal static class ApiStatus
{
    private const int MessageLengthMax = 400;

    /// <param name="status">Absent if something else has answered, such as a load balancer.</param>
    public static SchedulerException Refusal(HttpStatusCode code, JsonElement status)
    {
        var reason = status.Text("reason") is [_, ..] given ? given : code.ToString();
        var text = $"{reason}: {status.Text("message") ?? $"the API server answered with status {(int)code}"}";
        return new(InertText.OneLine(string.Concat(text.Take(MessageLengthMax))))
        {
            Status = code,
            IsConflict = reason == "Conflict",
        };
    }
}
