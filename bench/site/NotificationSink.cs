using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;

namespace ClusterRas.SiteBench;

/// <summary>A webhook that remembers which incidents it was notified of.</summary>
internal sealed class NotificationSink : IDisposable
{
    private const string Url = "http://127.0.0.1:7480/";

    private readonly HttpListener listener = new() { Prefixes = { Url } };
    private readonly ConcurrentDictionary<(string Moment, long Incident), bool> notified = [];
    private readonly Task serving;

    public NotificationSink()
    {
        listener.Start();
        serving = ServeAsync();
    }

    /// <summary>The servers' notification file.</summary>
    public static string Configuration(bool groups) =>
        $$"""{ "version": 1, "channels": [{ "name": "bench", "webhook": "{{Url}}", "group": {{(groups ? "true" : "false")}} }] }""";

    public bool HasAll(string moment, IEnumerable<long> incidents) =>
        incidents.All(incident => notified.ContainsKey((moment, incident)));

    public void Dispose()
    {
        listener.Close();
        serving.ContinueWith(_ => { }, TaskScheduler.Default).Wait();
    }

    private async Task ServeAsync()
    {
        while (listener.IsListening)
        {
            var context = await listener.GetContextAsync();
            using var body = await JsonDocument.ParseAsync(context.Request.InputStream);
            var moment = body.RootElement.GetProperty("moment").GetString()!;
            foreach (var incident in body.RootElement.GetProperty("incidents").EnumerateArray())
            {
                notified[(moment, incident.GetInt64())] = true;
            }

            context.Response.Close();
        }
    }
}
