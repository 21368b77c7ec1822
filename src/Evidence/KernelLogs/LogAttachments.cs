using ClusterRas.Protocol;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>Attaches a log together with the stack trace in it.</summary>
public static class LogAttachments
{
    /// <summary>Attaches the text as <paramref name="log"/>, and its crash, if any, as a stack trace of the same source and name.</summary>
    /// <returns>Why one of them was refused; null: committed.</returns>
    public static Task<string?> AttachLogAsync(
        this IEvidenceSink sink,
        IncidentId incident,
        Attachment log,
        string text,
        KernelLogClassifier classifier,
        CancellationToken stop
    ) => sink.AttachLogAsync(incident, log, text, classifier.Analyze(text), stop);

    /// <summary>The same for a log that has been analyzed.</summary>
    public static Task<string?> AttachLogAsync(
        this IEvidenceSink sink,
        IncidentId incident,
        Attachment log,
        string text,
        CrashReport crash,
        CancellationToken stop
    ) => new MemberEvidenceSink(sink).AttachLogAsync(incident, log, text, crash, stop);

    internal static async Task<string?> AttachLogAsync(
        this ILocalEvidenceSink sink,
        IncidentId incident,
        Attachment log,
        string text,
        CrashReport crash,
        CancellationToken stop
    )
    {
        string? refusal = null;
        if (crash.Cause.Length > 0)
        {
            var trace = log with
            {
                Type = AttachmentTypes.StackTrace,
                Summary = crash.Cause,
                Cause = crash.Cause,
                Signature = crash.Signature,
                Note = crash.Note,
            };
            refusal = await sink.AttachAsync(incident, trace, crash.Trace, stop);
            log = log with { Task = null };
        }
        else if (crash.Note.Length > 0)
        {
            log = log with { Note = crash.Note };
        }

        return await sink.AttachAsync(incident, log, text, stop) ?? refusal;
    }
}
