using ClusterRas.E2e.Fixture;
using ClusterRas.Harness.Agents;

namespace ClusterRas.E2e.Agents;

/// <summary>Servers fail under many synthetic agents.</summary>
internal static class OutageScenarios
{
    public static async Task<string> StormAsync(Site site)
    {
        // More panics than the master takes at once, so that some are left when it is killed.
        var (count, panics) = site.Options.IsQuick ? (400, 300) : (2000, 500);
        await site.StartAsync();
        await site.Synthetic.GrowAsync(count);
        SyntheticAgent[] victims = [.. site.Synthetic.All.Take(panics)];
        var names = Array.ConvertAll(victims, victim => victim.Name);
        var master = await site.Cluster.MasterAsync();
        var storm = new PanicStorm(victims, master, logKib: 32)
        {
            OnAck = waiting =>
            {
                if (waiting == panics - 1)
                {
                    site.Cluster[master].Signal(Posix.Kill);
                }
            },
        };
        await site.Synthetic.PowerOffAsync(victims);
        var acks = await storm.RunAsync();
        Site.None("no ack within the window for", names.Except(acks.Keys));
        var slowest = acks.Values.Max(ack => ack.After);
        Check.That(slowest <= TimeSpan.FromSeconds(35), $"the last ack came after {slowest.TotalSeconds:0.0} s");

        await site.Cluster[master].Exited;
        site.Cluster.Start();
        var incidents = await site.ExpectAsync(names, "Panic");
        Site.None("the ack names another incident for", names.Where(name => acks[name].Incident != incidents[name].Id));

        // Servers without CAP_NET_ADMIN may have too small a buffer.
        var dropped = SiteCluster.DroppedDatagrams;
        await Check.EventuallyAsync(async () =>
            Site.None(
                "no trace for",
                (await site.Cluster.IncidentsAsync(master)).Where(one => one.Signature == "").Skip((int)dropped)
            )
        );
        var traced = (await site.Cluster.IncidentsAsync(master)).First(one => one.Signature != "");
        Check.Contains(
            "synthetic_fault",
            await site.Rasctl.RunAsync("events", "cat", $"{traced.Id}", "stack-trace"),
            "the trace"
        );

        await site.Synthetic.RebootAsync(victims);
        incidents = await site.ExpectAsync(names, "Panic", "Rebooted");
        return $"{panics} of {count} synthetic agents acked in {slowest.TotalSeconds:0.0} s, "
            + $"{acks.Values.Count(ack => ack.Witness != master)} by the surviving servers; "
            + $"{incidents.Values.Count(incident => incident.Signature != "")} traces, {dropped} datagrams dropped";
    }

    public static async Task<string> RestartAsync(Site site)
    {
        var count = site.Options.IsQuick ? 200 : 2000;
        await site.StartAsync();
        await site.Synthetic.GrowAsync(count);
        var real = await site.StartRealAgentsAsync(3);

        // No synthetic agent answers a probe, so only its heartbeats keep it from being declared silent.
        await PacketFilter.CutAsync(site.Synthetic.All.Select(agent => agent.Address));
        foreach (var server in SiteCluster.Servers)
        {
            site.Cluster[server].Dispose();
        }

        // When the servers have found this one, they have judged them all.
        var dead = site.Synthetic.All[0];
        site.Synthetic.Heartbeats.Stop(dead);
        site.Cluster.Start();
        await site.ExpectAsync([dead.Name], "Silent");
        await site.ExpectUpAsync(real.Names);
        site.Synthetic.Heartbeats.Start(dead);
        await site.ExpectAsync([dead.Name], "Silent", "HeardAgain");
        return $"of {count} synthetic and {real.Names.Count} real agents, only the one that had stopped was declared silent";
    }
}
