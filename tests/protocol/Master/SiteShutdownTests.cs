using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>An agent goes down while all servers are down.</summary>
public sealed class SiteShutdownTests
{
    private readonly AgentSite site = new();
    private readonly NodeId agent;

    public SiteShutdownTests() => agent = site.Join("cn1", "10.9.0.1");

    private Incident Outage => site.State.FatalIncidentsOf(agent).ShouldHaveSingleItem();

    [Fact]
    public void AgentThatStaysOff_IsOff_AndHasNotFailed()
    {
        RestartServers(inOrder: true, reboots: true, AgentState.Unreachable);

        (Outage.IsPresumedShutdown, Shutdowns.StaysDown(Outage), Outage.FellSilent).ShouldBe((true, true, true));
        Outage.IsFailure(inMaintenance: false).ShouldBeFalse();
    }

    [Fact]
    public void AgentThatBootsWithTheServers_HasItsOutageRecorded_AsNoFailure()
    {
        var ended = site.State.NodeBoots[agent].Current;
        RestartServers(inOrder: true, reboots: true, AgentState.Late);
        site.Join("cn1", "10.9.0.1", boot: 2);

        UncleanEnd.Find(site.State, agent, ended).ShouldBe(Outage);
        (Outage.Closed, Outage.IsFailure(inMaintenance: false)).ShouldBe((CloseReason.Rebooted, false));
    }

    [Fact]
    public void AgentWhoseDiskShowsACrash_HasFailed()
    {
        RestartServers(inOrder: true, reboots: true, AgentState.Unreachable);
        var end = new Attachment(AttachmentTypes.Boot, AttachmentSources.Host, 1, "") { Name = UncleanEnd.Evidence };

        (Outage with { Attachments = [new(default, end)] }).IsFailure(inMaintenance: false).ShouldBeTrue();
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void AfterAPowerCut_OrARestartOfRasd_AMissingAgentHasFailed(bool inOrder, bool reboots)
    {
        RestartServers(inOrder, reboots, AgentState.Unreachable);

        Outage.Kind.ShouldBe(EventKind.Silent);
    }

    [Fact]
    public void AgentThatWasHeardAfterTheShutdown_HasFailed()
    {
        RestartServers(inOrder: true, reboots: true, state: null);
        site.See(agent, AgentState.Unreachable);
        site.Run(8);

        Outage.Kind.ShouldBe(EventKind.Silent);
    }

    [Fact]
    public void AfterARestore_AMissingAgentHasFailed()
    {
        RestartServers(inOrder: true, reboots: true, AgentState.Unreachable, restores: true);

        Outage.Kind.ShouldBe(EventKind.Silent);
    }

    private void RestartServers(bool inOrder, bool reboots, AgentState? state, bool restores = false)
    {
        var cluster = site.Cluster;
        site.Run(1);
        cluster.StopsInOrder = inOrder;
        Array.ForEach([0, 1, 2], server => cluster.Stop(server));
        if (restores)
        {
            cluster.Restore(cluster.Disks[0].State, new("anna", "", 1));
        }

        foreach (var server in new[] { 0, 1, 2 })
        {
            cluster.Boot[server] += reboots ? 1 : 0;
            cluster.Start(server);
        }

        if (state is { } found)
        {
            site.See(agent, found);
            site.NeverHeard.UnionWith(cluster.Running.Select(server => (server, agent)));
        }

        site.Run(8);
    }
}
