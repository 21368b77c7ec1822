using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using ClusterRas.E2e.Fixture;
using ClusterRas.Harness.Agents;

namespace ClusterRas.E2e.Agents;

/// <summary>A rack's switch fails: its real agents run on, but none of their packets arrive.</summary>
internal static class RackScenario
{
    private const string Handler = "power-off";

    public static async Task<string> RunAsync(Site site)
    {
        var (home, url) = (Directory.CreateDirectory(site.Cluster.Home).FullName, $"http://{Ports.NextLoopback()}/");
        var channel = new { name = "pager", webhook = url };
        await File.WriteAllTextAsync(
            $"{home}/notifications.json",
            JsonSerializer.Serialize(new { version = 1, channels = new[] { channel } })
        );
        site.Cluster.Flags =
        [
            $"--notifications={home}/notifications.json",
            $"--handler={Handler}:silent:10000:silence=/usr/bin/touch {home}/powered-off",
        ];
        await site.StartAsync();

        using var webhook = new HttpListener { Prefixes = { url } };
        webhook.Start();
        var messages = new ConcurrentDictionary<string, Notification>();
        _ = ReceiveAsync(webhook, messages);

        // Silences are held beyond ten at the latest.
        var rack = await site.StartRealAgentsAsync(site.Options.IsQuick ? 12 : 50);
        await site.ExpectUpAsync(rack.Names);
        await PacketFilter.CutAsync(rack.Addresses);
        await site.ExpectAsync(rack.Names, "Silent", check: incident =>
            Check.That(incident.HeldHandlers is [Handler], $"{incident} does not hold {Handler}")
        );
        await Check.UntilAsync(() => !rack.Names.Except(Notified("opened")).Any(), "the notification of the outage");

        await PacketFilter.RestoreAsync(rack.Addresses);
        await site.ExpectAsync(rack.Names, "Silent", "HeardAgain");
        await site.ExpectUpAsync(rack.Names);
        await Check.UntilAsync(() => !rack.Names.Except(Notified("closed")).Any(), "the notification of its end");
        Check.That(!File.Exists($"{home}/powered-off"), $"the handler {Handler} has run");
        var opened = messages.Values.Where(message => message.Moment == "opened").ToList();
        Check.That(
            opened is [var only] && only.Nodes.Order().SequenceEqual(rack.Names),
            $"expected one notification for the rack, got: {string.Join("; ", opened.Select(one => one.Summary))}"
        );
        return $"one notification, \"{opened[0].Summary}\"; {Handler} was held, and all have recovered";

        IEnumerable<string> Notified(string moment) =>
            messages.Values.Where(message => message.Moment == moment).SelectMany(message => message.Nodes);
    }

    /// <summary>Delivery is at least once, so a repeated id is the same message. Ends when the listener is disposed.</summary>
    private static async Task ReceiveAsync(HttpListener webhook, ConcurrentDictionary<string, Notification> messages)
    {
        while (true)
        {
            var call = await webhook.GetContextAsync();
            var message = await JsonSerializer.DeserializeAsync<Notification>(
                call.Request.InputStream,
                JsonSerializerOptions.Web
            );
            messages[message!.Id] = message;
            call.Response.Close();
        }
    }

    private sealed record Notification(string Id, string Moment, string Summary, string[] Nodes);
}
