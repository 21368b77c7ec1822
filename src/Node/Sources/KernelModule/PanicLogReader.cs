using System.Buffers;
using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.Store;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>Turns a spooled event into attachments. Only their compressed texts outlast a call. Not thread-safe.</summary>
internal sealed class PanicLogReader(PanicLogSpool spool, KernelLogClassifier classifier, EvidenceCounters counters)
{
    private readonly ArrayBufferWriter<byte> buffer = new();

    /// <summary>The stack trace, the log, and why the kernel did not wait, as far as the event has them. It may wait for the disk.</summary>
    public (List<Attachment> Attachments, TextBundle? Texts) Read(SpooledEvent item, bool needsLog)
    {
        var (attachments, texts) = needsLog && item.LogLength > 0 ? ReadLog(item) : ([], null);
        if (item.Reason != NoWaitReason.None)
        {
            var summary = $"The kernel did not wait for the ack, because {item.Reason.Explain()}";
            attachments.Add(new(AttachmentTypes.NoWait, AttachmentSources.KernelModule, item.UnixMs, summary));
        }

        return (attachments, texts);
    }

    private (List<Attachment>, TextBundle?) ReadLog(SpooledEvent item)
    {
        using var pieces = spool.Read(item);
        buffer.ResetWrittenCount();
        var afterLastGap = pieces.Read(buffer);
        var text = buffer.WrittenSpan;
        var (logLength, task) = RunningTask.Split(text);
        var crash = classifier.Analyze(text[..logLength]);
        var found = new Attachment(
            AttachmentTypes.KernelLog,
            AttachmentSources.KernelModule,
            item.UnixMs,
            "The end of the kernel log, sent during the panic"
        )
        {
            Task = task,
        };
        if (pieces.Missing > 0)
        {
            counters.Add(AttachmentSources.KernelModule, "incomplete");
            var loss = $"{pieces.Missing} of {pieces.Count} pieces were lost{item.LossReason}";
            found = found with { Summary = $"{found.Summary}; {loss}", State = AttachmentStates.Incomplete };

            // With frames missing, one bug would get a second signature.
            if (crash.Signature != classifier.Analyze(text[..logLength][afterLastGap..]).Signature)
            {
                crash = crash with { Signature = "" };
            }
        }

        var (trace, log) = LogAttachments.Describe(found, crash);
        var texts = TextBundle.Compress(
            AttachmentBounds.Tail(text),
            trace is null ? [] : AttachmentBounds.Tail(crash.Trace)
        );

        // The log goes last, because another server takes it to mean that nothing is left to do.
        List<Attachment> attachments = [texts.Texts[0].AddTo(log)];
        if (trace is not null)
        {
            attachments.Insert(0, texts.Texts is [_, var excerpt] ? excerpt.AddTo(trace) : trace);
        }

        return (attachments, texts);
    }
}
