using ClusterRas.Fabric;
using ClusterRas.Local.Sources;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Sentry.Settings;
using ClusterRas.Sentry.Stock;
using Values = System.Collections.Generic.Dictionary<ClusterRas.Sentry.Settings.DriverFile, string>;

namespace ClusterRas.Node.Sources;

/// <summary>The armed state, as <c>SentrySettings</c> in sentry.proto describes it.</summary>
internal sealed record DriverStatus(
    string State,
    string[] Problems,
    (DriverFile File, string Value, string Source)[] Settings
);

/// <summary>Keeps the sysSentry drivers loaded and armed. Panics and reboots stay armed when rasd ends. Thread-safe; calls may block.</summary>
/// <param name="publish">Receives whether this kernel would report a panic.</param>
internal sealed class DriverArmer(
    IDriverHost host,
    SavedSettings store,
    LinkRecordFile linkRecord,
    Func<DriverPlan> currentPlan,
    Action<ArmingResult> publish,
    TimeProvider time,
    ILogger log
)
{
    public static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(2);

    private const string NoNotifiers =
        "panics are not reported because crash_kexec_post_notifiers is off; add it to the kernel command line";
    private const string NoNumaRemote =
        "memory pressure is not reported without numa_remote; add it to the kernel command line, or remove oom from the events option";

    private const string NoDevice =
        "oom and power_off stay off until rasd can open the drivers' device; rasctl health has the reason";

    private static readonly TimeSpan StopWait = TimeSpan.FromSeconds(2);

    // Without a reader, each direct reclaim blocks for 35 s and a power-off is vetoed.
    private static readonly DriverFile[] Blocking = [DriverFile.Oom, DriverFile.PowerOff];

    // A heartbeat from a node that is no longer in a peer's list uses up a receive buffer there.
    private static readonly DriverFile[] OnlyWhileRunning = [.. Blocking, DriverFile.Heartbeat];

    // Older drivers lack these.
    private static readonly DriverFile[] Optional = [DriverFile.Link, DriverFile.LocalRas];

    private readonly Lock gate = new();
    private volatile bool isStopped;
    private string? unguarded;
    private Values? saved;
    private string? damage;
    private Backoff? loading;
    private string? logged;

    private DriverLinks Links => field ??= new(host, linkRecord, time, log);

    private DriverWriter Writer => field ??= new(host, Links, time, log);

    public async Task RunAsync(CancellationToken stop)
    {
        isStopped = false;
        try
        {
            await OwnThread.RunAsync(() => Run(stop), stop);
        }
        finally
        {
            await OwnThread
                .RunAsync(Stop, CancellationToken.None)
                .WaitAsync(StopWait, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Turns off, for good, the switches that need a running rasd. If a driver hangs, they go off at the exit.</summary>
    public void Stop()
    {
        isStopped = true;
        lock (gate)
        {
            var ours = currentPlan().Wanted(saved ?? []).Keys;
            var on = OnlyWhileRunning.Where(file => ours.Contains(file) && Writer.Read(file) == "on").ToList();
            if (on.Count(file => Writer.Write(file, "off") is null) == on.Count)
            {
                host.TurnOffAtExit([]);
            }
        }
    }

    /// <summary>Loads what is missing and corrects what differs.</summary>
    /// <param name="reload">Also read the saved settings again, and retry failures at once.</param>
    public DriverStatus Check(bool reload = false)
    {
        lock (gate)
        {
            if (saved is null || reload)
            {
                try
                {
                    (saved, damage) = (store.Load(), null);
                }
                catch (SettingsRefusedException error)
                {
                    (saved, damage) = (saved ?? [], error.Message);
                }
            }

            LoadDrivers(reload);
            if (reload)
            {
                Links.RetryMissingDies();
            }

            var plan = currentPlan();
            var wanted = plan.Wanted(saved);
            Apply(Writable(plan, wanted), reload);
            return Report(plan, wanted);
        }
    }

    /// <summary>Applies what follows <c>sentryctl set</c>.</summary>
    /// <exception cref="SettingsRefusedException">The earlier settings stay.</exception>
    public DriverStatus Set(IReadOnlyList<string> arguments)
    {
        lock (gate)
        {
            var current = Check().Settings.ToDictionary(one => one.File, one => one.Value);
            var plan = currentPlan();
            var changes = Parse(
                arguments,
                plan.Wanted(saved!).GetValueOrDefault(DriverFile.Eid, current[DriverFile.Eid])
            );
            var configured = plan.Configured();
            var next = damage is null ? new Values(saved!) : throw new SettingsRefusedException(damage);
            foreach (var (file, value) in changes)
            {
                // Repeating the topology must not pin the value against later topology changes.
                next[file] = value;
                if (configured.TryGetValue(file, out var usual) && DriverPlan.Equivalent(file, usual, value))
                {
                    next.Remove(file);
                }
            }

            var wanted = plan.Wanted(next);
            var refusal =
                changes.Keys.Any(IsUnloaded(host.Missing())) ? loading?.Error ?? "the driver was unloaded; try again"
                : changes.GetValueOrDefault(DriverFile.Panic) == "on" && !host.RunsPanicNotifiers ? NoNotifiers
                : changes.Keys.Intersect(Optional).FirstOrDefault(file => host.Read(file) is null) is { } absent
                    ? DriverWriter.Refusal(absent, Errno.NoEntry)
                : changes.ContainsKey(DriverFile.ClientInfo) ? plan.PeerListConflict(wanted)
                : null;
            return refusal is null
                ? Commit(next, Writable(plan, wanted), [.. changes.Keys], current)
                : throw new SettingsRefusedException(refusal);
        }
    }

    /// <summary>Discards the saved settings. What the configuration does not cover returns to the driver's default.</summary>
    public DriverStatus Reset()
    {
        lock (gate)
        {
            var current = Check().Settings.ToDictionary(one => one.File, one => one.Value);
            var plan = currentPlan();
            var wanted = plan.Wanted(new Values());
            foreach (var file in saved!.Keys)
            {
                wanted.TryAdd(file, file.Default);
            }

            return Commit([], Writable(plan, wanted), [], current);
        }
    }

    private static Values Parse(IReadOnlyList<string> arguments, string eids)
    {
        // The model catches bad values before anything is written. What depends on the machine is left to the drivers.
        var machine = new StockMachine { IsLinked = true };
        machine.SetLocal([.. eids.Split(';').Select(text => Eid.TryParse(text, out var eid) ? eid : Eid.None)]);
        var verdict = StockTool.Run(["set", .. arguments], machine)!;
        if (!verdict.IsTaken)
        {
            throw new SettingsRefusedException(verdict.Explain());
        }

        var changes = verdict.Writes.ToDictionary(write => DriverFile.Find(write.File)!, write => write.Text);
        return changes.ToDictionary(one => one.Key, one => one.Key.Normalize(one.Value));
    }

    private static Func<DriverFile, bool> IsUnloaded(string[] missing) =>
        file => missing.Contains(file.Module == DriverFile.Oom.Module ? file.Module : DriverFile.Panic.Module);

    private void Run(CancellationToken stop)
    {
        var stopped = stop.WaitHandle;
        do
        {
            Check();
        } while (!stop.IsCancellationRequested && !stopped.WaitOne(CheckEvery));
    }

    private void Apply(Values values, bool retryNow)
    {
        if (!isStopped)
        {
            unguarded = host.TurnOffAtExit([.. OnlyWhileRunning.Where(file => values.GetValueOrDefault(file) == "on")]);
            Writer.Apply(values, retryNow);
        }
    }

    private DriverStatus Commit(Values next, Values wanted, DriverFile[] changed, Values before)
    {
        var working = DriverFile.All.Where(file => Writer.ErrorOf(file) is null).ToArray();
        Apply(wanted, retryNow: true);
        var refusal = isStopped
            ? "rasd is stopping; try again when it runs"
            : changed.Select(Writer.ErrorOf).FirstOrDefault(error => error is not null) ?? store.Save(next);
        if (refusal is null)
        {
            (saved, damage) = (next, null);
            return Check();
        }

        var plan = currentPlan();
        var earlier = Writable(plan, plan.Wanted(saved!));
        foreach (var file in wanted.Keys)
        {
            earlier.TryAdd(file, before[file]);
        }

        Apply(earlier, retryNow: true);
        var stuck = working.Select(Writer.ErrorOf).FirstOrDefault(error => error is not null);
        Check();
        throw new SettingsRefusedException(
            stuck is null ? refusal : $"{refusal}. Restoring the earlier settings also failed: {stuck}"
        );
    }

    private Values Writable(DriverPlan plan, Values wanted)
    {
        var isUnloaded = IsUnloaded(host.Missing());
        var values = wanted.Where(one => !isUnloaded(one.Key)).ToDictionary();
        if (wanted[DriverFile.Panic] == "on" && !host.RunsPanicNotifiers)
        {
            values.Remove(DriverFile.Panic);
        }

        if (plan.PeerListConflict(wanted) is not null)
        {
            values.Remove(DriverFile.ClientInfo);
        }

        foreach (var file in Optional.Where(file => host.Read(file) is null))
        {
            values.Remove(file);
        }

        foreach (var file in Blocking.Where(file => plan.LacksDevice && values.ContainsKey(file)))
        {
            values[file] = "off";
        }

        return values;
    }

    private void LoadDrivers(bool retryNow)
    {
        var missing = host.Missing();
        if (missing.Length > 0 && !retryNow && loading?.IsOver(time) == false)
        {
            return;
        }

        string? failure = null;
        foreach (var driver in missing)
        {
            if (logged is not null && loading is null)
            {
                SentryLog.Unloaded(log, driver, "Loading it again");
            }

            var error = host.Load(driver);
            if (host.Missing().Contains(driver))
            {
                failure ??=
                    $"cannot load {driver} ({error ?? "its /proc directory did not appear"}); install the sysSentry drivers for this kernel";
            }
        }

        loading = failure is null ? null : Backoff.After(loading, failure, time);
    }

    private DriverStatus Report(DriverPlan plan, Values wanted)
    {
        var actual = DriverFile.All.ToDictionary(file => file, file => Writer.Read(file) ?? "");
        var paths = new PanicPaths(plan.Topology, wanted, actual, Links.IsLinked);
        var wantsPanic = wanted[DriverFile.Panic] == "on";
        string?[] found = loading is not null
            ? [loading.Error]
            :
            [
                damage,
                wantsPanic && !host.RunsPanicNotifiers ? NoNotifiers : null,
                plan.PeerListConflict(wanted),
                .. DriverFile.All.Select(Writer.ErrorOf),
                .. paths.MissingLinks(),
                .. plan.Warnings(wanted),
                plan.LacksDevice && Blocking.Any(file => wanted.GetValueOrDefault(file) == "on") ? NoDevice : null,
                unguarded,
                actual[DriverFile.Oom] == "on" && !host.HasNumaRemote ? NoNumaRemote : null,
            ];
        var problems = found.OfType<string>().Distinct().ToArray();
        var state =
            loading is not null ? "not_loaded"
            : problems.Length > 0 ? "degraded"
            : "armed";
        var summary = string.Join(". ", problems.Prepend(state));
        if (summary != logged)
        {
            logged = summary;
            SentryLog.State(log, problems.Length == 0 ? LogLevel.Information : LogLevel.Warning, summary);
        }

        publish(paths.Judge(host.RunsPanicNotifiers));
        return new DriverStatus(
            state,
            problems,
            [
                .. DriverFile.All.Select(file =>
                    (
                        file,
                        actual[file],
                        saved!.ContainsKey(file) ? "set"
                        : wanted.ContainsKey(file) && (actual[file].Length > 0 || !Optional.Contains(file)) ? "config"
                        : "driver"
                    )
                ),
            ]
        );
    }
}
