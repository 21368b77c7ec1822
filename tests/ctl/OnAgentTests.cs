using ClusterRas.Ctl.OnAgent;
using ClusterRas.Fabric;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Tests;

/// <summary>What rasctl says on an agent, and what it writes for agents.</summary>
public sealed class OnAgentTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("on-agent-").FullName;

    private readonly V1.AgentSelfStatus status = new()
    {
        Cluster = "site",
        Master = "s1",
        Servers =
        {
            new V1.AgentServerView { Name = "s1", Heard = true },
        },
        PanicReporting = V1.PanicReportingState.Armed,
    };

    private string AgentJson => $"{folder}/agent.bundle/agent.json";

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public void Health_IsOkOnlyIfJoinedHeardCalledAndArmed()
    {
        Codes(_ => { }).ShouldBeEmpty();
        Codes(one => one.Cluster = "").ShouldBe([(HealthLevel.Critical, "not_joined")]);
        Codes(one => one.Master = "").ShouldBe([(HealthLevel.Critical, "no_master")]);
        Codes(one => one.CallProblem = "no answer").ShouldBe([(HealthLevel.Critical, "agents_calls_failing")]);
        Codes(one => one.Servers[0].Heard = false).ShouldBe([(HealthLevel.Warning, "unreachable")]);
        Codes(one => one.PanicReporting = V1.PanicReportingState.ModuleMissing)
            .ShouldBe([(HealthLevel.Warning, "panic_reporting")]);
        Codes(one => one.Faults = (uint)Protocol.AgentFaults.CaOutdated)
            .ShouldBe([(HealthLevel.Warning, "agents_ca_outdated")]);
        Codes(one => one.Conditions.Add(new V1.Condition { Type = "quarantine" }))
            .ShouldBe([(HealthLevel.Warning, "quarantined")]);
    }

    [Fact]
    public async Task RenumberedServers_AreWrittenToTheBundle_AndTheRestOfTheFileStays()
    {
        await InitAsync();
        var before = File.ReadAllText(AgentJson)
            .Replace("{", "{ // \"servers\": for rack é\r", StringComparison.Ordinal);
        File.WriteAllText(AgentJson, "\uFEFF" + before);

        (await RenumberAsync()).ShouldContain("copy it to the agents' image");

        File.ReadAllText(AgentJson).ShouldBe(before.Replace("10.9.0.", "10.9.7.", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("""{"version": 1, "servers": ["ras.example.test"]}""")]
    [InlineData("""{"version": 1, "servers": [""")]
    public async Task RenumberedServers_LeaveTheOperatorsOwnList_AndSaySo(string text)
    {
        await InitAsync();
        File.WriteAllText(AgentJson, text);

        (await RenumberAsync()).ShouldContain("""now ["10.9.7.1:7400"]; check servers in the agent.json""");

        File.ReadAllText(AgentJson).ShouldBe(text);
    }

    [Fact]
    public async Task RotatingTheCa_SaysWhatImagesNeed()
    {
        await InitAsync();

        (await DoAsync("pki", "rotate-ca", "--ca", $"{folder}/ca")).Out.ShouldContain("image needs the new ca.crt");
    }

    private static async Task<Run> DoAsync(params string[] arguments)
    {
        var run = await Run.OfAsync(arguments);
        run.ExitCode.ShouldBe(0, run.Error);
        return run;
    }

    private Task<Run> InitAsync() =>
        DoAsync("init", "--cluster", "site", "--out", folder, "s1=10.9.0.1", "cn[1-4]", "--servers", "s1");

    private async Task<string> RenumberAsync()
    {
        var (next, text) = ($"{folder}/next.json", File.ReadAllText($"{folder}/admin/topology.json"));
        File.WriteAllText(next, text.Replace("10.9.0.", "10.9.7.", StringComparison.Ordinal));
        return (await DoAsync("pki", "rotate", "--ca", $"{folder}/ca", "--topology", next)).Error;
    }

    private List<(HealthLevel, string)> Codes(Action<V1.AgentSelfStatus> change)
    {
        var changed = status.Clone();
        change(changed);
        return AgentHealth.Of("cn1", changed).ConvertAll(problem => (problem.Level, problem.Code));
    }
}
