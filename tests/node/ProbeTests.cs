using System.Net;
using ClusterRas.Local.Probes;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Tests;

public sealed class ProbeTests
{
    private static readonly TextAnswer Ok = new(HttpStatusCode.OK, "ok\n");
    private static readonly TextAnswer NotOk = new(HttpStatusCode.ServiceUnavailable, "not ok\n");

    [Fact]
    public async Task ProcessThatIsNotReady_IsLive_AndTellsNoReason()
    {
        var probes = new ProbeAnswers(() => Task.FromResult<string?>("n02"), TimeProvider.System, NullLogger.Instance);

        (await probes.AnswerAsync("/livez")).ShouldBe(Ok);
        (await probes.AnswerAsync("/readyz")).ShouldBe(NotOk);
        (await probes.AnswerAsync("/metrics")).ShouldBeNull();
    }

    [Fact]
    public async Task HungCore_FailsBothProbes_AndIsAskedOnce()
    {
        var (core, questions) = (new TaskCompletionSource<string?>(), 0);
        var probes = new ProbeAnswers(Ask, TimeProvider.System, NullLogger.Instance);

        (await Task.WhenAll(probes.AnswerAsync("/livez"), probes.AnswerAsync("/readyz"))).ShouldBe([NotOk, NotOk]);
        var late = probes.AnswerAsync("/readyz");
        core.SetResult(null);

        (await late).ShouldBe(Ok);
        questions.ShouldBe(1);

        Task<string?> Ask()
        {
            questions++;
            return core.Task;
        }
    }

    [Fact]
    public void Server_IsFirstReadyWhenAVoterCanBeSpared_AndStaysReadyWithoutOne()
    {
        var (known, readiness) = (Joined(3), new ServerReadiness());
        known.Health[3] = NodeHealth.AgentDown;
        readiness.WhyNot(known.Status()).ShouldNotBeNull().ShouldContain("lose its quorum");

        known.Health[3] = NodeHealth.Up;
        readiness.WhyNot(known.Status() with { VotersWithReplacedData = [Known.Node(1)] }).ShouldNotBeNull();
        readiness.WhyNot(known.Status() with { Voters = [.. known.Status().Voters.Skip(1)] }).ShouldNotBeNull();
        readiness.WhyNot(known.Status()).ShouldBeNull();

        known.Health[2] = NodeHealth.AgentDown;
        readiness.WhyNot(known.Status()).ShouldBeNull();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void ClusterThatNeverHasASpare_IsReady(int servers) =>
        new ServerReadiness().WhyNot(Joined(servers).Status()).ShouldBeNull();

    [Fact]
    public void Server_IsNotReadyWhileItCannotAck()
    {
        var (status, readiness) = (Joined(3).Status(), new ServerReadiness());
        readiness.WhyNot(status).ShouldBeNull();

        NodeStatus[] unready =
        [
            status with
            {
                Master = null,
            },
            status with
            {
                StorageStalled = "full",
            },
            status with
            {
                Out = "removed",
            },
            status with
            {
                Boot = Known.BootOf(1, bootCounter: 2),
            },
            status with
            {
                MasterHeardAgo = TimeSpan.FromSeconds(6),
            },
        ];
        unready.Select(readiness.WhyNot).ShouldAllBe(reason => reason != null);
    }

    private static Known Joined(int servers)
    {
        var known = new Known(servers);
        known.Log(new EntryPayload.FeatureLevelRaised(FeatureLevels.Supported));
        known.Join(1);
        return known;
    }
}
