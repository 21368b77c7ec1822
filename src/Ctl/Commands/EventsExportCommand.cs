using System.CommandLine;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Maps;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Store;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands;

/// <summary><c>rasctl events export ID</c>.</summary>
internal static class EventsExportCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var id = WholeNumber.Argument("ID");
        id.Description = "Incident ID from rasctl events list";
        var output = new Option<string?>("--output", "-o")
        {
            Description = "File to write, or - for standard output. Default: incident-ID.tar.gz",
            HelpName = "FILE",
        };
        var force = new Option<bool>("--force") { Description = "Overwrite an existing file" };
        var command = new Command("export", "Write an incident and its logs to an archive for a vendor.")
        {
            id,
            output,
            force,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var pipe = parsed.GetValue(output) == "-" ? Pipe(asking.IsJson(parsed), surroundings) : null;
                using var node = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var incident = await node.IncidentAsync((ulong)parsed.GetValue(id), stop).ConfigureAwait(false);
                var (files, unavailable) = await CollectAsync(node, incident, surroundings, stop).ConfigureAwait(false);
                var path = parsed.GetValue(output) ?? $"incident-{incident.Id}.tar.gz";
                var archive = Pack($"incident-{incident.Id}", files);
                var answer = asking.IsJson(parsed)
                    ? JsonLine.Of(json =>
                    {
                        json.WriteString("path", path);
                        json.WordList("files", files.Keys);
                        json.WordList("unavailable", unavailable);
                    })
                    : $"wrote {(pipe is null ? Printable.Of(path) : "the archive")} ({files.Count} files). Logs can hold host names and addresses: review them before sharing.";
                if (pipe is null)
                {
                    OutputFile.Write(path, archive, parsed.GetValue(force));
                    await surroundings.Out.WriteLineAsync(answer).ConfigureAwait(false);
                }
                else
                {
                    await pipe.WriteAsync(archive, stop).ConfigureAwait(false);
                    surroundings.Note(answer);
                }

                foreach (var dump in incident.Attachments.Where(one => one.Type == Protocol.AttachmentTypes.Dump))
                {
                    surroundings.Note($"the dump is not included: {Printable.Of(dump.Location)}");
                }

                unavailable.ForEach(surroundings.Note);
                return unavailable.Count == 0 ? ExitCode.Done : ExitCode.Refused;
            }
        );
        return command;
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

    private static async Task<(OrderedDictionary<string, byte[]> Files, List<string> Unavailable)> CollectAsync(
        ReachedNode node,
        Incident incident,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        var files = new OrderedDictionary<string, byte[]>
        {
            ["incident.txt"] = Render(isJson: false),
            ["incident.json"] = Render(isJson: true),
        };
        var unavailable = new List<string>();
        foreach (var (index, attachment) in incident.Attachments.Where(one => one.Sha256.Length > 0).Index())
        {
            try
            {
                var text = await node.TextAsync(attachment, stop).ConfigureAwait(false);
                var name = string.Concat(
                    $"{attachment.Type}-{attachment.Source}"
                        .Take(64)
                        .Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-')
                );
                files[$"{index + 1:00}-{name}.txt"] = text.ToByteArray();
            }
            catch (RefusedException refusal)
            {
                unavailable.Add($"{EvidenceText.Title(attachment)} is not included: {refusal.Message}");
            }
        }

        if (unavailable.Count > 0)
        {
            files["unavailable.txt"] = Encoding.UTF8.GetBytes(string.Join('\n', unavailable) + "\n");
        }

        files["SHA256SUMS"] = Encoding.UTF8.GetBytes(
            string.Concat(files.Select(file => $"{TextStore.DigestOf(file.Value)}  {file.Key}\n"))
        );
        return (files, unavailable);

        byte[] Render(bool isJson)
        {
            using var text = new StringWriter();
            EventsShowCommand.Write(
                isJson,
                surroundings with
                {
                    Out = text,
                    HasColour = false,
                },
                node,
                incident,
                isDetailed: true
            );
            return Encoding.UTF8.GetBytes(text.ToString());
        }
    }

    private static byte[] Pack(string directory, OrderedDictionary<string, byte[]> files)
    {
        using var archive = new MemoryStream();
        using (var tar = new TarWriter(new GZipStream(archive, CompressionLevel.Optimal)))
        {
            foreach (var (name, content) in files)
            {
                tar.WriteEntry(
                    new UstarTarEntry(TarEntryType.RegularFile, $"{directory}/{name}")
                    {
                        DataStream = new MemoryStream(content),
                    }
                );
            }
        }

        return archive.ToArray();
    }
}
