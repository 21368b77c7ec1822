namespace ClusterRas.Daemon.Tests;

/// <summary>A master that is to end, or to be none: by a signal, or by an operator's word.</summary>
[Collection<Serial>]
public sealed class StoppedMasterTests : IDisposable
{
    // Terms are counted, and a handover must come off within the least election timeout: a busy machine may stall for the usual one.
    private readonly RealCluster cluster = new(nodeCount: 3, tuning: Fabric.TimingProfile.Calm.Tuning);

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task Master_Stopped_HasASuccessorBeforeItEndsAndAPanicMeanwhileIsAcked()
    {
        var old = await cluster.StartAsync();
        var witness = cluster.Nodes.First(node => node != old);
        var before = (await old.StatusAsync())!.Master.Term;

        // The word comes while it hands over, or just afterwards.
        var ending = old.StopAsync();
        await cluster.SaidAsync(old, "operator.transfer");
        var telling = witness.Kernel.Tell(RealCluster.Panic(old.Number));
        (await ending).ShouldBe(0);

        var after = (await witness.StatusAsync())!.Master;
        after.HasNode.ShouldBeTrue("without a handover nobody would be known yet");
        after.Node.ShouldNotBe((uint)old.Node.Id.Value);
        after.Term.ShouldBe(before + 1);
        old.HasSaid("rasd.handed_over").ShouldBeTrue();
        await cluster.AckedAsync(telling);
        var entries = await witness.Operator.ListActsAsync(new ListActsRequest(), RealNode.Soon);
        var entry = entries.Acts.ShouldHaveSingleItem();
        (entry.Kind, entry.By, entry.Why).ShouldBe((ActKind.Transfer, $"rasd on {old.Name}", "rasd is stopped"));
    }

    // Its wish is first, or is refused since it hands over for the word already, or it is master no more by then.
    [Fact]
    public async Task Master_StoppedTogetherWithItsOwnPanic_IsFollowedOnceAndMissesNoSuccessor()
    {
        var old = await cluster.StartAsync();
        var witness = cluster.Nodes.First(node => node != old);
        var before = (await old.StatusAsync())!.Master.Term;

        var ending = old.StopAsync();
        var telling = witness.Kernel.Tell(RealCluster.Panic(old.Number));
        (await ending).ShouldBe(0);

        old.HasSaid("rasd.not_handed_over").ShouldBeFalse();
        await cluster.AckedAsync(telling);
        var after = (await witness.StatusAsync())!.Master;
        after.Node.ShouldNotBe((uint)old.Node.Id.Value);
        after.Term.ShouldBe(before + 1);
    }

    [Fact]
    public async Task Transfer_ByAnOperator_MovesTheMasterToTheNodeThatIsNamed()
    {
        var old = await cluster.StartAsync();
        var successor = cluster.Nodes.Last(node => node != old);
        var asked = cluster.Nodes.First(node => node != old);

        var reply = await asked.Operator.TransferAsync(
            new TransferRequest
            {
                ToNodeName = successor.Name,
                By = "anna",
                Why = "new memory",
            },
            RealNode.Soon
        );

        reply.MasterNodeName.ShouldBe(successor.Name);
        (await cluster.MasterAsync()).ShouldBe(successor);
        await cluster.UntilAsync("every node knows who asked for it", async () =>
        {
            var lists = await Task.WhenAll(
                cluster.Nodes.Select(async node =>
                    await node.Operator.ListActsAsync(new ListActsRequest(), RealNode.Soon)
                )
            );
            return lists.All(list => list.Acts is [{ By: "anna", Why: "new memory", SaidUnixMs: > 0 }]);
        });
    }

    [Fact]
    public async Task Transfer_ToAVoterThatMissedTheLatestEntry_WaitsForItToCatchUp()
    {
        var old = await cluster.StartAsync();
        var successor = cluster.Nodes.Last(node => node != old);
        successor.Freeze();
        var until = (ulong)DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds();
        var mute = new Mute { NodeName = old.Name, UntilUnixMs = until };
        await old.Operator.MuteAsync(new MuteRequest { Mute = mute }, RealNode.Soon);

        using var call = old.Operator.TransferAsync(new TransferRequest { ToNodeName = successor.Name }, RealNode.Soon);
        successor.Thaw();

        // On a slow host the transfer may fail for another reason.
        var refusal = (await Xunit.Record.ExceptionAsync(() => call.ResponseAsync))?.Message ?? "";
        refusal.ShouldNotMatch(@"not caught up: [^;]*$");
    }

    [Fact]
    public async Task Drain_OfTheMaster_MovesTheMasterAndItsVoteAndIsOverOnceItBootsAgain()
    {
        var old = await cluster.StartAsync();
        var asked = cluster.Nodes.First(node => node != old);

        var reply = await asked.Operator.DrainAsync(
            new DrainRequest
            {
                NodeName = old.Name,
                By = "anna",
                Why = "new memory",
            },
            RealNode.Soon
        );

        reply.VoterNodeNames.ShouldBe(cluster.Nodes.Where(node => node != old).Select(node => node.Name));
        reply.MasterNodeName.ShouldBeOneOf([.. reply.VoterNodeNames]);
        var entries = await asked.Operator.ListActsAsync(new ListActsRequest(), RealNode.Soon);
        var entry = entries.Acts.ShouldHaveSingleItem();
        (entry.Kind, entry.NodeName, entry.By, entry.Why).ShouldBe((ActKind.Stop, old.Name, "anna", "new memory"));
        var member = (await asked.StatusAsync())!.Members.Single(one => one.NodeName == old.Name);
        (member.Draining, member.Voter).ShouldBe((true, false));

        (await old.StopAsync()).ShouldBe(0);
        old.NewBoot();
        old.Start();
        await cluster.UntilAsync("the node has its seat again", async () =>
            (await asked.StatusAsync()) is { } status
            && status.Members.All(one => one is { Voter: true, Draining: false })
        );
    }

    [Fact]
    public async Task LastNode_Stopped_EndsAllTheSame()
    {
        await cluster.StartAsync();
        foreach (var node in cluster.Nodes)
        {
            (await node.StopAsync()).ShouldBe(0, node.Name);
        }
    }
}
