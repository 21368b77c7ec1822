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

    /// <summary>The attachments for a log and its crash, without their texts. There is no trace if there is no crash.</summary>
    public static (Attachment? Trace, Attachment Log) Describe(Attachment log, CrashReport crash)
    {
        if (crash.Cause.Length == 0)
        {
            return (null, crash.Note.Length > 0 ? log with { Note = crash.Note } : log);
        }

        var trace = log with
        {
            Type = AttachmentTypes.StackTrace,
            Summary = crash.Cause,
            Cause = crash.Cause,
            Signature = crash.Signature,
            Note = crash.Note,
        };
        return (trace, log with { Task = null });
    }

    internal static async Task<string?> AttachLogAsync(
        this ILocalEvidenceSink sink,
        IncidentId incident,
        Attachment log,
        string text,
        CrashReport crash,
        CancellationToken stop
    )
    {
        (var trace, log) = Describe(log, crash);
        var refusal = trace is null ? null : await sink.AttachAsync(incident, trace, crash.Trace, stop);
        return await sink.AttachAsync(incident, log, text, stop) ?? refusal;
    }
}
