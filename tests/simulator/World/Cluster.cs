using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Coverage;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Moments;
using ClusterRas.Simulator.Oracles;
using ClusterRas.Simulator.Store;

namespace ClusterRas.Simulator.World;

/// <summary>One cluster in its world, from the first boot to the end of the plan. One thread, one agenda.</summary>
internal sealed class Cluster : IDisposable
{
    private const long StepsMax = 20_000_000;
    private const int UnjudgedMax = 512;

    // The world's own, which is never behind.
    private readonly Chronicle chronicle;
    private readonly Docket docket;
    private readonly Transcript? transcript;
    private readonly Host[] hosts;
    private readonly Action<Sighting>? watcher;
    private readonly PhaseWatch phases;
    private readonly Triggers triggers;
    private readonly List<RealLedger> ledgers = [];
    private readonly NextReport nextReport;

    /// <param name="transcript">Null: none is written.</param>
    /// <param name="watcher">Sees what the oracles see.</param>
    public Cluster(FaultPlan plan, Transcript? transcript, Action<Sighting>? watcher = null)
    {
        Plan = plan;
        (this.transcript, this.watcher) = (transcript, watcher);
        Topology = plan.Shape.Topology;
        Options = plan.Options;
        chronicle = new Chronicle(plan.Shape);

        // What somebody watches ends with the step that broke a promise.
        docket = new Docket(OracleSet.Sworn(plan), transcript is null && watcher is null ? UnjudgedMax : 1);
        phases = new PhaseWatch(chronicle);
        triggers = new Triggers(this, phases);
        Next = new NextSightings(chronicle);
        LedgerFolder = plan.OnRealLedger ? NewFolder() : null;
        nextReport = new NextReport(this);
        var chance = new Prng(plan.Seed ^ 0x5157_0f_c1a5_7e45);
        Network = new Network(this, chance.Fork());
        Operator = new Operator(this, chance.Fork());
        hosts = [.. Topology.Nodes.Select(node => new Host(this, node.Id, chance.Fork()))];
        Store = plan.UsesStore ? new StoreModel(batchMax: chance.Chance(1, 2) ? 2 : int.MaxValue) : null;
    }

    public FaultPlan Plan { get; }

    public Topology Topology { get; }

    /// <summary>Where the real ledgers of this life are; null: it has none.</summary>
    public string? LedgerFolder { get; }

    public ProtocolOptions Options { get; }

    public Agenda Agenda { get; } = new();

    public Network Network { get; }

    public Operator Operator { get; }

    /// <summary>Null: the cluster runs the embedded Raft.</summary>
    public StoreModel? Store { get; }

    /// <summary>What a fault may wait for.</summary>
    public NextSightings Next { get; }

    public TimeSpan Now => Agenda.Now;

    /// <summary>The cluster's first entry is committed.</summary>
    public bool IsBootstrapped => Voters.Count > 0;

    /// <summary>The control group, as far as it is committed.</summary>
    public EquatableArray<Voter> Voters => chronicle.Log.Voters;

    /// <summary>Every disk belongs to it.</summary>
    public bool IsEverywhere =>
        IsBootstrapped && !Array.Exists(hosts, host => host.Disk.Image.HardState.Cluster.IsNone);

    /// <summary>Makes the runner of an agent, where it is not the simulator's own.</summary>
    public Func<RunnerWorld, IEffectRunner>? NewRunner { get; init; }

    /// <summary>Of all handlers that are started now.</summary>
    public HandlerTrouble HandlerTrouble { get; set; }

    /// <summary>The planned faults that began, and in the middle of what.</summary>
    public Tally Tally { get; } = new();

    /// <summary>Steps of all machines so far.</summary>
    public long StepCount { get; private set; }

    public Host Host(NodeId node) => hosts[node.Value];

    /// <summary>The ledger of a machine; null: this life has none but the model.</summary>
    public RealLedger? NewLedger(NodeId node)
    {
        if (LedgerFolder is null)
        {
            return null;
        }

        ledgers.Add(new RealLedger(LedgerFolder, $"n{node.Value}"));
        return ledgers[^1];
    }

    /// <summary>Takes the files of real ledgers away.</summary>
    public void Dispose()
    {
        ledgers.ForEach(ledger => ledger.Dispose());
        if (LedgerFolder is not null)
        {
            Directory.Delete(LedgerFolder, recursive: true);
        }
    }

    /// <summary>Plays the plan to its end or to the first violation; null: all promises were kept.</summary>
    public Violation? Run()
    {
        foreach (var host in hosts)
        {
            host.Boot(Plan.StartAt[host.Node.Value]);
        }

        Operator.Begin();
        foreach (var fault in Plan.Faults)
        {
            Agenda.At(fault.At, () => Await(fault));
        }

        Agenda.At(Plan.FaultsEnd, Repair);
        try
        {
            while (docket.Violation is null && Agenda.Next(Plan.End) is { } occurrence)
            {
                occurrence.Happen();
            }
        }
        catch
        {
            // A promise that was broken before, and not judged yet, may be the cause.
            if (docket.Judge() is null)
            {
                throw;
            }
        }

        foreach (var host in hosts)
        {
            host.Process?.CompareRecording();
        }

        if (docket.Judge() is null)
        {
            AskAll();
            See(new Sighting.Settled(Now, Running()));
        }

        CountFailovers();
        return docket.Judge();
    }

    /// <summary>Somebody looks at beats as they are sent. Mostly nobody does, and they are a third of all that could be seen.</summary>
    public bool SeesBeatsSent => transcript is not null || watcher is not null || triggers.AreArmed;

    /// <summary>Every sighting passes here: to the chronicle, the judges and the transcript.</summary>
    public void See(Sighting sighting)
    {
        transcript?.Write(sighting);
        chronicle.Take(sighting);
        docket.Put(sighting);
        watcher?.Invoke(sighting);
        if (!sighting.IsRoutine)
        {
            triggers.See(sighting, phases.See(sighting));
            Next.See(sighting);
            nextReport.See(sighting);
        }
        else if (sighting.Topic is Topic.AppendSent or Topic.ReplySent)
        {
            phases.See(sighting);
        }
        else if (sighting.Topic == Topic.BeatSent)
        {
            triggers.See(sighting, mayHaveBegun: false);
        }
    }

    private void CountFailovers()
    {
        if (Plan.Profile != TimingProfile.Default || Plan.IsRetimed || Plan.UsesStore)
        {
            // L4 is about the default rhythms and the embedded Raft.
            return;
        }

        foreach (var failover in chronicle.Failovers.Ended)
        {
            if (failover.CommittedAt is { } at && PromptFailover.IsCalm(failover, at, chronicle))
            {
                var isStruckAgain = PromptFailover.IsStruckAgain(failover, at, chronicle);
                Tally.Failovers.Add(
                    new FailoverTime(at - failover.LastBeat, failover.IsReported, isStruckAgain, Plan.Seed)
                    {
                        IsReportedBehindCuts =
                            failover.IsReported && PromptFailover.IsReportedBehindCuts(failover, chronicle),
                    }
                );
            }
        }
    }

    /// <summary>A run that never ends is a fault of the machine too.</summary>
    public void CountStep()
    {
        if (++StepCount == StepsMax)
        {
            See(new Sighting.Broke(Now, default, $"more than {StepsMax} steps"));
        }
    }

    // In memory where there is such a folder: an fsync that the model has timed need not take time again.
    private static string NewFolder()
    {
        var place = Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath();
        return Directory.CreateDirectory(Path.Combine(place, $"sim-{Guid.NewGuid():n}")).FullName;
    }

    private void AskAll()
    {
        foreach (var host in hosts)
        {
            if (host.Process?.Status is { } status)
            {
                See(new Sighting.StatusRead(Now, host.Node, status));
                host.Disk.CompareIncidents(status);
            }
        }
    }

    private NodeSet Running() =>
        hosts
            .Where(h => h.Process is { HasEnded: false })
            .Aggregate(default(NodeSet), (some, host) => some.With(host.Node));

    /// <summary>A part of a fault begins later, unless the time of faults is over by then.</summary>
    public void BeginAfter(TimeSpan delay, Fault part) => Agenda.After(delay, () =>
        {
            if (Now < Plan.FaultsEnd)
            {
                _ = Begin(part);
            }
        });

    /// <summary>A part of a fault begins at this very instant, in the middle of a step, unless the time of faults is over.</summary>
    public void BeginNow(Fault part)
    {
        if (Now < Plan.FaultsEnd)
        {
            _ = Begin(part);
        }
    }

    /// <summary>A fault of the plan begins, unless the time of faults is over; the tally has it if it found somebody.</summary>
    public void BeginPlanned(Fault planned)
    {
        if (Now < Plan.FaultsEnd)
        {
            if (planned.When is { } moment)
            {
                Tally.AddMoment(moment.Name, waited: 0, came: 1);
            }

            var now = phases.At(Now);
            if (Begin(Redirect(planned)))
            {
                Tally.Add(planned, now);
            }
        }
    }

    /// <summary>Whoever catches the next word is told once, with the end of its window, unless the time of faults is over.</summary>
    public void AwaitReport(Action<Host, TimeSpan> caught) => nextReport.Await(caught);

    /// <summary>A disk may be lost while the others of its group still make a majority and hold all that is committed.</summary>
    public bool MayLoseDisk(NodeId node)
    {
        var log = chronicle.Log;
        if (log.Find(log.Last) is not { } last)
        {
            return false;
        }

        var holders = log.Voters.Count(voter =>
            voter.Node != node
            && Host(voter.Node).Disk.Image is var image
            && image.Disk == voter.Disk
            && image.Holds(last)
            // One that has forgotten something has no vote, or soon none.
            && !chronicle.HasGoneBack(voter.Disk)
        );
        return holders > log.Voters.Count / 2;
    }

    /// <summary>All that a disk has is on a majority of the voters' disks without it, committed or not.</summary>
    public bool IsKeptByOthers(NodeId node)
    {
        var (voters, image) = (chronicle.Log.Voters, Host(node).Disk.Image);
        return image.Find(image.LastIndex) is { } last
            && voters.Count(voter =>
                voter.Node != node
                && Host(voter.Node).Disk.Image is var other
                && other.Disk == voter.Disk
                && other.Holds(last)
                && !chronicle.HasGoneBack(voter.Disk)
            )
                > voters.Count / 2;
    }

    /// <summary>A majority of the voters that can be destroyed while a disk that is left has all that is committed; null: there is none now.</summary>
    /// <param name="halfIsEnough">Of an even group: the other half is no majority either.</param>
    /// <param name="spared">As in <see cref="Fault.LostMajority.Spared"/>.</param>
    public IReadOnlyList<NodeId>? DrawLostMajority(Prng chance, bool halfIsEnough = false, NodeSet spared = default)
    {
        var log = chronicle.Log;
        if (log.Voters.Count < 3 || log.Find(log.Last) is not { } last)
        {
            return null;
        }

        // Who has a log that is longer and not newer is spared: it must not be the one that goes on.
        var voters = log
            .Voters.OrderBy(voter => spared.Contains(voter.Node))
            .ThenBy(voter =>
                Host(voter.Node).Disk.Image is var image
                && image.LastIndex.CompareTo(last.Index) > 0
                && image.LastTerm.CompareTo(last.Term) < 0
            )
            .ThenBy(_ => chance.NextBits())
            .ToArray();
        var lost = voters.Take((voters.Length + (halfIsEnough ? 1 : 2)) / 2).Select(voter => voter.Node).ToArray();
        var isKept = voters
            .Skip(lost.Length)
            .Any(voter => Host(voter.Node).Disk.Image is var image && image.Disk == voter.Disk && image.Holds(last));
        isKept |= spared.Count > 0 && IsKeptWithout(lost);
        return isKept && !lost.Any(node => MayBootstrapAgain(node, lost) || MayCommitYet(node, lost)) ? lost : null;
    }

    /// <summary>Of the newest recovery that is committed; 0: none.</summary>
    public long Epoch =>
        chronicle.Log.UpTo(chronicle.Log.Last).Count(static entry => entry.Payload is EntryPayload.Recovered);

    /// <summary>Some other disk has all that is committed.</summary>
    public bool IsKeptWithout(NodeId[] lost) =>
        chronicle.Log.Find(chronicle.Log.Last) is { } last
        && hosts.Any(host => !lost.Contains(host.Node) && host.Disk.Image.Holds(last));

    // Answers outlive those who gave them: a master that is left may commit by them what its own disk never gets.
    private bool MayCommitYet(NodeId node, NodeId[] lost) =>
        chronicle.Master is { } master
        && !lost.Contains(master)
        && Host(node).Disk.Image is var image
        && image.Find(image.LastIndex) is { } last
        && last.Term == chronicle.MasterTerm
        && !hosts.Any(host => !lost.Contains(host.Node) && host.Disk.Image.Holds(last));

    // Where every control node of its map is empty, a node cannot tell that from a first start (B3): two clusters, and no rule against it.
    private bool MayBootstrapAgain(NodeId node, NodeId[] lost) =>
        Host(node)
            .Topology.ControlGroup.All(control =>
                lost.Contains(control) || Host(control).Disk.Image.HardState.Cluster.IsNone
            );

    /// <summary>When something ends that would go on until <paramref name="planned"/>.</summary>
    public TimeSpan EndOf(TimeSpan planned) => planned < Plan.FaultsEnd ? planned : Plan.FaultsEnd;

    private void Await(Fault fault)
    {
        if (fault.When is { } moment)
        {
            Tally.AddMoment(moment.Name, waited: 1, came: 0);
            triggers.Arm(fault, moment);
        }
        else
        {
            BeginPlanned(fault);
        }
    }

    // The moment has come and the node that was meant is down: it strikes the master, unless that would cost a node for good.
    private Fault Redirect(Fault planned) =>
        planned is Fault.OfNode { When: not null, Node: { } node } fault
        && Host(node).Process is null
        && fault.Unrest.PromotionFor < Unrest.ForGood
            ? fault with
            {
                Node = null,
            }
            : planned;

    private bool Begin(Fault planned)
    {
        var fault = planned.BegunAt(Now, ActingMaster());
        See(new Sighting.FaultBegan(Now, fault.Place, fault));
        return fault.Begin(this);
    }

    /// <summary>Whoever led last; if that one does not run, the voter that is the first to stand in its place.</summary>
    public NodeId ActingMaster() =>
        chronicle.Master is { } master && Host(master).Process is not null
            ? master
            : Topology.ControlGroup.Where(voter => Host(voter).Process is not null).FirstOrDefault();

    // The world is mended: who was cut off is reachable, who is down and not gone for good comes back by itself.
    private void Repair()
    {
        Next.Forget();
        nextReport.Forget();
        foreach (var host in hosts)
        {
            host.Disk.Slowness = TimeSpan.Zero;
            host.StartAgentAfter(TimeSpan.FromMilliseconds(1));
        }
    }
}
