using System.Security.Cryptography;
using System.Text;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Pstore;

/// <summary>Attaches what the previous boot left in pstore to the incident that ended it. Deletes nothing.</summary>
/// <remarks>Records name no boot and can stay for years, so they are matched by time.</remarks>
public sealed class PstoreCollector
{
    private const long PanicLeadMs = 600_000;

    /// <summary>The kernel has survived an oops that came earlier than this before the incident.</summary>
    private const long OopsLeadMs = 120_000;

    private const long ClockSkewMs = 5000;
    private const long DumpDurationMs = 10_000;

    private readonly ILocalEvidenceSink sink;
    private readonly KernelLogClassifier classifier;
    private readonly IReadOnlyList<string> directories;
    private readonly Action<string, string> onProblem;

    /// <summary>Creates a collector on a cluster member.</summary>
    /// <param name="onProblem">Receives a path and why it was skipped.</param>
    public PstoreCollector(
        IEvidenceSink sink,
        KernelLogClassifier classifier,
        IReadOnlyList<string> directories,
        Action<string, string> onProblem
    )
        : this(new MemberEvidenceSink(sink), classifier, directories, onProblem) { }

    public PstoreCollector(
        ILocalEvidenceSink sink,
        KernelLogClassifier classifier,
        IReadOnlyList<string> directories,
        Action<string, string> onProblem
    )
    {
        this.sink = sink;
        this.classifier = classifier;
        this.directories = directories;
        this.onProblem = onProblem;
    }

    /// <summary>Reads the directories once.</summary>
    /// <param name="bootUnixMs">When the current boot began.</param>
    /// <returns>Whether the incident has a pstore record now.</returns>
    public async Task<bool> CollectAsync(ClusterState state, Incident incident, long bootUnixMs, CancellationToken stop)
    {
        var earlier = IncidentMatch
            .Failures(state, incident.Victim)
            .Where(other => other.Id.Index.Value < incident.Id.Index.Value)
            .ToList();
        var failedAt = Math.Min(incident.OpenedUnixMs ?? bootUnixMs, bootUnixMs);
        var since = Math.Max(
            failedAt - PanicLeadMs,
            earlier.Max(other => other.Closed == CloseReason.Operator ? other.OpenedUnixMs : other.ClosedUnixMs)
                - ClockSkewMs
                ?? 0
        );
        var records = await Task
            .Factory.StartNew(
                () => PstoreRecord.ReadAll(directories, since, onProblem),
                stop,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            )
            .WaitAsync(stop);
        var used = earlier
            .SelectMany(static other => other.Attachments)
            .Select(static record => record.Attachment.Sha256)
            .ToHashSet();
        var logs = records
            .Where(static record => record.Part == 1)
            .OrderBy(static record => (record.UnixMs, record.Count))
            .Select(last => Join(last, records))
            .Where(log => !used.Contains(Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(log.Text)))))
            .ToList();

        // A later panic is that of a boot which never joined. A later oops is this boot's own.
        var dump = logs.Find(log => log.Reason == "Panic" && log.UnixMs <= bootUnixMs + PanicLeadMs)
            ?? logs.FindLast(log =>
                log.Reason != PstoreRecord.Console
                && log.UnixMs >= failedAt - OopsLeadMs
                && log.UnixMs <= bootUnixMs + ClockSkewMs
            );
        var console = logs.FindLast(log =>
            log.Reason == PstoreRecord.Console && log.UnixMs >= bootUnixMs - ClockSkewMs
        );
        var crash = CrashReport.None;
        if (dump is not null)
        {
            crash = classifier.Analyze(dump.Text).For(incident);
            await AttachAsync(
                dump,
                AttachmentTypes.KernelLog,
                $"Kernel log saved at the {dump.Reason.ToLowerInvariant()}",
                crash
            );
        }

        if (console is not null)
        {
            crash = crash.Cause.Length > 0 ? CrashReport.None : classifier.Analyze(console.Text).For(incident);
            await AttachAsync(console, AttachmentTypes.Console, "Console output of the previous boot", crash);
        }

        return (dump ?? console) is not null;

        Task AttachAsync(PstoreRecord log, string type, string summary, CrashReport found) =>
            sink.AttachLogAsync(
                incident.Id,
                new Attachment(type, AttachmentSources.Pstore, Math.Max(log.UnixMs, failedAt), summary)
                {
                    Location = log.Path,
                },
                log.Text,
                found,
                stop
            );
    }

    /// <summary>EFI and ERST split a dump into small parts, and a part can be in both directories.</summary>
    private static PstoreRecord Join(PstoreRecord last, List<PstoreRecord> all)
    {
        var parts = all.Where(part =>
                part.Part > 1
                && (part.Reason, part.Count) == (last.Reason, last.Count)
                && part.UnixMs - last.UnixMs is >= 0 and <= DumpDurationMs
            )
            .DistinctBy(static part => part.Part)
            .OrderByDescending(static part => part.Part)
            .Append(last);
        return last with
        {
            Text = LogTail.Of(Encoding.UTF8.GetBytes(string.Concat(parts.Select(static part => part.Text)))),
        };
    }
}
