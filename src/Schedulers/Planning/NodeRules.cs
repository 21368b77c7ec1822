using ClusterRas.Options;

namespace ClusterRas.Schedulers;

/// <summary>What one node needs, apart from the limits of the whole cluster. Pure.</summary>
internal sealed class NodeRules
{
    // An older panic is not about the boot that the scheduler has started since.
    private const long FreshPanicMs = 60_000;

    // Health warns about a clock that is further off.
    private const long ClockSkewMsMax = 60_000;

    private readonly ClusterSnapshot cluster;
    private readonly ClusterNode node;
    private readonly SchedulerNode target;
    private readonly SchedulerSettings settings;
    private readonly List<NodeCondition> faults;
    private readonly Step? main;

    public NodeRules(ClusterSnapshot cluster, ClusterNode node, SchedulerNode target, SchedulerSettings settings)
    {
        (this.cluster, this.node, this.target, this.settings) = (cluster, node, target, settings);
        faults = [.. node.Conditions.Where(one => one.IsQuarantine || (settings.Drain && one.IsCritical))];
        HasLostMark = target is { IsOutOfService: true, Mark: { } mark } && IsLost(mark);
        main = MarkFailure() ?? SpareJobs(Settle());
    }

    /// <summary>Why it is not in the state that its health calls for.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>Set if nothing else keeps it from its release.</summary>
    public AwaitedChecks? AwaitedChecks { get; private set; }

    /// <summary>It stays out of service until a person removes its mark in the scheduler.</summary>
    public bool HasLostMark { get; }

    /// <summary>The controller will never release it.</summary>
    public bool NeedsRemovalByHand => HasLostMark || target.WasMarked || IsAnothersMark;

    /// <summary>We keep it out of service for a condition.</summary>
    public bool CountsTowardsCap => target.Mark is { } mark && (!mark.IsFailure || faults.Count > 0);

    /// <summary>It has a condition that calls for a drain.</summary>
    public bool IsUnhealthy => faults.Count > 0;

    private Failure? Failure => node.Failure is { } open && settings.Mark.Contains(open.Kind) ? open : null;

    private bool IsAnothersMark => target is { Mark: not null, MarkedFor: { } owner } && owner != node.Name;

    /// <remarks>Lazy, so that a look for another step does not search for a suspect.</remarks>
    public IEnumerable<Step> Steps()
    {
        Func<Step?>[] rules = [() => main, Eviction, Announcement, Publication, Hold];
        return rules.Select(static rule => rule()).OfType<Step>();
    }

    private bool IsUnknown(Mark mark) => mark.Incident > cluster.Index || node.IsForeignIncident(mark.Incident);

    private bool IsOfThisHistory(Mark mark) =>
        mark.History == cluster.History
        || (
            mark.History == default
            && mark.Incident >= (ulong)cluster.History.ResumedAt.Value
            && mark.Incident < cluster.UnnamedMarksBelow
        );

    // An incident that is in the backup does not vouch for its mark: the node may have been quarantined later while it was
    // down, which leaves the mark as it is. A quarantine does, because only a person ends it.
    private bool IsLost(Mark mark) =>
        mark.Replaced is not null
        || IsUnknown(mark)
        || !(IsOfThisHistory(mark) || node.SurvivingQuarantines.Contains(mark.Incident));

    private Step? MarkFailure()
    {
        if (Failure is not { IsMarked: false } failure)
        {
            return null;
        }

        var needsProof = node.MayHaveChecks || !settings.Check.IsEmpty || faults.Count > 0;
        if (
            target.ReturnsFromReboot
            && needsProof
            && failure.Kind != FailureKind.Unresponsive
            && !HasComeUpSince(failure)
        )
        {
            return Step(StepKind.Mark, failure.Incident, failure.Text) with
            {
                KeepsLostMark = HasLostMark,
                EndsReboot = true,
            };
        }

        // Slurm never powers up a node that is down, so it could not rejoin.
        var isFreshPanic = failure.Kind == FailureKind.Panic && cluster.UnixMs - failure.UnixMs < FreshPanicMs;
        if (target.IsPoweredDown || (target.IsBooting && !isFreshPanic))
        {
            return null;
        }

        if (HasComeUpSince(failure))
        {
            return Wait($"not marked for incident {failure.Incident}: the scheduler has seen it come up since");
        }

        return target is { HeldFor: not null, HasJobs: false }
            ? null
            : Step(StepKind.Mark, failure.Incident, failure.Text) with
            {
                KeepsLostMark = HasLostMark,
            };
    }

    // A kubelet stamps the time by its own clock, and keeps the stamp after that clock has been corrected.
    private bool HasComeUpSince(Failure failure)
    {
        var isPanickedBoot = failure.Kind == FailureKind.Panic && target.Boot == node.Boot;
        return !isPanickedBoot
            && target.UpSinceUnixMs > failure.UnixMs
            && target.UpSinceUnixMs <= cluster.UnixMs + ClockSkewMsMax;
    }

    private Step? SpareJobs(Step? step) =>
        step is { Kind: StepKind.Drain } && target.DrainEndsJobs
            ? Wait("it is drained once it has powered up, because a drain would now end its jobs")
            : step;

    private Step? Settle()
    {
        var isRebootMarked = settings.Mark.Contains(FailureKind.Reboot);
        if (target.ResumesAfterReboot && !isRebootMarked && faults.Exists(static fault => !fault.ClearsOnReboot))
        {
            Obstacle ??= "its reboot will resume it while it is unhealthy, and a job may start; use nextstate=DOWN";
        }

        if (target.WasMarked)
        {
            var why = PlainText.Of(target.HeldFor ?? "its clusterras taint has no annotation");
            return Wait($"it stays out of service until an administrator resumes it: {why}");
        }

        if (target.HeldFor is { } reason)
        {
            return faults.Count > 0 || Failure is not null
                ? Wait($"it is already out of service for another reason: {PlainText.Of(reason)}")
                : null;
        }

        if (target.Mark is not { } mark)
        {
            return faults.Count > 0 ? NewDrain() : null;
        }

        if (IsAnothersMark)
        {
            return Wait($"{target.Name} is marked for the node {PlainText.Of(target.MarkedFor!)}");
        }

        if (HasLostMark)
        {
            var why = IsUnknown(mark) ? "which is not in this server's log" : "and history has been lost since";
            return Wait(
                $"it stays out of service until an administrator resumes it: it was marked for {PlainText.Of(mark.Cause)}, {why}"
            );
        }

        return faults.Count > 0 ? Keep(mark) : Release(mark);
    }

    private Step? NewDrain()
    {
        if (target.IsOutOfService)
        {
            return Wait($"it is drained later if it is still unhealthy: {target.Order ?? "it is out of service"}");
        }

        if (faults.Exists(static fault => fault.IsQuarantine))
        {
            return Drain();
        }

        // A node that is off cannot clear its conditions, and would never be started again.
        var since = faults.Min(static fault => fault.Incident);
        var isOff = node.Presence is Presence.Off or Presence.NeverJoined || target.IsPoweredDown;
        return isOff || since > cluster.Index ? null : Drain() with { QueuedSince = since };
    }

    private Step? Keep(Mark mark)
    {
        var drain = Drain();
        if (!target.IsOutOfService)
        {
            return drain;
        }

        if (node.Presence != Presence.Running || target.Order is not null)
        {
            return null;
        }

        // At a second reboot, Slurm 22.05 replaces a reason that still tells of the first, and the mark would be lost.
        var isCurrent =
            !mark.IsFailure
            && !mark.Text.Contains(" : reboot issued", StringComparison.Ordinal)
            && mark.Incident == drain.Incident
            && mark.Text.StartsWith(drain.Text, StringComparison.Ordinal);
        return isCurrent ? Reboot(drain) : drain;
    }

    private Step? Reboot(Step drain)
    {
        var wouldHelp = faults.TrueForAll(static fault => fault is { ClearsOnReboot: true, IsQuarantine: false });
        if (settings.RebootsPerHour == 0 || !wouldHelp || !target.CanReboot)
        {
            return null;
        }

        if (node.InMaintenance)
        {
            return Wait("it is not rebooted during its maintenance");
        }

        if (cluster.IsLossUnconfirmed || cluster.IsLossRecent)
        {
            return Wait("it is not rebooted within an hour of lost history, which may have had reboots");
        }

        return faults.Exists(static fault => fault.HadReboot)
            ? Wait("it has already had its reboot for this fault")
            : drain with
            {
                Kind = StepKind.Reboot,
            };
    }

    private Step? Release(Mark mark)
    {
        if (cluster.IsLossUnconfirmed)
        {
            return Wait("nothing is released until the loss of the ledger is confirmed; see rasctl health");
        }

        var isBack =
            node.Presence == Presence.Running || (target.IsPoweredDown && node.Presence != Presence.NeverJoined);
        if (!isBack)
        {
            return Wait(node.OpenIncident is { } open ? $"incident {open} is open" : "it sends no heartbeats");
        }

        if (node.InMaintenance)
        {
            return Wait("it is in maintenance");
        }

        if (target.Order is { } order)
        {
            return Wait(order);
        }

        // A node that power saving has shut down runs no checks, and is not started until it is released.
        AwaitedChecks = node.Presence == Presence.Running ? node.AwaitedChecks : null;
        return AwaitedChecks is null ? Step(StepKind.Release, mark.Incident, mark.Text) : Wait(AwaitedChecks.Text);
    }

    private Step? Eviction()
    {
        if (target.Mark is not { IsFailure: true } mark || IsAnothersMark)
        {
            return null;
        }

        if (!target.IsEvicted)
        {
            var isDue = target is { AwaitsEviction: true, HasRebooted: false } && node.OpenIncident == mark.Incident;
            return isDue ? Step(StepKind.Evict, mark.Incident, node.Failure?.Text ?? mark.Text) : null;
        }

        // The kubelet's new boot counts too, because the eviction may keep rasd's pod away.
        // Another incident does not after lost history, when the same death gets a second one.
        var hasReturned =
            target.HasRebooted
            || node.Presence == Presence.Running
            || ((node.OpenIncident ?? mark.Incident) != mark.Incident && IsOfThisHistory(mark) && !IsUnknown(mark));
        return hasReturned && !cluster.IsLossUnconfirmed ? Step(StepKind.EndEviction, mark.Incident, mark.Text) : null;
    }

    private Step? Hold() =>
        settings.HoldSuspects && node.Crash is { } crash && node.FindSuspect() is { } job
            ? Step(StepKind.Hold, crash.Incident, $"job {job.Family()!.Id} is a repeat suspect") with
            {
                Suspect = job,
            }
            : null;

    // After the mark, which lists the pods.
    private Step? Announcement() =>
        target.Published is not null && node.Crash is { } crash && main?.Kind != StepKind.Mark
            ? Step(StepKind.Announce, crash.Incident, crash.Text) with
            {
                Lost = settings.TellJobs ? crash.Lost : null,
            }
            : null;

    private Step? Publication()
    {
        if (target.Published is not { } published)
        {
            return null;
        }

        // A condition that is missing from an incomplete record has not been cleared.
        var changes = NodeConditions.Changes(node, Failure, published);
        changes = HasLostMark || cluster.IsLossUnconfirmed ? changes.RemoveAll(static one => !one.IsTrue) : changes;
        var text = string.Join(", ", changes.Select(static one => $"{one.Type}={one.IsTrue}"));
        return changes.IsEmpty ? null : Step(StepKind.Publish, 0, text) with { Conditions = changes };
    }

    private Step Drain()
    {
        var fault = faults.MaxBy(static fault => (fault.IsQuarantine, fault.Incident))!;
        return Step(StepKind.Drain, fault.Incident, fault.Text);
    }

    private Step Step(StepKind kind, ulong incident, string text) =>
        new(kind, node.Name, target.Name, incident, text)
        {
            From = target.Mark,
            History = cluster.History,
            Boot = node.Boot,
            IsPoweredDown = target.IsPoweredDown,
        };

    private Step? Wait(string reason)
    {
        Obstacle ??= reason;
        return null;
    }
}
