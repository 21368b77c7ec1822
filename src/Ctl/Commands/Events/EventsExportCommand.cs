using System.CommandLine;
using System.Text;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl events export</c>.</summary>
internal static class EventsExportCommand
{
    private const int CountDefault = 20;

    private const string Notification =
        "It can hold user and job names, host names and addresses: review it before you share it.";

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var id = WholeNumber.Argument("ID");
        (id.Description, id.Arity) = ("Incident ID from rasctl events list", ArgumentArity.ZeroOrOne);
        var signature = new Option<string?>("--signature")
        {
            Description = "Instead of ID: the incidents with this crash signature, or its first digits",
            HelpName = "HEX",
        };
        var count = WholeNumber.Option("--count", "N", 1, CrashSelection.CountMax);
        count.Description =
            $"With --signature: the most incidents, of as many nodes as possible. Default: {CountDefault}";
        var output = new Option<string?>("--output", "-o")
        {
            Description = "File to write, or - for standard output. Default: incident-ID.tar.gz or crash-HEX.tar.gz",
            HelpName = "FILE",
        };
        var force = new Option<bool>("--force") { Description = "Overwrite an existing file" };
        var command = new Command("export", "Write an incident, or one crash across nodes, to an archive for a vendor.")
        {
            id,
            signature,
            count,
            output,
            force,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var (number, start) = ((ulong)parsed.GetValue(id), parsed.GetValue(signature));
                CheckChoice(number, start, parsed.GetValue(count));
                var pipe = parsed.GetValue(output) == "-" ? Pipe(asking.IsJson(parsed), surroundings) : null;
                using var node = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var crash = start is null
                    ? null
                    : await CrashSelection.FindAsync(
                        node,
                        start,
                        parsed.GetValue(count) ?? CountDefault,
                        surroundings,
                        stop
                    );
                using var archive = new ExportArchive(
                    crash is null ? $"incident-{number}" : $"crash-{crash.Signature}"
                );
                var (notes, unavailable) = await FillAsync(archive, node, number, crash, surroundings, stop);

                var path = parsed.GetValue(output) ?? $"{archive.Directory}.tar.gz";
                var answer = asking.IsJson(parsed)
                    ? new ExportJson(path, archive.Names, unavailable, Notification).ToJson()
                    : $"wrote {(pipe is null ? Printable.Of(path) : "the archive")} ({crash?.Summary ?? $"{archive.Names.Count} files"}). {Notification}";
                if (pipe is null)
                {
                    OutputFile.Write(path, archive.Finish(), parsed.GetValue(force), isPrivate: true);
                    await OutputStream.ResultWriter(path, surroundings).WriteLineAsync(answer, CancellationToken.None);
                }
                else
                {
                    await pipe.WriteAsync(archive.Finish(), stop);
                    surroundings.Note(answer);
                }

                notes.ForEach(surroundings.Note);
                unavailable.ForEach(surroundings.Note);
                return unavailable.Count == 0 ? ExitCode.Done : ExitCode.Refused;
            }
        );
        return command;
    }

    private static void CheckChoice(ulong id, string? signature, int? count)
    {
        var problem = (id, signature, count) switch
        {
            (0, null, _) or (> 0, not null, _) => "give either an incident's ID or --signature HEX",
            (_, null, not null) => "--count needs --signature",
            _ => SignatureFilter.Refusal(signature ?? ""),
        };
        if (problem is not null)
        {
            throw RefusedException.Usage($"{problem}.");
        }
    }

    private static Stream Pipe(bool isJson, Surroundings surroundings) =>
        isJson
            ? throw RefusedException.Usage(
                "--json and --output - would both write to standard output; use one of them."
            )
            : surroundings.BinaryOut
                ?? throw RefusedException.Usage(
                    "--output - would write an archive to the terminal; redirect it, or name a file."
                );

    /// <param name="crash">Null: only the incident <paramref name="id"/>. Otherwise each has a directory.</param>
    private static async Task<(List<string> Notes, List<string> Unavailable)> FillAsync(
        ExportArchive archive,
        ReachedNode node,
        ulong id,
        CrashSelection? crash,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        var (notes, unavailable) = (new List<string>(), new List<string>());
        var readme =
            $"This is a ClusterRas export of {crash?.Summary ?? $"incident {id}"}, without crash dumps.\n{Notification}\n";
        if (crash is not null)
        {
            var rows = crash.Chosen.Select(one =>
                Printable.Of($"incident-{one.Id}  {one.VictimNodeName}  {one.Cause}")
            );
            archive.Add("README.txt", Encoding.UTF8.GetBytes($"{readme}\n{string.Join('\n', rows)}\n"));
            notes.AddRange(crash.IsComplete ? [] : ["not all incidents are included; use --count N for more."]);
        }

        foreach (var number in crash?.Chosen.Select(one => one.Id) ?? [id])
        {
            var (directory, label) = crash is null ? ("", "") : ($"incident-{number}/", $"incident {number}: ");
            var incident = await node.IncidentAsync(number, stop);
            var bundle = await IncidentBundle.CollectAsync(
                node,
                incident,
                crash is null ? readme : null,
                surroundings,
                stop
            );
            foreach (var (name, content) in bundle.Files)
            {
                archive.Add(directory + name, content);
            }

            unavailable.AddRange(bundle.Unavailable.Select(line => label + line));
            notes.AddRange(
                incident
                    .Attachments.Where(one => one.Type == Protocol.AttachmentTypes.Dump)
                    .Select(dump => $"{label}the dump is not included: {Printable.Of(dump.Location)}")
            );
        }

        return (notes, unavailable);
    }
}
