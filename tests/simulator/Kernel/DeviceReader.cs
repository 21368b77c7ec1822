using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Kernel;

/// <summary>The agent's side of the device: reads records, and writes acks by rules D1 and D2.</summary>
internal sealed class DeviceReader(Cluster cluster, Host host, AgentProcess process, HostKernel kernel, Prng chance)
{
    private static readonly TimeSpan KickEvery = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan OpenAtOnceWithin = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan OpenAgainWithin = TimeSpan.FromSeconds(1);
    private readonly Dictionary<ulong, DeviceRecord> lastRead = [];
    private SentryDriver driver = kernel.Driver;
    private DeviceRef opened = new(1, 1);
    private bool isGone;
    private bool reads;

    /// <summary>Opens the device; whatever had queued up is read at once.</summary>
    public void Open()
    {
        driver = kernel.Driver;
        driver.Attach(this);
        ReadAfter(TimeSpan.FromMilliseconds(1));
    }

    /// <summary>A record was queued. A lost wake-up leaves it there until the next kick.</summary>
    public void Notice() =>
        ReadAfter(chance.Chance(1, 12) ? chance.Below(KickEvery) : chance.Below(TimeSpan.FromMilliseconds(1)));

    /// <summary>This opening is over: nothing is read until the next.</summary>
    public void NoticeGone()
    {
        isGone = true;

        // At once where the new driver is there already; else with the next try.
        cluster.Agenda.After(
            chance.Chance(1, 2) ? chance.Below(OpenAtOnceWithin) : chance.Below(OpenAgainWithin),
            OpenAgain
        );
    }

    /// <summary>The process runs again after a pause.</summary>
    public void Resume()
    {
        OpenAgain();
        Read();
    }

    /// <summary>Its thread may have the device open again before the effects that a pause has held are looked at.</summary>
    public void ResumeAhead()
    {
        if (isGone && chance.Chance(1, 2))
        {
            OpenAgain();
        }
    }

    /// <summary>Reads all that is there.</summary>
    public void Read()
    {
        reads = false;
        while (!isGone && !process.IsPaused && !process.HasEnded && driver.Read() is var (record, queuedAt))
        {
            lastRead[record.Msgid] = record;
            cluster.See(new Sighting.Shown(cluster.Now, host.Node, host.Clock, record) { QueuedAt = queuedAt });
            process.Give(new Input.Raised(record.ReportAt(host), opened));
        }
    }

    /// <summary>Writes the ack for this word, if it would reach the message that it is meant for.</summary>
    public ReleaseOutcome Release(ReportId report, DeviceRef device, ulong result)
    {
        var last = lastRead.GetValueOrDefault(report.High);
        var outcome =
            (isGone && !driver.IsUnloaded) || device != opened || last is null || last.IdAt(host) != report
                ? ReleaseOutcome.Overtaken
            : !last.IsWaitedFor ? ReleaseOutcome.NobodyWaits
            : last.IsOver(host.Clock) ? ReleaseOutcome.Late
            // A driver may refuse a write for reasons of its own: whoever waits goes on doing so.
            : chance.Chance(1, 40) ? Refusal(report)
            : driver.Ack(report.High, result);
        cluster.See(new Sighting.AckWritten(cluster.Now, host.Node, host.Clock, report, last, outcome));
        return outcome;
    }

    // By the number, and not by chance, so that a seed stays what it is. Not of a power-off: one that its kernel has forgotten is over, and this one waits on.
    private static ReleaseOutcome Refusal(ReportId report) =>
        report.Kind.IsFatal() && report.High % 2 == 0 ? ReleaseOutcome.NoSuchMessage : ReleaseOutcome.Failed;

    private void OpenAgain()
    {
        if (isGone && !process.IsPaused && !process.HasEnded)
        {
            isGone = false;
            lastRead.Clear();
            opened = opened with { Epoch = opened.Epoch + 1 };
            process.Give(new Input.DeviceReopened(opened));
            Open();
        }
    }

    private void ReadAfter(TimeSpan delay)
    {
        if (!reads)
        {
            reads = true;
            cluster.Agenda.After(delay, Read);
        }
    }
}
