using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Local;
using ClusterRas.Node.Attachments;
using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Triage;

/// <summary>Applies this server's site rules when an incident is read, so that a rule also covers crashes from before it was written.</summary>
internal sealed class SiteRuleNotes(LiveOptions live, KernelLogClassifier classifier, AttachmentTexts texts)
{
    private const int CachedMax = 10_000;

    private static readonly TimeSpan SearchWithin = TimeSpan.FromSeconds(2);

    private Searched searched = new([]);

    private ImmutableArray<SiteRule> Rules => live.Current.KernelLogs.Rules;

    /// <summary>Applies the rules that name a signature. It reads nothing, so it suits a list.</summary>
    public Incident BySignature(Incident incident) =>
        SignatureNote(incident) is { } note ? WithNote(incident, note) : incident;

    /// <summary>Also searches the stored logs of those that have no note for the rules' patterns.</summary>
    /// <returns>With false if time ran out. The next call then goes on from there.</returns>
    public async Task<(List<Incident> Incidents, bool IsComplete)> SearchAsync(
        IEnumerable<Incident> incidents,
        CancellationToken stop
    )
    {
        List<Incident> all = [.. incidents.Select(BySignature)];
        SiteRule[] patterns = [.. Rules.Where(static rule => rule is { MarksKnownIssue: true, Pattern: not null })];
        if (patterns.Length == 0)
        {
            return (all, true);
        }

        var cache = searched;
        if (!cache.Patterns.SequenceEqual(patterns) || cache.NoteByDigest.Count > CachedMax)
        {
            cache = searched = new(patterns);
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(SearchWithin);
        try
        {
            for (var at = 0; at < all.Count; at++)
            {
                all[at] = await SearchAsync(all[at], cache, deadline.Token);
            }

            return (all, true);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return (all, false);
        }
    }

    /// <summary>For one incident's page.</summary>
    public async Task<Views.IncidentContext> SearchAsync(Views.IncidentContext context, CancellationToken stop) =>
        context with
        {
            Incident = (await SearchAsync([context.Incident], stop)).Incidents[0],
        };

    /// <summary>For a list whose search is not complete.</summary>
    public static string Incomplete(NodeStatus status) =>
        $"{status.OwnName()} has not yet searched every crash for the patterns of its site rules. Ask again.";

    /// <summary>The diagnosis takes the first note that it finds, so all are replaced.</summary>
    private static Incident WithNote(Incident incident, string note) =>
        incident with
        {
            Attachments =
            [
                .. incident.Attachments.Select(record =>
                    record.Attachment.Note.Length > 0
                    || record.Attachment.Signature.Length > 0
                    || IsLog(record.Attachment)
                        ? record with
                        {
                            Attachment = record.Attachment with { Note = note },
                        }
                        : record
                ),
            ],
        };

    private static bool IsLog(Attachment attachment) =>
        attachment
            is {
                Sha256.Length: > 0,
                Type: AttachmentTypes.KernelLog or AttachmentTypes.Console or AttachmentTypes.StackTrace
            };

    private string? SignatureNote(Incident incident) =>
        incident.Attachments.Count > 0 && Diagnosis.Of(incident).Signature is { Length: > 0 } signature
            ? Rules.FirstOrDefault(rule => rule.Signature == signature)?.Note
            : null;

    private async Task<Incident> SearchAsync(Incident incident, Searched cache, CancellationToken stop)
    {
        if (Diagnosis.Of(incident).Note.Length > 0)
        {
            return incident;
        }

        foreach (var log in incident.Attachments.Select(static record => record.Attachment).Where(IsLog))
        {
            if (
                !cache.NoteByDigest.TryGetValue(log.Sha256, out var note)
                && await texts.ReadAsync(log.Sha256, stop) is { } text
            )
            {
                note = cache.NoteByDigest[log.Sha256] = classifier.Analyze(Encoding.UTF8.GetString(text)).Note;
            }

            if (note is { Length: > 0 })
            {
                return WithNote(incident, note);
            }
        }

        return incident;
    }

    /// <summary>What these patterns have found in each text; empty: nothing.</summary>
    private sealed record Searched(SiteRule[] Patterns)
    {
        public ConcurrentDictionary<string, string> NoteByDigest { get; } = [];
    }
}
