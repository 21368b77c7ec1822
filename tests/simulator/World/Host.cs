using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Kernel;

namespace ClusterRas.Simulator.World;

/// <summary>A machine: its clock, its disk, its kernel, and the agent that runs on it.</summary>
internal sealed class Host
{
    private static readonly TimeSpan BackBeforeBootstrap = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan BootTakes = TimeSpan.FromSeconds(5);
    private readonly Cluster cluster;
    private readonly Prng chance;
    private readonly MonotonicClock clock;
    private TimeSpan offAt;

    public Host(Cluster cluster, NodeId node, Prng chance)
    {
        (this.cluster, Node, this.chance) = (cluster, node, chance);
        clock = new MonotonicClock(cluster.Agenda);
        Disk = new Disk(cluster, this, new DiskId(chance.NextWide()), chance.Fork());
        Disk.LastBootCounter = DrawBootCounter(chance);
    }

    public NodeId Node { get; }

    public Disk Disk { get; }

    /// <summary>Null: off.</summary>
    public HostKernel? Kernel { get; private set; }

    /// <summary>Null: the agent does not run.</summary>
    public AgentProcess? Process { get; private set; }

    public BootIdentity BootIdentity { get; private set; }

    /// <summary>This machine's CLOCK_MONOTONIC.</summary>
    public Instant Clock => clock.Now;

    /// <summary>How far this machine's wall clock is off. Nothing here reads it: there is nothing to read.</summary>
    public TimeSpan WallClockOffset { get; set; }

    /// <summary>The agent is started with a map that is not the others'.</summary>
    public bool HasForeignTopology { get; set; }

    /// <summary>Handlers keep its agent from beginning anew until then.</summary>
    public TimeSpan BusyUntil { get; set; }

    /// <summary>Fenced: nobody can switch it on, whatever was planned before.</summary>
    public bool IsDestroyed { get; set; }

    /// <summary>The file that was put there with a later map; null: the first one.</summary>
    public Topology? File { get; set; }

    /// <summary>The map that the agent is started with.</summary>
    public Topology Topology =>
        HasForeignTopology ? cluster.Plan.Shape.ForeignTopology(Node) : File ?? cluster.Topology;

    /// <summary>The first time at which this machine's clock has reached the instant.</summary>
    public TimeSpan TimeOf(Instant instant) => clock.TimeOf(instant);

    /// <summary>From now on the clock gains so many microseconds per second.</summary>
    public void Drift(int ppm) => clock.Drift(ppm);

    /// <summary>The clock has stood still for so long, until now.</summary>
    public void LoseTime(TimeSpan lost) => clock.Lose(lost);

    /// <summary>On, in a new life; the agent starts a little later.</summary>
    public void Boot(TimeSpan agentAfter)
    {
        if (Kernel is not null || IsDestroyed)
        {
            return;
        }

        // A machine's clock begins at its boot, which is never before it went off; the first boot may lie days back.
        var off = cluster.Now - offAt;
        var uptime =
            BootIdentity == default ? chance.Below(TimeSpan.FromDays(20))
            : off < BootTakes ? off
            : BootTakes;
        clock.Begin(uptime);
        Disk.LastBootCounter = (Disk.LastBootCounter % BootIdentity.CounterMax) + 1;
        BootIdentity = new BootIdentity(new BootId(chance.NextWide()), Disk.LastBootCounter);
        Kernel = new HostKernel(cluster, this, chance.Fork());
        cluster.See(new Sighting.Booted(cluster.Now, Node, BootIdentity));
        StartAgentAfter(agentAfter);
    }

    // Every fifth machine is about to count its boots from 1 again. As many have hardly begun: with another disk they have the same tags once more.
    private static int DrawBootCounter(Prng chance)
    {
        var drawn = (int)chance.Below(BootIdentity.CounterMax * 5 / 4);
        return drawn < BootIdentity.CounterMax / 4 ? drawn % 2
            : drawn < BootIdentity.CounterMax ? drawn
            : BootIdentity.CounterMax - 1 - (drawn % 3);
    }

    /// <summary>The agent starts after a while, if the machine still runs then and nobody else started one.</summary>
    /// <param name="takes">So long it is there and does nothing.</param>
    public void StartAgentAfter(TimeSpan delay, TimeSpan takes = default)
    {
        var kernel = Kernel;
        cluster.Agenda.After(delay, () =>
        {
            if (Kernel == kernel && kernel is { Runs: true } && Process is null)
            {
                Process = new AgentProcess(cluster, this, kernel, chance.Fork());
                Process.Start(takes);
            }
        });
    }

    /// <summary>The agent ends at once; whatever it had not yet done is not done.</summary>
    /// <param name="closes">The kernel lives on and closes the connections.</param>
    public void KillAgent(string why, bool closes)
    {
        if (Process is not { } process)
        {
            return;
        }

        Process = null;
        process.End();
        Disk.LoseWriter();
        Kernel?.Driver.Detach();
        cluster.Network.Forget(Node, closes);
        cluster.See(new Sighting.Stopped(cluster.Now, Node, why));
    }

    /// <summary>The machine is off, without a word on the wire.</summary>
    public void PowerOff(string why, TimeSpan? backAfter)
    {
        if (Kernel is not { } kernel)
        {
            return;
        }

        KillAgent(why, closes: false);
        Kernel = null;
        offAt = cluster.Now;
        kernel.End();
        cluster.See(new Sighting.Off(cluster.Now, Node, why));
        // A first start needs all of its voters (B3): who would be gone for good before it is repaired first.
        if ((backAfter ?? (cluster.IsBootstrapped ? null : BackBeforeBootstrap)) is { } back)
        {
            cluster.Agenda.After(back, () => Boot(chance.Below(TimeSpan.FromSeconds(1))));
        }
    }

    /// <summary>A program here says a word about this very machine, and waits for its answer.</summary>
    /// <param name="waitsForMemory">Else for a memory fault to be recorded.</param>
    /// <returns>The word, to be said again; null: there is nobody to say it to.</returns>
    public Report? Ask(bool waitsForMemory, int windowMs)
    {
        if (Process is null)
        {
            return null;
        }

        var kind = waitsForMemory ? EventKind.OutOfMemory : EventKind.MemoryFault;
        var eventReport = new EventReport(
            ReportId.ForNonce(Node, BootIdentity.Id, ReportOrigin.Said, kind, chance.NextWide()),
            null,
            null,
            Node,
            BootIdentity.Id,
            BootIdentity.Counter,
            Waiter.Ours,
            windowMs,
            waitsForMemory ? new EventDetail.OutOfMemory([0], Sync: true, windowMs, 1) : null
        );
        var report = new Report(eventReport, Clock, Clock + TimeSpan.FromMilliseconds(windowMs));
        SayAgain(report);
        return report;
    }

    /// <summary>The program has not read an answer, and lives yet.</summary>
    public void SayAgain(Report report)
    {
        if (report.Id.Boot == BootIdentity.Id)
        {
            Process?.Give(new Input.Raised(report, null));
        }
    }

    /// <summary>A caller says a word here.</summary>
    /// <param name="windowMs">0: it waits for no answer.</param>
    /// <returns>False: there is nobody to say it to.</returns>
    public bool Say(NodeId victim, ReportOrigin origin, EventKind kind, int windowMs)
    {
        if (Process is not { } process)
        {
            return false;
        }

        var boot = cluster.Host(victim).BootIdentity;
        var report = new EventReport(
            ReportId.ForNonce(Node, BootIdentity.Id, origin, kind, chance.NextWide()),
            null,
            null,
            victim,
            victim == Node ? boot.Id : default,
            victim == Node ? boot.Counter : 0,
            windowMs > 0 ? Waiter.Ours : Waiter.Nobody,
            windowMs > 0 ? windowMs : null,
            new EventDetail.Text("said")
        );
        Instant? ends = windowMs > 0 ? Clock + TimeSpan.FromMilliseconds(windowMs) : null;
        cluster.See(new Sighting.Claimed(cluster.Now, victim, boot, kind, windowMs));
        process.Give(new Input.Raised(new Report(report, Clock, ends), null));
        return true;
    }
}
