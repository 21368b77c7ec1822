using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl events cat ID TYPE</c>.</summary>
internal static class EventsCatCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var id = WholeNumber.Argument("ID");
        id.Description = "Incident ID from rasctl events list";
        var type = new Argument<string>("TYPE")
        {
            Description = "Attachment type, such as stack-trace, kernel-log, console or sysrq",
        };
        var source = new Option<string?>("--source")
        {
            Description = "Only from this source, such as kdump",
            HelpName = "SOURCE",
        };
        var name = new Option<string?>("--name") { Description = "Only with this name", HelpName = "NAME" };
        var command = new Command("cat", "Print the text of an incident's attachments.") { id, type, source, name };
        command.SetAction(
            async (parsed, stop) =>
            {
                if (parsed.GetValue(type) == Protocol.AttachmentTypes.CollectorFiles)
                {
                    throw RefusedException.Usage(
                        $"a collector's files are an archive, not text; get them with: rasctl events export {parsed.GetValue(id)}"
                    );
                }

                using var node = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var incident = await node.IncidentAsync((ulong)parsed.GetValue(id), stop);
                var all = incident.Attachments.Where(one => one.Sha256.Length > 0).ToList();
                var chosen = all.FindAll(one =>
                    one.Type == parsed.GetValue(type)
                    && one.Source == (parsed.GetValue(source) ?? one.Source)
                    && one.Name == (parsed.GetValue(name) ?? one.Name)
                );
                if (chosen.Count == 0)
                {
                    throw RefusedException.No(
                        all.Count == 0
                            ? $"incident {incident.Id} has no attachment with text."
                            : $"incident {incident.Id} has no such text.\n  it has: {string.Join(", ", all.Select(EvidenceText.Title))}"
                    );
                }

                foreach (var attachment in chosen)
                {
                    var text = await node.TextAsync(attachment, stop);
                    Write(surroundings.Out, asking.IsJson(parsed), chosen.Count > 1, attachment, text.ToStringUtf8());
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    private static void Write(
        TextWriter output,
        bool isJson,
        bool withTitle,
        Wire.V1.Attachment attachment,
        string text
    )
    {
        if (isJson)
        {
            output.WriteLine(
                new AttachmentTextJson(attachment.Type, attachment.Source, attachment.Name.OrNull(), text).ToJson()
            );
            return;
        }

        if (withTitle)
        {
            output.WriteLine($"==> {EvidenceText.Title(attachment)} <==");
        }

        EvidenceText.Lines(text).ForEach(output.WriteLine);
    }
}
