using System.CommandLine;
using System.Text;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Store;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl events attach ID FILE</c>.</summary>
internal static class EventsAttachCommand
{
    private const int MaxFileChars = 16 << 20;

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var id = WholeNumber.Argument("ID");
        id.Description = "Incident ID from rasctl events list";
        var file = new Argument<string>("FILE") { Description = "A kernel or console log; its last 256 KiB are kept" };
        var command = new Command("attach", "Attach a kernel log to an incident, and look for the cause in it.")
        {
            id,
            file,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var path = parsed.GetRequiredValue(file);
                var whole = Read(path);
                var request = new AttachLogRequest
                {
                    Incident = (ulong)parsed.GetValue(id),
                    Name = Path.GetFileName(path),
                    Text = Encoding.UTF8.GetString(AttachmentBounds.Tail(whole)),
                    By = OperatorName.OfThisProcess(),
                };
                using var node = await asking.ConnectAsync(parsed, surroundings, stop);
                var advice = "check the incident and the cluster: rasctl events list, rasctl status";
                var longer = node.UnlessTimeoutGiven(TimeSpan.FromSeconds(15));
                await node.ChangeAsync(node.Attachments.AttachLogAsync, request, advice, stop, longer);
                if (request.Text.Length < whole.Length)
                {
                    surroundings.Note("only the last 256 KiB were attached.");
                }

                var incident = await node.IncidentAsync(request.Incident, stop);
                EventsShowCommand.Write(asking.IsJson(parsed), surroundings, node, incident);
                return ExitCode.Done;
            }
        );
        return command;
    }

    private static string Read(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            var buffer = new char[MaxFileChars + 1];
            var text = buffer.AsSpan(0, reader.ReadBlock(buffer));
            return text.Length > MaxFileChars
                    ? throw new IOException("it is larger than 16 MiB; cut out the crash first")
                : text.IsWhiteSpace() ? throw new IOException("it is empty")
                : text.CountAny('\0', '\ufffd') > text.Length / 4
                    ? throw new IOException(
                        "it is not text; for a vmcore, attach the output of makedumpfile --dump-dmesg"
                    )
                : text.ToString().Replace("\r\n", "\n", StringComparison.Ordinal);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw RefusedException.Usage(
                Printable.Of($"cannot attach {path}: {(Directory.Exists(path) ? "it is a directory" : error.Message)}")
            );
        }
    }
}
