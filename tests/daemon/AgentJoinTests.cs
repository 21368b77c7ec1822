using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Security;
using Grpc.Core;

namespace ClusterRas.Daemon.Tests;

public sealed class AgentJoinTests : IDisposable
{
    private RealCluster cluster = null!;
    private TlsFiles files = null!;
    private string token = "";

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task AnAgent_KeepsItsIdentity_AndSpeaksOnlyForItself()
    {
        await StartAsync(servers: 3);
        var (one, two) = (Agent("cn001", 1), Agent("cn002", 2));
        var first = await one.JoinAsync(token);
        (first.Node, first.Life.Tag, first.Servers.Count).ShouldBe((32u, 1u, 3));
        (await two.JoinAsync(token, server: 2)).Node.ShouldBe(33u);

        // The same report at two servers is one incident.
        var reboot = new AgentReportRequest
        {
            Kind = EventKind.KernelReboot,
            Origin = ReportDoor.Logind,
            NonceLow = 7,
            Life = first.Life,
            WindowMs = 60_000,
        };
        var oom = new AgentReportRequest
        {
            Kind = EventKind.OutOfMemory,
            Origin = ReportDoor.KernelLog,
            Life = first.Life,
            Text = new string('x', 5000),
            AgeMs = ulong.MaxValue,
        };
        foreach (var report in new[] { oom, reboot })
        {
            var replies = await Task.WhenAll(
                one.CallAsync(client => client.ReportAsync(report), server: 2),
                one.CallAsync(client => client.ReportAsync(report), server: 3)
            );
            replies.ShouldAllBe(reply => reply.Recorded && reply.Acked && reply.Incident == replies[0].Incident);
        }

        // A diskless boot has only the token. Its spool would have the report of the boot before.
        (one.Boot, one.Details) = (AgentCaller.NewBoot(), new() { Kernel = "6.11\n" });
        var second = await one.JoinAsync(token, server: 3);
        (second.Node, second.Life.Tag, second.History.Previous).ShouldBe((32u, 2u, first.Life));
        second.KernelKey.ShouldNotBe(first.KernelKey);
        var incident = second.History.Outages.ShouldHaveSingleItem().Incident;
        var again = await one.CallAsync(client => client.ReportAsync(reboot));
        (again.Recorded, again.Acked, again.Incident).ShouldBe((true, false, incident));
        await cluster.SameOnAllAsync("two incidents", incidents => incidents.Count == 2);

        await one.CallAsync(client => client.AttachAsync(Evidence(incident, "kernel-log", "pstore")));
        first.History.Details.ShouldBeNull();
        (await one.CallAsync(client => client.GetHistoryAsync(new()))).Details.Kernel.ShouldBe("6.11");
        await one.CallAsync(client => client.DescribeBootAsync(new() { Kernel = "6.12\n" }));
        var before = await one.CallAsync(client => client.GetHistoryAsync(new()));
        before.Details.Kernel.ShouldBe("6.12");
        var attached = before.Outages[0].Attachments.ShouldHaveSingleItem();
        (attached.Collector, attached.Size).ShouldBe((32u, 4ul));

        var dump = Evidence(incident, "dump", "kdump");
        (dump.Text, dump.Attachment.State, dump.Attachment.Size) = ("", "incomplete", 100);
        await RefusedAsync(one.CallAsync(client => client.AttachAsync(dump)), StatusCode.InvalidArgument, "complete");
        dump.Attachment.State = "complete";
        await one.CallAsync(client => client.AttachAsync(dump));
        before = await one.CallAsync(client => client.GetHistoryAsync(new()));
        attached = before.Outages[0].Attachments[^1];
        (attached.Type, attached.State, attached.Size).ShouldBe(("dump", "complete", 100ul));

        await RefusedAsync(
            two.CallAsync(client => client.AttachAsync(Evidence(incident, "boot", "host"))),
            StatusCode.PermissionDenied,
            "has no incident"
        );
        await RefusedAsync(
            one.CallAsync(client => client.AttachAsync(Evidence(incident, "fencing", "master"))),
            StatusCode.PermissionDenied,
            "only its pstore"
        );
        await RefusedAsync(
            two.CallAsync(client => client.ReportAsync(reboot)),
            StatusCode.FailedPrecondition,
            "neither"
        );
        await RefusedAsync(
            one.CallAsync(client => client.ReportAsync(new(reboot) { Kind = EventKind.Panic })),
            StatusCode.InvalidArgument,
            "reboot from logind"
        );
        await RefusedAsync(
            one.CallAsync(client => client.RecordUncleanEndAsync(new() { Ended = second.Life })),
            StatusCode.FailedPrecondition,
            "has not ended"
        );
        await RefusedAsync(
            Agent("cn001", 1).JoinOnceAsync(two.Joined.Credential, 2),
            StatusCode.PermissionDenied,
            "that of cn002"
        );
        foreach (var bearer in new[] { token, second.Credential })
        {
            await RefusedAsync(
                one.CallOnceAsync(1, bearer, channel => new Cluster.ClusterClient(channel).GetStatusAsync(new())),
                StatusCode.PermissionDenied,
                "needs viewer"
            );
        }

        await RefusedAsync(
            one.CallOnceAsync(1, token, channel => new Agents.AgentsClient(channel).GetHistoryAsync(new())),
            StatusCode.PermissionDenied,
            "needs agent"
        );
        await RefusedAsync(
            one.CallOnceAsync(1, second.Credential.Replace(".32.cn001.", ".33.cn002."), channel =>
                new Agents.AgentsClient(channel).GetHistoryAsync(new())
            ),
            StatusCode.Unauthenticated,
            "not issued"
        );
        (await one.CallAsync(client => client.GetHistoryAsync(new()))).Outages.ShouldBe(before.Outages);
        (await two.CallAsync(client => client.GetHistoryAsync(new()))).Outages.ShouldBeEmpty();

        // Something answers at its old address, so it moves only with an approval, which any server can give.
        var ended = two.Joined.Life;
        (two.Host, two.Boot) = (Host(9, 22), AgentCaller.NewBoot());
        await RefusedAsync(two.JoinAsync(token), StatusCode.FailedPrecondition, "bound to other addresses");
        var admin = await files.TokenAsync("anna", "admin");
        await UntilRefusedAsync(admin, 3, "cn002", two.Host, JoinRefusalCause.Moved);
        await cluster.UntilAsync("the approval", () => TryApproveAsync(admin, "cn002"));
        (await two.JoinAsync(two.Joined.Credential)).Node.ShouldBe(33u);
        await two.CallAsync(client => client.RecordUncleanEndAsync(new() { Ended = ended, AgeMs = 1000 }));
        (await two.JoinAsync(token)).History.Outages.ShouldHaveSingleItem().FoundAtBoot.ShouldBeTrue();

        // A server without a master sends the agent elsewhere.
        cluster[2].Kill();
        cluster[3].Kill();
        await cluster.UntilAsync("n1 has no master", async () =>
            await cluster[1].StatusAsync() is { Master: not { HasNode: true } }
        );
        await RefusedAsync(two.JoinOnceAsync(token), StatusCode.Unavailable, "no master");
    }

    [Fact]
    public async Task WrongTokensNamesAndAddresses_ChangeNothing()
    {
        await StartAsync(servers: 1, options: "--insecure");
        var live = Agent("cn001", 1);
        var joined = await live.JoinAsync(token);

        var ours = new CertificateAuthority(files.KeyPair("ca/ca"), "real");
        var (foreignCa, foreignKey) = CertificateAuthority.CreateRoot("real");
        var foreign = new CertificateAuthority(
            System.Security.Cryptography.X509Certificates.X509Certificate2.CreateFromPem(foreignCa, foreignKey),
            "real"
        );
        var revoked = await files.TokenAsync("lost", "join");
        var mark = cluster[1].LogMark;
        await files.PkiAsync("revoke", "lost");
        await cluster.SaidAsync(cluster[1], "tls.revoked", mark);
        var other = Agent("cn002", 2);
        foreach (
            var (bearer, reason) in new[]
            {
                (foreign.SignToken(foreign.NewCredential(AccessRole.Join, "x", TimeSpan.FromDays(1))), "not issued"),
                (ours.SignToken(ours.NewCredential(AccessRole.Agent, "cn001", TimeSpan.FromDays(1))), "not issued"),
                (ours.SignToken(ours.NewCredential(AccessRole.Join, "x", TimeSpan.FromHours(-1))), "expired"),
                (revoked, "revoked"),
            }
        )
        {
            await RefusedAsync(other.JoinOnceAsync(bearer), StatusCode.Unauthenticated, reason);
        }

        // Of these, only the tokens that this cluster has signed leave a record.
        var viewer = ours.SignToken(ours.NewCredential(AccessRole.Viewer, "x", TimeSpan.FromDays(1)));
        await UntilRefusedAsync(viewer, 1, "cn002", other.Host, JoinRefusalCause.Token);
        await RefusedAsync(
            other.CallOnceAsync(1, revoked, channel => new Agents.AgentsClient(channel).GetHistoryAsync(new())),
            StatusCode.Unauthenticated,
            "revoked"
        );
        await RefusedAsync(
            other.JoinOnceAsync(ours.SignToken(ours.NewCredential(AccessRole.Admin, "x", TimeSpan.FromDays(1)))),
            StatusCode.PermissionDenied,
            "needs join"
        );
        using var plaintext = ClusterRas.Wire.DirectChannel.ForAddress($"http://{cluster[1].Node.Dies[0].Grpc}");
        await RefusedAsync(
            new Agents.AgentsClient(plaintext)
                .JoinAsync(new(), [new("authorization", $"Bearer {token}")])
                .ResponseAsync,
            StatusCode.Unauthenticated,
            "requires TLS"
        );
        await RefusedAsync(Agent("cn501", 2).JoinOnceAsync(token), StatusCode.PermissionDenied, "the name cn501");
        await RefusedAsync(
            new AgentCaller(cluster, files, "cn002", Host(200, 1)).JoinOnceAsync(token),
            StatusCode.PermissionDenied,
            "the address"
        );
        await RefusedAsync(
            other.JoinOnceAsync(token, 1, $"{Host(200, 1)}:7400"),
            StatusCode.PermissionDenied,
            "the address"
        );
        await RefusedAsync(
            other.JoinOnceAsync(token, 1, $"{live.Host}:7400"),
            StatusCode.FailedPrecondition,
            "belongs to another node"
        );
        foreach (
            var address in new[]
            {
                "0.0.0.0:1",
                "224.0.0.1:1",
                $"[::ffff:{Host(9, 3)}]:1",
                "localhost:1",
                $"{other.Host}:1",
            }
        )
        {
            await RefusedAsync(other.JoinOnceAsync(token, 1, address), StatusCode.InvalidArgument, "address");
        }

        // The name is down so far, then live.
        await RefusedAsync(
            Agent("cn001", 2).JoinOnceAsync(token),
            StatusCode.FailedPrecondition,
            "bound to other addresses"
        );
        using (new Timer(_ => live.SendHeartbeat().Dispose(), null, 0, 50))
        {
            await live.UntilObservedAsync();
            await RefusedAsync(
                Agent("cn001", 2).JoinOnceAsync(token),
                StatusCode.FailedPrecondition,
                "bound to other addresses"
            );
            await RefusedAsync(
                Agent("cn001", 1).JoinOnceAsync(token),
                StatusCode.Unavailable,
                "still sending heartbeats"
            );

            // It is heard after a clone has asked, so these are two machines.
            var clone = Agent("cn001", 3);
            await cluster.UntilAsync("the clone is known as one", async () =>
                (await Should.ThrowAsync<RpcException>(clone.JoinOnceAsync(joined.Credential))).Status.Detail.Contains(
                    "two machines",
                    StringComparison.Ordinal
                )
            );
            await UntilRefusedAsync(viewer, 1, "cn001", clone.Host, JoinRefusalCause.Duplicate);
        }

        (await live.JoinAsync(token)).Life.ShouldBe(joined.Life);
        (await other.JoinAsync(token)).Node.ShouldBe(33u);
        (await cluster[1].IncidentsAsync()).ShouldBeEmpty();
    }

    [Fact]
    [Trait(LongRun.Trait, LongRun.Only)]
    public async Task ACredential_SurvivesAKeyRotation_ButNotItsCluster()
    {
        await StartAsync(servers: 1);
        var agent = Agent("cn001", 1);
        var old = await agent.JoinAsync(token);
        var path = files.In("n1/cluster.key");

        await RestartAsync(() => File.WriteAllText(path, $"{new string('7', 64)}\n{File.ReadAllText(path)}"));
        var renewed = await agent.JoinAsync(old.Credential);
        renewed.Life.ShouldBe(old.Life);
        renewed.Revision.ShouldNotBe(old.Revision);

        await RestartAsync(() => File.WriteAllText(path, new string('7', 64)));
        await agent.JoinAsync(renewed.Credential);
        await RefusedAsync(agent.JoinAsync(old.Credential), StatusCode.Unauthenticated, "not issued");

        await RestartAsync(() => cluster[1].Data += "2");
        (await agent.JoinAsync(token)).Node.ShouldBe(old.Node);
        await RefusedAsync(agent.JoinAsync(renewed.Credential), StatusCode.Unauthenticated, "not issued");

        async Task RestartAsync(Action change)
        {
            await cluster[1].StopAsync();
            change();
            await cluster.StartAsync();
        }
    }

    [Fact]
    public async Task ASiteThatBoots_GetsIn_AndKeepsNeitherOperatorsNorAgentsOut()
    {
        await StartAsync(servers: 1);
        var (registered, server) = (Agent("cn500", 1), cluster[1].Node.Dies[0].Grpc);
        await registered.JoinAsync(token);

        // More new machines than there are places, and none gets as far as its handshake.
        List<TcpClient> stalled =
        [
            .. Enumerable
                .Range(0, 300)
                .Select(at => new TcpClient(new IPEndPoint(IPAddress.Parse(Host(20 + (at / 200), 1 + (at % 200))), 0))),
        ];
        stalled.ForEach(tcp => tcp.Connect(server.Host, server.Port));
        await cluster.SaidAsync(cluster[1], "connections are unauthenticated");
        stalled[0].Client.Poll(0, SelectMode.SelectRead).ShouldBeFalse("the oldest connection was evicted");
        await registered.JoinOnceAsync(token);
        cluster[1].Connect(files.Handler(files.KeyPair("admin/client")));
        await cluster[1].Operator.GetStatusAsync(new());
        stalled.ForEach(tcp => tcp.Dispose());

        // More than one credential may have connections, and than a server commits at once.
        var replies = await Task.WhenAll(
            Enumerable
                .Range(1, 150)
                .Select(at => new AgentCaller(cluster, files, $"cn{at:000}", Host(10, at)).JoinAsync(token))
        );
        replies.Select(reply => reply.Node).Distinct().Count().ShouldBe(150);
    }

    private static async Task RefusedAsync(Task call, StatusCode code, string reason)
    {
        var status = (await Should.ThrowAsync<RpcException>(call)).Status;
        status.StatusCode.ShouldBe(code, status.Detail);
        status.Detail.ShouldContain(reason);
    }

    private static AgentAttachRequest Evidence(ulong incident, string type, string source) =>
        new()
        {
            Incident = incident,
            Attachment = new() { Type = type, Source = source },
            Text = "oops",
        };

    [Fact]
    public async Task AServerWithAFullDisk_RefusesNewBootsAtOnce_UntilItHasSpace()
    {
        Assert.SkipWhen(SmallDisk.WhyNot is not null, SmallDisk.WhyNot ?? "");
        await StartAsync(servers: 3, static all => all[3].Around = SmallDisk.Around(all[3], "size=16m"));
        var (known, other, late) = (Agent("cn001", 1), Agent("cn002", 2), Agent("cn003", 3));
        await known.JoinAsync(token, server: 3);
        SmallDisk.Fill(cluster[3]);
        await other.JoinAsync(token);
        await cluster.SaidAsync(cluster[3], "storage.stalled");

        var refusal = await Should.ThrowAsync<RpcException>(late.JoinOnceAsync(token, server: 3));

        refusal.StatusCode.ShouldBe(StatusCode.Unavailable);
        refusal.Status.Detail.ShouldContain("cannot write to its disk");
        (await known.JoinAsync(token, server: 3)).Node.ShouldBe(32u, "a boot that it has stored gets its keys");
        SmallDisk.Free(cluster[3]);
        (await late.JoinAsync(token, server: 3)).Node.ShouldBe(34u);
    }

    private Task UntilRefusedAsync(string bearer, int server, string name, string host, JoinRefusalCause cause) =>
        cluster.UntilAsync($"n{server} lists the refusal of {name}", async () =>
        {
            var reply = await Agent("client", 250)
                .CallOnceAsync(server, bearer, channel => new Nodes.NodesClient(channel).ListRefusedJoinsAsync(new()));
            return reply.Joins.Any(join => (join.Name, join.Source, join.Cause) == (name, host, cause));
        });

    private async Task<bool> TryApproveAsync(string bearer, string name)
    {
        try
        {
            await Agent("client", 250)
                .CallOnceAsync(3, bearer, channel =>
                    new Nodes.NodesClient(channel).ApproveJoinsAsync(new() { Hosts = name, By = "anna" })
                );
            return true;
        }
        catch (RpcException error) when (error.Status.Detail.Contains("may still be running", StringComparison.Ordinal))
        {
            return false;
        }
    }

    private async Task StartAsync(int servers, Action<RealCluster>? prepare = null, params string[] options)
    {
        cluster = new(servers, tuning: new Tuning([new(ClusterOption.AgentPort, Ports.Next())]));
        prepare?.Invoke(cluster);
        files = await TlsFiles.InitAsync(cluster);
        foreach (var node in cluster.Nodes)
        {
            files.Enable(node);
            node.Options.AddRange(options);
        }

        var starting = cluster.StartAsync();
        token = (
            await files.RunAsync(
                "token",
                "create",
                "site",
                "--role",
                "join",
                "--names",
                "cn[001-500]",
                "--networks",
                $"{Host(0, 0)}/17",
                "--ca",
                files.In("ca")
            )
        ).Trim();
        await starting;
    }

    private AgentCaller Agent(string name, int number) => new(cluster, files, name, Host(9, number));

    private string Host(int third, int fourth) =>
        $"127.{cluster[1].Node.Dies[0].Grpc.Host.Split('.')[1]}.{third}.{fourth}";
}
