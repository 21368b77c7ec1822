using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands;

/// <summary><c>rasctl events close ID</c>.</summary>
internal static class EventsCloseCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var id = WholeNumber.Argument("ID");
        id.Description = "Incident ID from rasctl events list";
        var signing = new Signing();
        var command = new Command("close", "Close an open incident.") { id };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new CloseIncidentRequest
                {
                    Id = (ulong)parsed.GetValue(id),
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                using var asked = await Reach
                    .AnyAsync(asking.Plan(parsed, surroundings), surroundings, stop)
                    .ConfigureAwait(false);

                // An older server would close the incident and drop the reason.
                if (
                    request.Why.Length > 0
                    && (asked.Status.FeatureLevel?.Level ?? 0) < Protocol.FeatureLevels.Inventory
                )
                {
                    throw RefusedException.No(
                        $"--why: {Protocol.FeatureLevels.Refusal(Protocol.FeatureLevels.Inventory)}, or leave it out."
                    );
                }

                var reply = await asked
                    .CallAsync(
                        (client, options) => client.CloseIncidentAsync(request, options),
                        TimeSpan.Zero,
                        $"check rasctl events show {request.Id} and rasctl status",
                        stop
                    )
                    .ConfigureAwait(false);
                EventsShowCommand.Write(asking.IsJson(parsed), surroundings, asked, reply.Incident ?? new Incident());
                return ExitCode.Done;
            }
        );
        return command;
    }
}
