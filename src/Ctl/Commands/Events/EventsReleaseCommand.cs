using System.CommandLine;
using System.Globalization;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl events release</c>.</summary>
internal static class EventsReleaseCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var ids = new Argument<string[]>("ID") { Description = "Incident IDs from rasctl events list" };
        var all = new Option<bool>("--all") { Description = "Every held incident" };
        var signing = new Signing();
        var command = new Command("release", "Start the actions that were held because many nodes became unresponsive.")
        {
            ids,
            all,
        };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new ReleaseActionsRequest
                {
                    Incidents = { (parsed.GetValue(ids) ?? []).Select(ParseId) },
                    All = parsed.GetValue(all),
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                if (request.All == request.Incidents.Count > 0)
                {
                    throw RefusedException.Usage("give either incident IDs or --all.");
                }

                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var advice = "check rasctl events list and rasctl status";
                var reply = await asked.CommandAsync(
                    (server, call) => server.Cluster.ReleaseActionsAsync(request, call),
                    advice,
                    stop
                );
                Write(asking.IsJson(parsed), surroundings, reply);
                return ExitCode.Done;
            }
        );
        return command;
    }

    private static ulong ParseId(string text) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && id > 0
            ? id
            : throw RefusedException.Usage(
                $"ID is {Fabric.Spelling.Shown(text)}; expected a number from rasctl events list."
            );

    private static void Write(bool isJson, Surroundings surroundings, ReleaseActionsReply reply)
    {
        if (!isJson)
        {
            Page.On(surroundings)
                .Line(
                    reply.Incidents.Count == 0
                        ? "no incident is held"
                        : $"released the actions of incident {string.Join(", ", reply.Incidents)}"
                );
            return;
        }

        surroundings.Out.WriteLine(new ReleasedIncidentsJson(reply.Incidents).ToJson());
    }
}
