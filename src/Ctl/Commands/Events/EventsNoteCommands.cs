using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl events note ID TEXT</c> and <c>rasctl events take ID</c>.</summary>
internal static class EventsNoteCommands
{
    public static Command Note(AskingOptions asking, Surroundings surroundings)
    {
        var (id, signing) = (IdArgument(), new Signing());
        var text = new Argument<string>("TEXT") { Description = $"Up to {Fabric.FreeText.LengthMax} characters" };
        var command = new Command("note", "Add a note to an incident.") { id, text };
        signing.AddTo(command, withReason: false);
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new AddNoteRequest
                {
                    Id = (ulong)parsed.GetValue(id),
                    Text = parsed.GetRequiredValue(text),
                    By = signing.By(parsed),
                };
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var reply = await asked.CommandAsync(
                    (server, call) => server.Triage.AddNoteAsync(request, call),
                    Advice(request.Id),
                    stop
                );
                Write(asking.IsJson(parsed), surroundings, asked, reply, $"added a note to incident {request.Id}");
                return ExitCode.Done;
            }
        );
        return command;
    }

    public static Command Take(AskingOptions asking, Surroundings surroundings)
    {
        var (id, signing) = (IdArgument(), new Signing());
        var off = new Option<bool>("--off") { Description = "Give it up, and leave it without an owner" };
        var force = new Option<bool>("--force") { Description = "Also if another operator has taken it" };
        var from = new Option<string?>("--from")
        {
            Description = "Like --force, but refused if yet another operator owns it",
            HelpName = "NAME",
        };
        var command = new Command("take", "Become the owner of an incident.") { id, off, force, from };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new TakeIncidentRequest
                {
                    Id = (ulong)parsed.GetValue(id),
                    Off = parsed.GetValue(off),
                    Force = parsed.GetValue(force),
                    From = parsed.GetValue(from) ?? "",
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var reply = await asked.CommandAsync(
                    (server, call) => server.Triage.TakeIncidentAsync(request, call),
                    Advice(request.Id),
                    stop
                );
                var owner = reply.Incident.Owner;
                var result = $"incident {request.Id} {(owner.Length > 0 ? $"is taken by {owner}" : "has no owner")}";
                Write(asking.IsJson(parsed), surroundings, asked, reply, result);
                return ExitCode.Done;
            }
        );
        return command;
    }

    private static Argument<long> IdArgument()
    {
        var id = WholeNumber.Argument("ID");
        id.Description = "Incident ID from rasctl events list";
        return id;
    }

    private static string Advice(ulong id) => $"check rasctl events show {id}";

    private static void Write(
        bool isJson,
        Surroundings surroundings,
        ReachedNode asked,
        IncidentChangeReply reply,
        string result
    )
    {
        if (!isJson)
        {
            surroundings.Out.WriteLine(Printable.Of(reply.Changed ? result : $"nothing changed: {result}"));
            return;
        }

        surroundings.Out.WriteLine(IncidentJson.Of(reply.Incident, new(asked.Status), reply.Changed).ToJson());
    }
}
