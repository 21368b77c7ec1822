namespace ClusterRas.Protocol.Tests;

/// <summary>A master's own channels precede every incident that it opens.</summary>
public sealed class ChannelDeclarationTests
{
    private static readonly string[] Names = ["chat", "pager"];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void FirstIncident_OfANewCluster_FollowsTheDeclarations(bool waitsForMaster)
    {
        var cluster = new MiniCluster(5, 3);
        Configure(cluster);
        cluster
            .RunUntil(() => !waitsForMaster || cluster.Running.Any(node => cluster.Status(node).IsReady))
            .ShouldBeTrue();

        cluster.Give(0, new Input.Raised(cluster.Panic(4, 0), null));
        cluster.Run(5);

        Order(cluster).ShouldBe([.. Names, "Panic"]);
    }

    [Fact]
    public void ChannelAddedDuringFailover_FollowsOldIncidents_AndPrecedesNewOnes()
    {
        var cluster = GroupTests.Joined(5, 3);
        cluster.Give(3, new Input.Raised(cluster.Panic(4, 3), null));
        cluster.Run(1);
        var master = cluster.Master;

        cluster.Stop(master);
        Configure(cluster);
        cluster.Give(3, new Input.Raised(cluster.Panic(master, 3, msgid: 8), null));
        cluster.Run(5);

        Order(cluster).ShouldBe(["Panic", .. Names, "Panic"]);
    }

    [Fact]
    public void Declaration_WhileTheLogIsFull_IsNotRefused()
    {
        var fixture = new MasterFixture { IsDiskSlow = true };
        fixture.Does(0, () =>
        {
            while (fixture.Raft.Propose(new EntryPayload.NoOp())) { }

            fixture.Master.OnProposal(new EntryPayload.ChannelDeclared("pager")).ShouldBe("");
        });
        fixture.Appended.NotificationRules.Channels.ShouldBeEmpty();
    }

    private static void Configure(MiniCluster cluster)
    {
        foreach (var node in cluster.Running)
        {
            foreach (var (nonce, name) in Names.Index())
            {
                cluster.Give(node, new Input.Asked((ulong)nonce, new EntryPayload.ChannelDeclared(name)));
            }
        }
    }

    private static string[] Order(MiniCluster cluster) =>
        [
            .. cluster
                .Disks[cluster.Master]
                .Entries.Select(entry =>
                    entry.Payload switch
                    {
                        EntryPayload.ChannelDeclared declared => declared.Name,
                        EntryPayload.Opened opened => opened.Kind.ToString(),
                        _ => null,
                    }
                )
                .OfType<string>(),
        ];
}
