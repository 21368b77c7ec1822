using System.Diagnostics;

namespace ClusterRas.SiteBench;

/// <summary>One storm of synthetic panics, and the boots that follow it. It fails unless the cluster gets all of it right.</summary>
/// <param name="notifications">Null: the servers have no channel.</param>
internal sealed class StormRound(
    SiteCluster cluster,
    SyntheticAgents agents,
    SiteOptions options,
    NotificationSink? notifications
)
{
    private static readonly Wait Patience = new(TimeSpan.FromMinutes(5), 1000);

    private double ServerCpuMs => SiteCluster.Servers.Sum(server => new ProcessUsage(cluster[server].Id).CpuMs);

    private double BackEndCpuMs =>
        cluster.Etcd is { } etcd ? etcd.Members.Sum(member => new ProcessUsage(etcd[member].Id).CpuMs) : 0;

    private int QuietSeconds => agents.All.Count > 1000 ? 10 : 1;

    private static double OwnCpuMs => Environment.CpuUsage.TotalTime.TotalMilliseconds;

    /// <param name="report">Gets a line with what the table has no column for.</param>
    public async Task<Burst> RunAsync(int count, int logKib, MarkdownReport report)
    {
        SyntheticAgent[] victims = [.. agents.All.Take(count)];
        var master = await cluster.MasterAsync();
        await QuietAsync();
        var term = await cluster.TermAsync(master);
        var before = await cluster.CommitIndexAsync(master);
        var (cpuMsAtAck, ownMsAtAck) = (0.0, 0.0);
        var storm = new PanicStorm(victims, master, logKib)
        {
            OnAck = waiting =>
                (cpuMsAtAck, ownMsAtAck) = waiting == 0 ? (ServerCpuMs + BackEndCpuMs, OwnCpuMs) : (0, 0),
        };
        await agents.PowerOffAsync(victims);
        var operators = new OperatorWatch(cluster, master);
        await using var _ = operators;
        var (servers, backEnd, own) = (ServerCpuMs, BackEndCpuMs, OwnCpuMs);
        var startedAt = Stopwatch.GetTimestamp();
        var acks = await storm.RunAsync();
        Require(count - acks.Count, "got no ack within their window");
        var time = acks.Values.Max(ack => ack.After);
        var from = startedAt / (double)Stopwatch.Frequency;
        Program.Progress(
            $"storm with {logKib} KiB logs: master {SiteCluster.NameOf(master)}, "
                + $"CLOCK_MONOTONIC {from:0.000},{from + time.TotalSeconds:0.000}"
        );

        await QuietAsync();
        var (serverMs, etcdMs) = (ServerCpuMs - servers, BackEndCpuMs - backEnd);
        var quiet = Stopwatch.GetElapsedTime(startedAt) - TimeSpan.FromSeconds(QuietSeconds);
        await CheckAsync(master, before, acks, hasLogs: logKib > 0);
        var logs = logKib > 0 ? $", all logs seen after {Stopwatch.GetElapsedTime(startedAt).TotalSeconds:0} s" : "";
        var opened = await NotifiedAsync("opened", acks, startedAt);

        var (bootedAt, cpuMsAtBoot) = (Stopwatch.GetTimestamp(), ServerCpuMs + BackEndCpuMs);
        await agents.RebootAsync(victims);
        var joined = Stopwatch.GetElapsedTime(bootedAt);
        var closed = await NotifiedAsync("closed", acks, bootedAt);
        await QuietAsync();
        var rebootMs = ServerCpuMs + BackEndCpuMs - cpuMsAtBoot;
        Require(
            (await cluster.IncidentsAsync(master, after: before)).Count(one => one.CloseReason != "Rebooted"),
            "were not closed by the boot"
        );
        var elections = await cluster.TermAsync(await cluster.MasterAsync()) - term;
        var memoryMiB = SiteCluster.Servers.Max(server => new ProcessUsage(cluster[server].Id).PeakRssMiB);
        report.Line(
            $"- {logKib} KiB logs: last ack after {time.TotalSeconds:0.0} s ({acks.Values.Count(ack => ack.Witness != master)} by other servers; "
                + $"the load generator took {(ownMsAtAck - own) / 1000:0.0} CPU s), log quiet after {quiet.TotalSeconds:0} s{logs}{opened}; "
                + $"all booted in {joined.TotalSeconds:0} s{closed}; slowest status {operators.SlowestStatus.TotalSeconds:0.0} s, "
                + $"overview {operators.SlowestOverview.TotalSeconds:0.0} s; "
                + $"CPU ms each: {(serverMs + etcdMs) / count:0.0} until quiet, {rebootMs / count:0.0} for the boot; peak memory {memoryMiB:0} MiB"
                + (elections == 0 ? "; no election" : $"; {elections} ELECTIONS")
        );
        options.Memory?.Check(memoryMiB);
        if ((await cluster.ServerIncidentsAsync(master, before)).Find(one => one.Kind == "Silent") is { } silence)
        {
            throw new FixtureFailedException($"a live server was declared unresponsive: {silence}");
        }

        return new(time.TotalMilliseconds, cpuMsAtAck - servers - backEnd, serverMs + etcdMs, etcdMs, rebootMs);
    }

    private static void Require(int wrong, string what)
    {
        if (wrong > 0)
        {
            throw new FixtureFailedException($"{wrong} synthetic panics {what}");
        }
    }

    private async Task CheckAsync(int master, long after, Dictionary<string, PanicAck> acks, bool hasLogs)
    {
        // Another server has the traces that the master lost, and steps in some seconds later.
        List<SiteIncident> incidents = [];
        await new Wait(TimeSpan.FromSeconds(30), 2000).TryAsync(async () =>
            (incidents = await cluster.IncidentsAsync(master, after: after)).TrueForAll(one =>
                !hasLogs || one is { Signature: not "", HasWholeLog: true }
            )
        );
        var byVictim = incidents.ToLookup(one => one.Victim);
        Require(
            acks.Count(ack =>
                byVictim[ack.Key].ToList() is not [{ Kind: "Panic" } only] || only.Id != ack.Value.Incident
            ),
            "are not exactly one incident"
        );
        Require(incidents.Count(one => one.WasSilentFirst), "were first called unresponsive");
        Require(incidents.Count(one => hasLogs && one.Signature == ""), "have no signature");
        Require(incidents.Count(one => hasLogs && !one.HasWholeLog), "lack a part of their log");
        var withdrawals = incidents.Select(one => one.Withdrawal).OfType<string>().ToList();
        Require(withdrawals.Count, $"say that {withdrawals.FirstOrDefault()}");
    }

    private async Task<string> NotifiedAsync(string moment, Dictionary<string, PanicAck> acks, long since)
    {
        if (notifications is null)
        {
            return "";
        }

        await Patience.UntilAsync($"every incident is notified as {moment}", () =>
            Task.FromResult(notifications.HasAll(moment, acks.Values.Select(ack => ack.Incident)))
        );
        return $", notified within {Stopwatch.GetElapsedTime(since).TotalSeconds:0} s";
    }

    /// <summary>Waits until all servers have the same log, and nothing was committed for a second, or for ten where a snapshot can stall the log.</summary>
    private Task QuietAsync()
    {
        var (index, quietSeconds) = ((long)int.MinValue, 0);
        return Patience.UntilAsync("the log is quiet", async () =>
        {
            var last = index;
            var indexes = await Task.WhenAll(SiteCluster.Servers.Select(cluster.CommitIndexAsync));
            index = indexes.Min();
            quietSeconds = indexes.Max() - last <= (options.Handler?.BackgroundEntries ?? 0) ? quietSeconds + 1 : 0;
            return quietSeconds >= QuietSeconds;
        });
    }
}

/// <summary>One round of panics or puts. CPU times are sums over all servers and etcd members.</summary>
internal sealed record Burst(double Ms, double CpuMsToAck, double CpuMs, double EtcdCpuMs, double RebootCpuMs = 0);
