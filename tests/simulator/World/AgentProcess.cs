using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Kernel;
using ClusterRas.Transport.Recording;

namespace ClusterRas.Simulator.World;

/// <summary>One run of the agent: a machine of the protocol, the loop that drives it and the hands that carry out.</summary>
internal sealed class AgentProcess
{
    public const string DiskIdLost = "its disk id is lost";

    private static readonly Input.Woke Woke = new();
    private static readonly TimeSpan RestartsWithin = TimeSpan.FromMilliseconds(200);
    private readonly Cluster cluster;
    private readonly Host host;
    private readonly Prng chance;
    private readonly NodeIdentity identity;
    private readonly StoredState stored;
    private readonly NodeMachine machine;
    private readonly StepSightings steps;
    private readonly EffectOrder order;
    private readonly EffectHands hands;
    private readonly IEffectRunner? runner;
    private readonly RecordedProcess? recording;
    private readonly List<Effect> effects = [];
    private readonly Inbox inbox;
    private readonly List<Effect> held = [];
    private readonly WakeUp wake;
    private readonly bool timersFirst;
    private bool ended;
    private bool paused;
    private bool stepping;
    private bool hasBegun;
    private bool renewsDiskId;
    private int crashAfter = -1;
    private readonly NotificationSender? notifications;
    private TimeSpan pauseBeforeEffectsUntil;
    private Effect.Persist? replying;

    public AgentProcess(Cluster cluster, Host host, HostKernel kernel, Prng chance)
    {
        (this.cluster, this.host, this.chance) = (cluster, host, chance);
        identity = new NodeIdentity(host.Node, host.BootIdentity, chance.NextBits())
        {
            UsesStore = cluster.Plan.UsesStore,
            HasLostLedger = host.Disk.HasLostLedger,
        };
        stored = host.Disk.Read();
        steps = new StepSightings(cluster, host.Node);
        order = new EffectOrder(cluster.Plan.Shape, chance.Fork());
        hands = new EffectHands(cluster, host, this, kernel, chance.Fork());
        notifications = NotificationSender.IsIn(cluster.Plan.Seed)
            ? new NotificationSender(cluster, host, this, new Prng(identity.Seed))
            : null;
        Collector = new AttachmentCollector(cluster, host, this, new Prng(~identity.Seed));
        wake = new WakeUp(OnWake);
        timersFirst = identity.Seed % 2 == 0;
        inbox = new Inbox(cluster.Agenda, identity.Seed % 4 < 2 ? cluster.Options.BeatsGather : null, TakeWhatCame);
        var start = new RunStart(
            identity,
            host.Topology,
            cluster.Plan.OptionsOf(host.Node, host.Topology),
            stored,
            host.Clock,
            "simulated",
            RunStart.ThisCore
        );
        if (cluster.Plan.IsRetimed)
        {
            // Which map counts is the core's to say.
            start = start with
            {
                Options = cluster.Plan.OptionsOf(host.Node, start.NewMachine().TopologyStatus.Topology),
            };
            new Retiming(cluster, host, this, chance.Fork()).Watch();
        }

        (machine, Options) = (start.NewMachine(), start.Options);
        runner = cluster.NewRunner?.Invoke(new RunnerWorld(cluster, host, this, hands));
        recording = cluster.Plan.OnRealLedger ? RecordedProcess.Begin(start) : null;
    }

    /// <summary>What it goes by for life.</summary>
    public ProtocolOptions Options { get; }

    public FifoReader Fifo => hands.Fifo;

    public bool IsPaused => paused;

    public bool HasEnded => ended;

    /// <summary>What it answers to an operator who recovers; null: it does not answer now.</summary>
    public SurvivorState? Survivor => ended || paused || stepping || !hasBegun ? null : machine.Survivor(host.Clock);

    /// <summary>What it knows; null: it does not answer now.</summary>
    public NodeStatus? Status => ended || paused || stepping || !hasBegun ? null : machine.Status(host.Clock);

    /// <summary>Tells people of incidents; null: nobody does in this life.</summary>
    public NotificationSender? Notifications => notifications;

    /// <summary>Null: the nodes do not support attachments.</summary>
    public AttachmentCollector Collector { get; }

    /// <summary>The map that it says it runs with; null: it does not answer now.</summary>
    public TopologyStatus? TopologyStatus => ended || paused || stepping || !hasBegun ? null : machine.TopologyStatus;

    /// <param name="takes">So long it is there and does nothing.</param>
    public void Start(TimeSpan takes)
    {
        var (isForeign, silentAfter, topology) = (
            host.HasForeignTopology,
            Options.SilentAfter,
            machine.TopologyStatus.Topology
        );
        cluster.See(new Sighting.Started(cluster.Now, host.Node, identity, stored, isForeign, silentAfter, topology));
        if (takes > TimeSpan.Zero)
        {
            BeginPause(takes);
            return;
        }

        OpenSources();
        ScheduleWake();
    }

    public void End()
    {
        ended = true;
        runner?.Dispose();
        CompareRecording();
        recording?.Dispose();
    }

    /// <summary>The recording of this process so far, replayed, must decide the same; where the life is one that records.</summary>
    public void CompareRecording()
    {
        if (recording?.Difference() is { } difference)
        {
            cluster.See(new Sighting.Broke(cluster.Now, host.Node, $"the recording does not agree: {difference}"));
        }
    }

    /// <summary>The loop takes this input, now or when the process runs again.</summary>
    public void Give(Input input) => inbox.Put(input);

    /// <summary>The disk confirms a write. Like the ledger's thread, this sends the write's reply, unless the process is not running.</summary>
    public void Confirm(Ticket ticket)
    {
        Effect.Send? reply = null;
        if (replying?.Ticket.CompareTo(ticket) <= 0)
        {
            reply = ended || paused || stepping ? null : replying.Reply;
            replying = null;
        }

        if (reply is not null)
        {
            CarryOut(reply);
        }

        Give(new Input.Persisted(ticket, IsReplied: reply is not null));
    }

    /// <summary>As before, of a frame.</summary>
    public void Give(LinkId link, PackedFrame packed) => inbox.Put(link, packed);

    private void TakeWhatCame()
    {
        // An answer that comes while its own question is still carried out waits its turn, as in the loop.
        if (!paused && !stepping)
        {
            Drain();
        }
    }

    public void DropHandlers(TimeSpan away) => hands.DropHandlers(away);

    /// <summary>Dies within the next batch of effects, after this many of them.</summary>
    public void CrashAfter(int effectCount) => crashAfter = effectCount;

    /// <summary>Stops running, now or between the next step and its effects.</summary>
    public void Pause(TimeSpan duration, bool beforeEffects)
    {
        if (beforeEffects)
        {
            // It ends when it was to end, however late the next step comes: after another pause, it may be over.
            pauseBeforeEffectsUntil = cluster.Now + duration;
        }
        else
        {
            BeginPause(duration);
        }
    }

    private void OpenSources()
    {
        if (!hasBegun)
        {
            hasBegun = true;
            hands.Begin(runner, machine.TopologyStatus.Topology);
        }
    }

    private void BeginPause(TimeSpan duration)
    {
        if (paused)
        {
            return;
        }

        paused = true;
        cluster.Agenda.After(duration, Resume);
    }

    private void Resume()
    {
        if (ended)
        {
            return;
        }

        paused = false;
        var late = held.ToArray();
        held.Clear();
        stepping = true;
        hands.ResumeAhead();
        foreach (var effect in late)
        {
            if (IsStale(effect))
            {
                GiveBack(effect);
            }
            else if (!ended)
            {
                CarryOut(effect);
            }
        }

        stepping = false;
        OpenSources();
        hands.Resume();
        Drain();
        ScheduleWake();
    }

    // Nothing that was decided before a pause may leave after it, if somebody else may be master by now.
    private bool IsStale(Effect effect)
    {
        Instant? decidedAt = effect switch
        {
            Effect.Release release => release.Decision.At,
            Effect.StartHandler start => start.Decision.At,
            Effect.Alarm alarm => alarm.Decision.At,
            Effect.Send send => Freshness.DecidedAt(send.Frame.Message),
            _ => null,
        };
        return decidedAt is { } at && host.Clock - at > Options.ElectionTimeoutMin;
    }

    private void Drain()
    {
        while (!ended && !paused)
        {
            // Which of them goes first is the loop's affair, and the machine's rules must hold either way.
            if (machine.NextWake <= host.Clock && (timersFirst || inbox.IsEmpty))
            {
                Step(Woke);
            }
            else if (inbox.TryTake(out var waiting))
            {
                Take(waiting);
            }
            else
            {
                break;
            }
        }

        ScheduleWake();
    }

    private void Take(Inbox.Waiting waiting)
    {
        if (waiting.Packed is not { } packed)
        {
            Step(waiting.Input ?? throw new System.Diagnostics.UnreachableException());
        }
        else if (packed.IsDamaged)
        {
            Refuse(waiting.Link, packed);
        }
        else if (packed.Open(host.Clock, out var refusal) is { } frame)
        {
            Step(new Input.Arrived(waiting.Link, frame));
        }
        else
        {
            cluster.See(
                new Sighting.Broke(cluster.Now, host.Node, $"cannot read a frame of {waiting.Link}: {refusal}")
            );
        }
    }

    // The codec has to bear it. Bytes that happen to read as a frame are stopped by what guards the wire (S11): no sum in a
    // frame of ours would tell an attacker's from ours.
    private void Refuse(LinkId link, PackedFrame damaged)
    {
        string? refusal;
        try
        {
            _ = damaged.Open(host.Clock, out refusal);
        }
#pragma warning disable CA1031 // Whatever the codec throws is a finding: it says that it never does.
        catch (Exception thrown)
#pragma warning restore CA1031
        {
            cluster.See(new Sighting.Broke(cluster.Now, host.Node, $"the codec threw {thrown}"));
            return;
        }

        cluster.See(new Sighting.Refused(cluster.Now, host.Node, link, refusal ?? "not what was sent"));
    }

    private void Step(Input input)
    {
        cluster.CountStep();
        var now = host.Clock;
        var isFollowed = !timersFirst && inbox.HasNext;
        effects.Clear();
        try
        {
            machine.Step(now, input, effects, isFollowed);
        }
#pragma warning disable CA1031 // Whatever the machine throws is a finding, with the seed that leads to it.
        catch (Exception thrown)
#pragma warning restore CA1031
        {
            cluster.See(new Sighting.Broke(cluster.Now, host.Node, $"Step({input}) threw {thrown}"));
            ended = true;
            return;
        }

        recording?.Note(now, input, isFollowed, effects, machine.NextWake);
        steps.See(now, input, effects, machine.NextWake);
        if (machine.NextWake <= now)
        {
            // The oracle has seen it; going on would never end.
            ended = true;
            return;
        }

        if (effects.Count > 0)
        {
            CarryOutAll();
        }

        if (!renewsDiskId && machine.NeedsNewDiskId)
        {
            renewsDiskId = true;
            cluster.Agenda.After(chance.Below(RestartsWithin), RenewDiskId);
        }
    }

    // As rasd does: once its handlers have ended, the core restarts on the same data under another id.
    private void RenewDiskId()
    {
        if (ended)
        {
            return;
        }

        if (paused || cluster.Now < host.BusyUntil || cluster.Now < host.Disk.StalledUntil)
        {
            cluster.Agenda.After(RestartsWithin, RenewDiskId);
            return;
        }

        host.KillAgent(DiskIdLost, closes: true);
        host.Disk.RenewId();
        host.StartAgentAfter(chance.Below(RestartsWithin));
    }

    private void CarryOutAll()
    {
        var inOrder = order.Shuffle(effects);
        var pause = pauseBeforeEffectsUntil - cluster.Now;
        pauseBeforeEffectsUntil = default;
        if (pause > TimeSpan.Zero)
        {
            held.AddRange(inOrder);
            BeginPause(pause);
            return;
        }

        stepping = true;
        var crashes = crashAfter >= 0;
        foreach (var effect in inOrder)
        {
            if (crashes && crashAfter-- == 0)
            {
                host.KillAgent("crash between two effects", closes: true);
            }

            if (ended)
            {
                break;
            }

            CarryOut(effect);
        }

        stepping = false;
    }

    private void CarryOut(Effect effect)
    {
        replying = effect is Effect.Persist { Reply: not null } write ? write : replying;
        if (runner is not null)
        {
            RunBy(runner, effect);
        }
        else if (effect is not Effect.Note)
        {
            SeeDone(effect);
            hands.CarryOut(effect);
        }
    }

    private void SeeDone(Effect effect)
    {
        if (cluster.SeesBeatsSent || Topics.OfDone(effect) != Topic.BeatSent)
        {
            cluster.See(new Sighting.Done(cluster.Now, host.Node, host.Clock, effect));
        }
    }

    private void RunBy(IEffectRunner product, Effect effect)
    {
        // What waited for the disk may have become old on the way: the product looks at every one.
        if (effect is not Effect.Send && IsStale(effect))
        {
            GiveBack(effect);
            return;
        }

        if (effect is not Effect.Note)
        {
            SeeDone(effect);
        }

        product.Run(effect);
        hands.Follow(effect);
    }

    // Sends are given back by the wire, which is simulated always.
    private void GiveBack(Effect effect)
    {
        if (runner is null || effect is Effect.Send)
        {
            inbox.Put(new Input.Returned(effect));
            return;
        }

        runner.Run(effect);
        if (!inbox.HasReturned(effect))
        {
            cluster.See(
                new Sighting.Broke(cluster.Now, host.Node, $"the runner did not give back what is too old: {effect}")
            );
        }
    }

    private void ScheduleWake()
    {
        if (ended || paused || machine.NextWake == Instant.Never)
        {
            return;
        }

        var at = host.TimeOf(machine.NextWake);
        if (at < wake.PlannedFor || wake.PlannedFor <= cluster.Now)
        {
            wake.PlannedFor = at;

            // A busy machine's timers come late; never early.
            var late = TimeSpan.FromMicroseconds(chance.Chance(1, 50) ? chance.Below(20_000) : chance.Below(300));
            cluster.Agenda.At(at + late, wake);
        }
    }

    private void OnWake()
    {
        if (ended || paused)
        {
            return;
        }

        if (machine.NextWake <= host.Clock)
        {
            Drain();
        }
        else
        {
            ScheduleWake();
        }
    }
}
