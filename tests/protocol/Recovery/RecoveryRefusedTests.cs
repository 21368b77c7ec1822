using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;
using static ClusterRas.Protocol.Tests.RecoveryScenario;

namespace ClusterRas.Protocol.Tests;

/// <summary>Recoveries that must not be: a majority lives, the word is stale, or another disk has more.</summary>
public class RecoveryRefusedTests
{
    [Fact]
    public void Recover_WhileAMajorityIsReachable_IsRefused()
    {
        var cluster = Joined();
        var problems = Problems(cluster, [0, 1], [2, 3, 4]);
        problems.Count(problem => problem.Contains("as master: check rasctl status")).ShouldBe(2);
        problems.ShouldContain("n00 is still connected to n02: remove it from --lost, or fence it");

        // Two of five lost: whoever is left has a majority, also while nobody leads.
        var master = cluster.Master;
        int[] lost = [master, (master + 1) % 5];
        Array.ForEach(lost, node => cluster.Stop(node));
        int[] left = [.. cluster.Running.Order()];
        cluster.Run(0.2);
        Problems(cluster, left, lost)
            .ShouldContain(problem => problem.StartsWith("no recovery is needed, because a majority survives ("));
    }

    [Fact]
    public void Recover_OrderedWhileAMajorityIsReachable_IsRefusedByTheNodeItself()
    {
        var (cluster, lost, left) = ThreeOfFiveLost();
        var plan = Plan(cluster, left, lost);
        var survivors = Reported(cluster, left);
        cluster.Start(lost[0]);
        cluster.Run(0.2);
        var chosen = plan.Chosen.Node.Value;

        // The state that was confirmed is still that of its log, but one of the lost is there.
        Order(cluster, chosen, survivors, lost, plan.Confirmation);
        cluster.RunUntil(() => Answer(cluster) is not null, 1).ShouldBeTrue();
        Answer(cluster)!.ShouldContain($"is still connected to n{lost[0]:00}: remove it from --lost");
        cluster.RunUntil(() => HasMaster(cluster), 5).ShouldBeTrue();
        cluster.Status(chosen).State.Group.Recoveries.ShouldBeEmpty();
    }

    [Fact]
    public void Recover_WithAStaleConfirmation_IsRefused()
    {
        var (cluster, lost, left) = ThreeOfFiveLost();
        var plan = Plan(cluster, left, lost);
        var chosen = plan.Chosen.Node.Value;

        // One of the lost was not lost, and the log has grown before it was.
        cluster.Start(lost[0]);
        cluster.RunUntil(() => HasMaster(cluster), 5).ShouldBeTrue();
        cluster.Run(0.5);
        Lose(cluster, lost[0]);

        Order(cluster, chosen, Reported(cluster, left), lost, plan.Confirmation);
        cluster.RunUntil(() => Answer(cluster) is not null, 1).ShouldBeTrue();
        Answer(cluster)!.ShouldContain("without --confirm");
        HasMaster(cluster).ShouldBeFalse();
        Recover(cluster, left, lost, nonce: 32);
    }

    [Fact]
    public void Recover_WithAnotherClustersConfirmation_IsRefused()
    {
        var (cluster, lost, left) = ThreeOfFiveLost();
        var plan = Plan(cluster, left, lost);
        plan.Confirmation.ShouldStartWith("mini-");
        Order(cluster, plan.Chosen.Node.Value, Reported(cluster, left), lost, "mini-000000000000");
        cluster.RunUntil(() => Answer(cluster) is not null, 1).ShouldBeTrue();
        Answer(cluster)!.ShouldStartWith("the confirmation token does not match");
    }

    [Fact]
    public void Recover_OnTheLessUpToDateSurvivor_IsRefused()
    {
        var (cluster, lost, newest, behind) = OneSurvivorIsBehind();
        int[] left = [newest, behind];
        var plan = Plan(cluster, left, lost);
        plan.Chosen.Node.Value.ShouldBe(newest);
        Order(cluster, behind, Reported(cluster, left), lost, plan.Confirmation);
        cluster.RunUntil(() => Answer(cluster) is not null, 1).ShouldBeTrue();
        Answer(cluster).ShouldBe($"the log of n{newest:00} is newer: recover from that node");

        // Nor by leaving the newer one away: it is heard.
        Problems(cluster, [behind], lost).ShouldContain(problem => problem.Contains("may have the newest log"));
        Recover(cluster, left, lost, nonce: 32).ShouldBe(newest);
        var kept = cluster.Status(newest).State.Incidents.Values.First(incident => incident.Kind == EventKind.Panic).Id;
        cluster.RunUntil(() => cluster.Status(behind).State.Incidents.ContainsKey(kept), 3).ShouldBeTrue();
        cluster.RunUntil(() => cluster.Status(newest).State.Incidents[kept].IsAcked, 3).ShouldBeTrue();
    }

    [Fact]
    public void Plan_WithSeveralMistakes_TellsThemAll()
    {
        var (cluster, lost, left) = ThreeOfFiveLost();
        var problems = Problems(cluster, [left[0], left[0]], [lost[0], lost[1], left[0]]);
        problems.ShouldContain($"n{left[0]:00} is named twice among the survivors");
        problems.ShouldContain(
            $"n{left[0]:00} is listed as lost but still responds: remove it from --lost, or fence it"
        );
        problems.ShouldContain($"n{lost[2]:00} is a voter: list it as a survivor or as lost");
        problems.ShouldContain(problem =>
            problem.Contains($"n{left[0]:00} is connected to n{left[1]:00}, which may have the newest log")
        );
    }

    [Fact]
    public void Plan_OfNobody_SaysSo()
    {
        var cluster = Joined(3, 3);
        Problems(cluster, [], [0, 1, 2])
            .ShouldBe(["every survivor's ledger is empty; restore a backup: rasctl ledger restore FILE"]);
    }

    [Fact]
    public void Recover_WhoWentOnIsLostBeforeAnybodyHasItsEntry_IsRefusedUntilTheRestIsRestarted()
    {
        var (cluster, lost, left) = ThreeOfFiveLost(5);

        // The entry comes to nobody, the hello that tells of it does.
        cluster.MoreDelay = message => TimeSpan.FromSeconds(message is Message.AppendEntries ? 600 : 0);
        var chosen = Recover(cluster, left, lost);
        cluster.Run(1);
        var last = left.Single(node => node != chosen);
        Lose(cluster, chosen);
        cluster.MoreDelay = static _ => TimeSpan.Zero;
        int[] lostToo = [.. lost, chosen];
        Problems(cluster, [last], lostToo)
            .ShouldHaveSingleItem()
            .ShouldStartWith($"n{last:00} knows of recovery 1, which is in no survivor's log");

        cluster.Stop(last);
        cluster.Start(last);
        cluster.Run(2);
        Recover(cluster, [last], lostToo, nonce: 32).ShouldBe(last);
        PanicIsAcked(cluster, lost[0], last);

        // It was not gone for ever after all: two histories, and neither takes the other's.
        cluster.Start(chosen);
        cluster.Run(3);
        cluster.Status(last).IsReady.ShouldBeTrue();
        cluster.Status(last).Voters.Count.ShouldBe(1);
    }

    // Who still runs tells it again to each that starts.
    [Fact]
    public void Recover_WhoWentOnIsLostBeforeAnybodyHasItsEntry_IsRefusedUntilAllOthersWereStoppedAtOnce()
    {
        var (cluster, lost, left) = ThreeOfFiveLost();
        cluster.MoreDelay = message =>
            TimeSpan.FromSeconds(message is Message.AppendEntries or Message.Relayed ? 600 : 0);
        var chosen = Recover(cluster, left, lost);
        cluster.Run(1);
        Lose(cluster, chosen);
        cluster.MoreDelay = static _ => TimeSpan.Zero;
        int[] rest = [.. left.Where(node => node != chosen)];
        foreach (var node in rest)
        {
            cluster.Stop(node);
            cluster.Start(node);
            cluster.Run(1);
        }

        string.Join("; ", Problems(cluster, rest, [.. lost, chosen])).ShouldContain("stop rasd on all survivors");
        Array.ForEach(rest, node => cluster.Stop(node));
        Array.ForEach(rest, cluster.Start);
        cluster.Run(2);
        Problems(cluster, rest, [.. lost, chosen]).ShouldBeEmpty();
    }

    // The group may have changed without any survivor's hearing of it.
    [Fact]
    public void Plan_WithAFollowerThatNobodyNames_IsRefused()
    {
        var (cluster, lost, left) = ThreeOfFiveLost();
        cluster.Stop(left[3]);
        cluster.Run(4);
        Problems(cluster, left[..3], lost)
            .ShouldBe([$"n{left[3]:00} may have entries that no survivor has: list it as a survivor or as lost"]);
        Plan(cluster, left[..3], [.. lost, left[3]]);
    }

    // It belongs to no cluster, so what it tells of recoveries is not about this one.
    [Fact]
    public void Hello_OfAnEmptyDiskThatTellsOfARecovery_PutsNobodyOut()
    {
        var cluster = Joined();
        cluster.Stop(4);
        cluster.Wipe(4);
        cluster.Rewrite = static (from, message) =>
            from == 4 && message is Message.Hello { Cluster.IsNone: true } hello
                ? hello with
                {
                    Recoveries = [Foreign],
                }
                : message;
        cluster.Start(4);
        cluster.RunUntil(() => cluster.Status(4).CommitIndex == cluster.Status(cluster.Master).CommitIndex, 5);
        cluster
            .Of<Effect.Note>()
            .ShouldNotContain(note =>
                note.Diagnostic is DiagnosticEvent.Retired || note.Diagnostic is DiagnosticEvent.RecoveryLearned
            );
        cluster.Status(4).CommitIndex.ShouldBe(cluster.Status(cluster.Master).CommitIndex);
    }

    [Fact]
    public void EmptyDisk_ThatIsNotifiedOfAnotherClustersRecovery_PassesNothingOn()
    {
        var cluster = Joined();
        cluster.Stop(4);
        cluster.Wipe(4);
        cluster.Rewrite = static (from, message) =>
            from == 3 && message is Message.Hello hello
                ? hello with
                {
                    Cluster = new ClusterId(77),
                    Recoveries = [Foreign],
                }
                : message;
        var before = cluster.Effects.Count;
        cluster.Start(4);
        cluster.RunUntil(() => cluster.Status(4).CommitIndex == cluster.Status(cluster.Master).CommitIndex, 5);
        cluster
            .Effects.Skip(before)
            .Select(seen => seen.Effect)
            .OfType<Effect.Send>()
            .ShouldNotContain(send =>
                send.Frame.Message is Message.Hello && ((Message.Hello)send.Frame.Message).Recoveries.Count > 0
            );
        cluster.Status(4).CommitIndex.ShouldBe(cluster.Status(cluster.Master).CommitIndex);
    }

    private static readonly RecoveryMark Foreign = new(
        1,
        new Term(1),
        new LogIndex(1),
        new Voter(new NodeId(3), new DiskId(7)),
        []
    );

    [Fact]
    public void Recover_OfSurvivorsThatBelongToTwoClusters_IsRefused()
    {
        var (cluster, lost, left) = ThreeOfFiveLost();
        var survivors = Reported(cluster, left);
        EquatableArray<SurvivorState> mixed = new([
            survivors[0] with
            {
                Cluster = new ClusterId(77),
            },
            .. survivors.Skip(1),
        ]);
        RecoveryPlan
            .Draw(cluster.Topology, mixed, Nodes(lost))
            .Problems.ShouldContain(problem => problem.StartsWith("the survivors belong to different clusters: "));
    }

    // A follower never stands, so it alone goes on naming a master that is gone; but not for ever, or nothing could be recovered.
    [Fact]
    public void Survivor_NamesItsMaster_ForTwiceTheTimeInWhichAnotherWouldStand()
    {
        var cluster = Joined(7);
        var master = cluster.Master;
        for (var step = 0; step < 3; step++)
        {
            cluster.Stop((master + step) % 5);
        }

        cluster.Run(1.2);
        cluster.Machines[6].Survivor(cluster.Now).Master.ShouldBe(new NodeId(master));
        cluster.Run(0.5);
        cluster.Machines[6].Survivor(cluster.Now).Master.ShouldBeNull();
    }

    [Fact]
    public void Recover_OrderIsTakenBackWhileTheDiskIsFull_NothingComesOfItWhenThereIsRoom()
    {
        var (cluster, lost, left) = ThreeOfFiveLost();
        var plan = Plan(cluster, left, lost);
        var chosen = plan.Chosen.Node.Value;
        cluster.Stall(chosen);
        Order(cluster, chosen, Reported(cluster, left), lost, plan.Confirmation);
        cluster.Run(10);
        cluster.Give(chosen, new Input.Withdrawn(Nonce));

        // He has their power back instead.
        Array.ForEach(lost, cluster.Start);
        cluster.RunUntil(() => Masters(cluster).Length == 1).ShouldBeTrue();
        PanicIsAcked(cluster, left[^1], lost[0]);
        cluster.Unstall(chosen);
        cluster.Run(5);

        cluster.Running.ShouldAllBe(node => Retired(cluster, node).Length == 0);
        cluster.Status(cluster.Master).State.Audit.Entries.ShouldBeEmpty();
        cluster.Status(chosen).CommitIndex.ShouldBe(cluster.Status(cluster.Master).CommitIndex);
        PanicIsAcked(cluster, left[^1], lost[1], 8);
    }
}
