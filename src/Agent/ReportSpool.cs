using System.Collections.Immutable;
using System.Text.Json;
using ClusterRas.Local.Sources;
using ClusterRas.Protocol;

namespace ClusterRas.Agent;

/// <summary>A report that the cluster has not recorded yet.</summary>
/// <param name="Counter">Of its boot; 0: the agent had not joined in it.</param>
/// <param name="UnixMs">When it happened, for its age after a reboot.</param>
internal sealed record SpooledReport(HostReport Report, UInt128 Boot, int Counter, long UnixMs)
{
    public (UInt128, ReportOrigin, EventKind, UInt128) Id() => (Boot, Report.Origin, Report.Kind, Report.Nonce);
}

/// <summary>Keeps reports across restarts and reboots until the cluster has recorded them. Thread-safe.</summary>
internal sealed class ReportSpool
{
    /// <summary>Twice what the kmsg source keeps pending in one boot.</summary>
    public const int ReportsMax = 256;

    public const string FileName = "agent-spool.json";

    private readonly Lock gate = new();
    private readonly ILogger log;
    private volatile ImmutableList<SpooledReport> reports;

    public ReportSpool(string directory, ILogger log)
    {
        (File, this.log) = (new(directory, FileName, log), log);
        var found = File.Read(static bytes => JsonSerializer.Deserialize(bytes, AgentJson.Default.SpooledReportArray));
        reports = [.. (found ?? []).Where(static one => one?.Report.Kind.IsReportable() == true).Take(ReportsMax)];
    }

    public DataFile File { get; }

    /// <summary>Oldest first.</summary>
    public ImmutableList<SpooledReport> Reports => reports;

    /// <summary>Adds a report unless it is there. A full spool drops its oldest report that is not a reboot, if it has one.</summary>
    public void Add(SpooledReport report)
    {
        lock (gate)
        {
            if (reports.Exists(other => other.Id() == report.Id()))
            {
                return;
            }

            var next = reports.Add(report);
            if (next.Count > ReportsMax)
            {
                var dropped = Math.Max(0, next.FindIndex(static other => !other.Report.Kind.IsFatal()));
                log.AgentReportDropped(next[dropped].Report.Kind, "the spool is full");
                next = next.RemoveAt(dropped);
            }

            Replace(next);
        }
    }

    public void Remove(SpooledReport report)
    {
        lock (gate)
        {
            Replace(reports.RemoveAll(other => other.Id() == report.Id()));
        }
    }

    /// <summary>Adds the boot counter to the reports from before the join.</summary>
    public void NoteJoin(BootIdentity boot)
    {
        lock (gate)
        {
            Replace(reports.ConvertAll(one => one.Boot == boot.Id.Value ? one with { Counter = boot.Counter } : one));
        }
    }

    private void Replace(ImmutableList<SpooledReport> next)
    {
        if (!next.SequenceEqual(reports))
        {
            reports = next;
            File.Write(JsonSerializer.SerializeToUtf8Bytes([.. next], AgentJson.Default.SpooledReportArray));
        }
    }
}
