using ClusterRas.Security;

namespace ClusterRas.Daemon.Tests;

/// <summary>A node that runs but cannot join is not silent, shows its cause, and still has its panic acked.</summary>
[Collection<Serial>]
public sealed class RejectedNodeTests : IDisposable
{
    private readonly RealCluster cluster = new(nodeCount: 3);

    private RealNode Victim => cluster[3];

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task AnExpiredCertificate_OpensNoIncident()
    {
        var tls = await TlsFiles.StartAsync(cluster);
        using var issuer = tls.KeyPair("ca/ca");
        var authority = new CertificateAuthority(issuer, cluster.Topology.Cluster);
        var (certificate, key) = authority.SignCertificate(
            authority.NewCredential(AccessRole.Node, "n3", TimeSpan.FromHours(-1)),
            []
        );
        Victim.Kill();
        await File.WriteAllTextAsync(tls.In("n3/tls/node.key"), key);
        await File.WriteAllTextAsync(tls.In("n3/tls/node.crt"), certificate);
        Victim.Start();

        await ProblemAsync(tls, "certificate_invalid", "the certificate of n3 expired at");
        await OutlastSilenceAsync();
        (await cluster[1].IncidentsAsync()).ShouldBeEmpty();
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task ANewBootWithItsClockTwoDaysBehind_OpensNoIncident_AndItsPanicIsAcked()
    {
        Assert.SkipWhen(WrongClock.Absence is not null, WrongClock.Absence ?? "");
        var tls = await TlsFiles.StartAsync(cluster);
        var before = (await Victim.StatusAsync())!.Life;
        Victim.Kill();
        Victim.NewBoot();
        Victim.Around = WrongClock.Around(TimeSpan.FromDays(-2));
        Victim.Start();

        await ProblemAsync(tls, "clock_wrong", "is not valid before");
        await OutlastSilenceAsync();
        (await cluster[1].IncidentsAsync()).ShouldBeEmpty();

        var key = (await File.ReadAllLinesAsync(tls.In("n3/cluster.key"))).First(line => !line.StartsWith('#'));
        var boot = new LifeView { Boot = Guid.NewGuid().ToString("N"), Tag = before.Tag + 1 };
        using var kernel = new SimulatedModule(Convert.FromHexString(key), cluster.Topology.Cluster, Victim, boot);
        Victim.Freeze();
        kernel.Send(cluster[1], kernel.Report(cluster[1]));

        (await cluster[1].IncidentAsync(await kernel.AckAsync()))!.Kind.ShouldBe(EventKind.Panic);
    }

    public void Dispose() => cluster.Dispose();

    private async Task ProblemAsync(TlsFiles tls, string code, string text)
    {
        var shown = await cluster.UntilAsync(code, async () =>
            await Rasctl.RunAsync(cluster.TopologyPath, "--credentials", tls.Admin, "--node", "n1", "--json", "health")
                is var run
            && run.Out.Contains(code, StringComparison.Ordinal)
                ? run.Out
                : null
        );
        shown.ShouldContain(text);
        shown.ShouldNotContain("agent_down");
    }

    /// <summary>Until n3 has been unheard for much longer than it takes to be declared silent.</summary>
    private Task OutlastSilenceAsync() =>
        cluster.UntilAsync("no heartbeat for 8 s", async () =>
            (await cluster[1].StatusAsync())?.Members[2].Rails[0].HeardAgoMs > 8000
        );
}
