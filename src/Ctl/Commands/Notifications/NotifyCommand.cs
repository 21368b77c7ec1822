using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Notifications;

/// <summary><c>rasctl notify test CHANNEL</c>.</summary>
internal static class NotifyCommand
{
    private const int ResponseLinesMax = 20;
    private static readonly TimeSpan DeliveryMax = TimeSpan.FromSeconds(60);

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var channel = new Argument<string>("CHANNEL") { Description = "A channel in the node's notifications file" };
        var test = new Command("test", "Send a test notification from one node, without opening an incident.")
        {
            channel,
        };
        test.SetAction(
            async (parsed, stop) =>
            {
                var request = new TestChannelRequest { Channel = parsed.GetRequiredValue(channel) };
                using var node = await asking.ConnectAsync(parsed, surroundings, stop);
                var advice = "after a change to the notifications file, run systemctl reload rasd";
                var reply = await node.ReadAsync(node.Notifications.TestAsync, request, advice, stop, DeliveryMax);
                var result = Printable.Of($"a test notification to {request.Channel}: {reply.Detail}");
                if (asking.IsJson(parsed))
                {
                    surroundings.Out.WriteLine(ChannelTestJson.Of(node.Name, request.Channel, reply).ToJson());
                }
                else if (reply.Delivered)
                {
                    Page.On(surroundings).Line($"{node.Name} sent {result}");
                }

                return reply.Delivered
                    ? ExitCode.Done
                    : throw RefusedException.No(
                        $"{node.Name} could not send {result}{Quote(reply.Response)}\n  {Advice(reply.Detail)}"
                    );
            }
        );
        return new Command("notify", "Test notification channels.") { test };
    }

    private static string Quote(string response) =>
        string.Concat(
            response
                .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .Take(ResponseLinesMax)
                .Select(line => $"\n  > {Printable.Of(line)}")
        );

    private static string Advice(string detail) =>
        detail.Split(' ', ',') switch
        {
            ["HTTP", ['3', ..], ..] => "redirects are not followed; set webhook to the final URL",
            ["HTTP", "400" or "422", ..] => "check the channel's format, and whether the URL needs https",
            ["HTTP", "401" or "403", ..] => "check the channel's credentials",
            ["HTTP", "404" or "405" or "410", ..] => "check the URL's path; Alertmanager's is /api/v2/alerts",
            ["HTTP", "407", ..] => "check the user and password in the proxy's URL",
            ["TLS", ..] => "check the channel's tls_config",
            _ => "check the receiver, and the channel in that node's notifications file",
        };
}
