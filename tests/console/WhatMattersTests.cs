using ClusterRas.Console.View;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.Tests;

/// <summary>The headline, mutes, active conditions, and what crashes have in common.</summary>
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

        ClusterPicture
            .Overview(status, "1")
            .Headline.ShouldBe(
                new(
                    Level.Bad,
                    "cn100 panicked. cn42 has a critical condition. cn43 is quarantined. n03 is not reachable on every rail. 2 nodes have a warning condition."
                )
            );
        HealthPicture.Of(status)[0].Code.ShouldBe("agents_failed");
    }

    [Fact]
    public void MuteOfEverything_IsNotHealthy_AndAnExpiredOneIsNotShown()
    {
        var (known, anna) = (new Known(), new Warrant("anna", "storm", 1));
        known.Log(new EntryPayload.Muted(Known.Node(2), [], long.MaxValue, true, anna));
        known.Log(new EntryPayload.Muted(null, [], 1, false, anna));
        ClusterPicture.Overview(known.Status(), "1").Headline.Level.ShouldBe(Level.Good);

        known.Log(new EntryPayload.Muted(null, [], long.MaxValue, false, anna));
        var overview = ClusterPicture.Overview(known.Status(), "1");

        overview.Headline.ShouldBe(new(Level.Weak, "All notifications are muted."));
        overview.Mutes.Select(mute => mute.Subject).ShouldBe(["all notifications", "n02 (maintenance)"]);
        NodesPicture.Of(known.Status(), new()).Nodes.ShouldAllBe(node => node.Muted == "all");
    }

    [Fact]
    public void ConditionsIncident_IsActiveUntilItIsCleared()
    {
        var gpu = new Condition("gpu-failed", "", ConditionSeverity.Critical, "Xid 79", ConditionClearing.Reboot);
        var id = sick.Set(7, gpu);
        var active = Page(id).Summary;
        Known.Log(new EntryPayload.ConditionChanged(new(new(id)), gpu, true, "anna"));
        var cleared = Page(id).Summary;

        (active.Active, active.Level, active.EndingText).ShouldBe((true, Level.Bad, "active"));
        (cleared.Active, cleared.Level, cleared.EndingText).ShouldBe((false, Level.Good, "cleared"));
        cleared.Revision.ShouldBeGreaterThan(active.Revision);
    }

    [Fact]
    public void SameCrash_NamesWhatAllShare_ButNotWhatIsUnknown()
    {
        Crash(1, new("6.1", 0, "R650", "")).ShouldBe("");
        Crash(2, new("6.1", 0, "R650", "")).ShouldBe("all on kernel 6.1 and model R650");
        Crash(3, new("6.1", 0, "R660", "")).ShouldBe("all on kernel 6.1");
        Crash(4, null).ShouldBe("");

        string Crash(int number, BootDetails? boot)
        {
            var agent = KnownSite.Agent(number);
            if (boot is not null)
            {
                Known.Log(new EntryPayload.BootDescribed(agent, Known.LifeOf(agent.Value + 1).Boot, boot, 60_000));
            }

            var id = sick.Site.Panic(number);
            var trace = new Attachment("stack-trace", "kdump", 1, "") { Cause = "oops", Signature = "ab" };
            Known.Log(new EntryPayload.Attached(new(new(id)), trace, default));
            return Page(id).Findings!.SameCrash!.Shared;
        }
    }

    private IncidentView Page(long id)
    {
        var status = sick.Site.Status();
        return IncidentPicture.Whole(
            status,
            Views.IncidentContext.Of(status.Book, status.Book.Incidents[new(new(id))])
        );
    }
}
