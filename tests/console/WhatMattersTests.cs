using ClusterRas.Console.View;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.Tests;

/// <summary>The headline and mutes.</summary>
public sealed class WhatMattersTests
{
    private readonly SickSite sick = new(racks: 3);

    private Known Known => sick.Site.Known;

    [Fact]
    public void Headline_AndHealth_StartWithTheWorst_AndCountEachNodeOnce()
    {
        Known.Health[3] = NodeHealth.Degraded;
        sick.Set(42, new("disk", "sdb", ConditionSeverity.Warning, "I/O error", ConditionClearing.Reboot));
        var status = sick.Site.Status();

        ClusterViewBuilder
            .Overview(status, "1")
            .Headline.Parts.ShouldBe([
                new("cn100 panicked.", $"#/incidents/{sick.Panic}"),
                new("cn42 has a critical condition.", "#/nodes/cn42"),
                new("cn43 is quarantined.", "#/nodes/cn43"),
                new("n03 is not reachable on every rail.", "#/nodes/n03"),
                new("2 nodes have a warning condition.", "#/nodes?is=warning"),
            ]);
        HealthViewBuilder.Of(status)[0].Code.ShouldBe("agents_failed");
    }

    [Fact]
    public void MuteOfEverything_IsNotHealthy_AndAnExpiredOneIsNotShown()
    {
        var (known, anna) = (new Known(), new AuditDetails("anna", "storm", 1));
        known.Log(new EntryPayload.Muted(Known.Node(2), [], long.MaxValue, true, anna));
        known.Log(new EntryPayload.Muted(null, [], 1, false, anna));
        ClusterViewBuilder.Overview(known.Status(), "1").Headline.Level.ShouldBe(Level.Good);

        known.Log(new EntryPayload.Muted(null, [], long.MaxValue, false, anna));
        var overview = ClusterViewBuilder.Overview(known.Status(), "1");

        (overview.Headline.Level, overview.Headline.Text).ShouldBe((Level.Weak, "All notifications are muted."));
        overview.Mutes.Select(mute => mute.Subject).ShouldBe(["all notifications", "n02 (maintenance)"]);
        NodeMessages
            .List(known.Status(), new(), null, "1")
            .Nodes.ShouldAllBe(node => node.Mutes.Any(MuteMessages.CoversEverything));
    }
}
