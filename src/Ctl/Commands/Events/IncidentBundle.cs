using System.Text;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Evidence.Store;
using ClusterRas.Wire.V1;
using AttachmentStates = ClusterRas.Protocol.AttachmentStates;
using AttachmentTypes = ClusterRas.Protocol.AttachmentTypes;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary>The files of one incident in an export.</summary>
internal sealed class IncidentBundle
{
    private IncidentBundle() { }

    public OrderedDictionary<string, byte[]> Files { get; } = [];

    /// <summary>What should be among the files, and why it is not.</summary>
    public List<string> Unavailable { get; } = [];

    /// <param name="readme">Null: the export has it elsewhere.</param>
    public static async Task<IncidentBundle> CollectAsync(
        ReachedNode node,
        Incident incident,
        string? readme,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        var bundle = new IncidentBundle();
        bundle.AddText("incident.txt", Render(isJson: false));
        bundle.AddText("incident.json", Render(isJson: true));
        await bundle.AddAttachmentsAsync(node, incident, stop);
        await bundle.AddCollectorFilesAsync(node, incident, stop);
        bundle.AddText("README.txt", readme ?? "");
        bundle.AddText("unavailable.txt", string.Concat(bundle.Unavailable.Select(line => $"{line}\n")));
        bundle.AddText(
            "SHA256SUMS",
            string.Concat(bundle.Files.Select(file => $"{TextStore.DigestOf(file.Value)}  {file.Key}\n"))
        );
        return bundle;

        string Render(bool isJson)
        {
            using var text = new StringWriter();
            var plain = surroundings with { Out = text, HasColour = false };
            EventsShowCommand.Write(isJson, plain, node, incident, isDetailed: true);
            return text.ToString();
        }
    }

    private void AddText(string name, string text)
    {
        if (text.Length > 0)
        {
            Files[name] = Encoding.UTF8.GetBytes(text);
        }
    }

    private async Task AddAttachmentsAsync(ReachedNode node, Incident incident, CancellationToken stop)
    {
        var texts = incident.Attachments.Where(one =>
            one is { Sha256.Length: > 0, Type: not AttachmentTypes.CollectorFiles }
        );
        foreach (var (index, attachment) in texts.Index())
        {
            try
            {
                var text = await node.TextAsync(attachment, stop);
                var name = string.Concat(
                    $"{attachment.Type}-{attachment.Source}"
                        .Take(64)
                        .Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-')
                );
                Files[$"{index + 1:00}-{name}.txt"] = text.ToByteArray();
            }
            catch (RefusedException refusal)
            {
                Unavailable.Add($"{EvidenceText.Title(attachment)} is not included: {refusal.Message}");
            }
        }
    }

    private async Task AddCollectorFilesAsync(ReachedNode node, Incident incident, CancellationToken stop)
    {
        if (
            incident.Attachments.Any(one =>
                one is { Type: AttachmentTypes.Collector, State: AttachmentStates.Incomplete }
            )
        )
        {
            Unavailable.Add("the collector's output is not included: it is still running, or was interrupted");
            return;
        }

        var parts = new Dictionary<string, string>();
        try
        {
            foreach (var part in incident.Attachments.Where(one => one.Type == AttachmentTypes.CollectorFiles))
            {
                parts[part.Name] = (await node.TextAsync(part, stop)).ToStringUtf8();
            }
        }
        catch (RefusedException refusal)
        {
            Unavailable.Add($"the collector's files are not included: {refusal.Message}");
            return;
        }

        if (CollectorParts.Join(parts) is not { } archive)
        {
            Unavailable.Add("the collector's files are not included: the node has not sent all of them");
        }
        else if (archive.Length > 0)
        {
            Files["collector-files.tar.gz"] = archive;
        }
    }
}
