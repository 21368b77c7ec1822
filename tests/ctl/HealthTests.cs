using System.Text.Json;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Tests;

public sealed class HealthTests
{
    private readonly Status status = Samples.Status("n01");

    public HealthTests()
    {
        foreach (var member in status.Members)
        {
            member.Health = Health.Up;
            member.ClearOpenIncident();
            member.PanicReporting = new() { State = PanicReportingState.Disabled };
        }
    }

    [Theory]
    [InlineData("health --timout 5s", 3)]
    [InlineData("health --timeout 5x", 3)]
    [InlineData("health --node", 3)]
    [InlineData("--node health", 3)]
    [InlineData("helth", 3)]
    [InlineData("doctor --clustr", 3)]
    [InlineData("doctor --skip XX99", 3)]
    [InlineData("doctor --fix --aply", 2)]
    [InlineData("doctor profile none", 2)]
    [InlineData("status health", 2)]
    public async Task MistypedCheck_IsUnknown_NotCritical(string line, int exitCode)
    {
        var run = await Run.OfAsync(line.Split(' '));

        run.ExitCode.ShouldBe(exitCode, run.Error);
        run.Error.ShouldNotBeEmpty();
    }

    [Fact]
    public Task HealthyCluster_IsOk() => ExpectAsync(0, "", "OK: master is n02, 3 of 3 nodes up\n");

    [Theory]
    [InlineData(Health.AgentDown, "agent_down", "rasd is not running on n03")]
    [InlineData(Health.Degraded, "degraded", "n03 is not reachable on every rail")]
    [InlineData(Health.Unheard, "unreachable", "n03 is unreachable")]
    [InlineData(Health.Unknown, "unreachable", "n03 is unreachable")]
    public Task OneUnhealthyNode_IsAWarning(Health health, string code, string message)
    {
        status.Members[2].Health = health;
        return ExpectAsync(1, code, $"WARNING: {message}\n");
    }

    [Fact]
    public Task EachNode_HasOneProblemAtMost()
    {
        status.Members[1].PanicReporting = new() { State = PanicReportingState.ModuleMissing, Reason = "why\e" };
        status.Members[2].Health = Health.Unheard;
        status.Members[2].OpenIncident = 7;
        return ExpectAsync(1, "open_incident panic_reporting", "on n02: why\\u001b\n");
    }

    [Fact]
    public async Task LostQuorum_IsCritical_WithOrWithoutAMaster()
    {
        status.Members[1].Health = status.Members[2].Health = Health.Unheard;
        await ExpectAsync(
            2,
            "no_quorum unreachable unreachable",
            "only 1 of 3 voters available, 2 needed; n01 cannot reach n02, n03\n"
        );
        status.Master.ClearNode();
        await ExpectAsync(2, "no_master unreachable unreachable", "fix: start rasd on n02, n03 or");
    }

    [Fact]
    public async Task NoMaster_BesideAMajorityOfFormerVoters_NamesTheServersThatAreDown()
    {
        status.Master.ClearNode();
        status.Members[2].Health = Health.Unheard;
        await ExpectAsync(2, "no_master unreachable", "fix: start rasd on n03, beginning with");
    }

    [Fact]
    public async Task NoMaster_WithAllNodesUp_NamesTheRootCause()
    {
        status.Master.ClearNode();
        await ExpectAsync(2, "no_master", "no election has succeeded");
        status.FirstStartWaits = "n03 is missing";
        await ExpectAsync(2, "no_master", "has not bootstrapped: n03 is missing");
        status.Storage = StorageCondition.Stalled;
        status.StorageReason = "disk full";
        await ExpectAsync(2, "storage_stalled", "n01 cannot write its ledger: disk full");
        status.OutReason = "removed";
        await ExpectAsync(2, "excluded", "n01 is excluded from the cluster: removed");
    }

    [Fact]
    public async Task Recovery_IsAdvisedOnlyIfRestartsCannotHelp()
    {
        status.Master.ClearNode();
        status.Members[1].DataReplaced = true;
        status.Members[2].Health = Health.AgentDown;
        await ExpectAsync(2, "no_master data_replaced agent_down", "fix: start rasd on n03 or");
        status.Members[2].DataReplaced = true;
        await ExpectAsync(2, "no_master data_replaced agent_down", "rasctl recover --lost n02,n03\n");
        status.Members[0].DataReplaced = true;
        await ExpectAsync(
            2,
            "no_master data_replaced data_replaced agent_down",
            "If that is n01, stop rasd on n02, n03, then plan a recovery: rasctl recover --lost n02,n03\n"
        );
    }

    [Fact]
    public Task StaleView_IsCritical()
    {
        status.AgeMs = 11_000;
        return ExpectAsync(2, "stale", "n01 last synced with the master 11 s ago");
    }

    [Fact]
    public async Task NoAnswer_IsUnknown_OnOneLineOfStandardOutput()
    {
        using var topology = TestTopology.Of(TestTopology.Nobody(1));

        var text = await Run.OfAsync("health", "--topology", topology.Path);
        var json = await Run.OfAsync("health", "--json", "--topology", topology.Path + ".missing");

        (text.ExitCode, json.ExitCode).ShouldBe((3, 3));
        text.Out.ShouldMatch(@"\AUNKNOWN: .*connection refused.*\n\z");
        json.Out.ShouldStartWith("""{"health":"unknown","node":null,"master":null,""");
    }

    private async Task ExpectAsync(int exitCode, string codes, string fragment)
    {
        await using var node = await FakeNode.StartAsync(status);
        var text = await Run.OfAsync("health", "--address", $"{node.Address}");
        var json = await Run.OfAsync("health", "--json", "--address", $"{node.Address}");
        var shown = await Run.OfAsync("status", "--address", $"{node.Address}");

        (text.ExitCode, json.ExitCode, shown.ExitCode).ShouldBe((exitCode, exitCode, 0));
        text.Out.ShouldContain(fragment);
        using var report = JsonDocument.Parse(json.Out);
        string.Join(
                ' ',
                report
                    .RootElement.GetProperty("problems")
                    .EnumerateArray()
                    .Select(problem => problem.GetProperty("code"))
            )
            .ShouldBe(codes);
        if (exitCode == 2)
        {
            shown.Out.ShouldContain(fragment);
        }
        else
        {
            shown.Out.ShouldNotContain("problem");
        }
    }
}
