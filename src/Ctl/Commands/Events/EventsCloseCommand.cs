using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Events;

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
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var advice = $"check rasctl events show {request.Id} and rasctl status";
                var reply = await asked.CommandAsync(
                    (server, call) => server.Cluster.CloseIncidentAsync(request, call),
                    advice,
                    stop
                );
                var incident = reply.Incident ?? new Incident();
                EventsShowCommand.Write(asking.IsJson(parsed), surroundings, asked, incident);
                if (WhyUnchanged(incident, reply.Unchanged) is { } why)
                {
                    await surroundings.Out.FlushAsync(stop);
                    surroundings.Note($"nothing changed: incident {incident.Id} {Text.Printable.Of(why)}");
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    /// <summary>Null: this command has closed it.</summary>
    private static string? WhyUnchanged(Incident incident, bool isUnchanged) =>
        incident switch
        {
            { HasConditionActive: true, ConditionActive: false } => "records a condition that has already ended.",
            { Condition.Type: Protocol.Condition.Quarantine } =>
                $"records a quarantine. To end it: rasctl nodes release {incident.VictimNodeName} --order {incident.Id}",
            { Condition: { } condition } =>
                $"records a condition. To end it: rasctl nodes clear {incident.VictimNodeName} --type {condition.Type}",
            { State: IncidentState.Closed, CloseReason: not CloseReason.Operator } => "was already closed.",
            _ when isUnchanged => $"was already closed by {incident.ClosedBy}.",
            _ => null,
        };
}
