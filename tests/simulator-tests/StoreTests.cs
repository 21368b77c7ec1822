using ClusterRas.Protocol;
using ClusterRas.Simulator.Scenarios;
using ClusterRas.Simulator.Store;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Tests;

/// <summary>Election and log on a model of etcd.</summary>
public sealed class StoreTests(ITestOutputHelper output)
{
    private static readonly string[] Expected =
    [
        "failover",
        "ack",
        "handler start",
        "swap with an unknown outcome",
        "timeout",
        "read of compacted history",
        "catch-up from a snapshot",
        "snapshot replayed in a job",
        "deposed master",
        "crash",
        "pause",
        "panic",
        "split",
        "isolated node",
        .. Enum.GetValues<StoreTrouble>().Select(trouble => $"store: {trouble}"),
    ];

    [Fact]
    public void Seeds_UnderStoreAndNodeFaults_KeepS1S3AndS6()
    {
        var count = Environment.GetEnvironmentVariable("CLUSTERRAS_SLOW") == "1" ? 2000ul : 100ul;
        var seen = new List<string>();
        for (var seed = 1ul; seed <= count; seed++)
        {
            using var cluster = new Cluster(StorePlanner.Draw(seed, nodeCount: null), transcript: null, Note);
            cluster.Run().ShouldBeNull($"./x sim {seed} --store");
            seen.AddRange(cluster.Tally.Kinds.Keys);
        }

        output.WriteLine(string.Join(", ", seen.CountBy(name => name)));
        Expected.Except(seen).ShouldBeEmpty();

        void Note(Sighting sighting)
        {
            if (NameOf(sighting) is { } name)
            {
                seen.Add(name);
            }
        }
    }

    [Fact]
    public void Plan_WrittenAsAScenario_PlaysTheSame()
    {
        var plan = StorePlanner.Draw(97, nodeCount: null);
        var read = ScenarioText.Read(ScenarioText.Write(plan), out var mistakes);

        mistakes.ShouldBeEmpty();
        read!.ToString().ShouldBe(plan.ToString());
        SimulationRun
            .Play(read, transcript: null)
            .StepCount.ShouldBe(SimulationRun.Play(plan, transcript: null).StepCount);
    }

    private static string? NameOf(Sighting sighting) =>
        sighting switch
        {
            Sighting.Swapped { IsAnswered: false, Entries.Count: > 0 } => "swap with an unknown outcome",
            Sighting.Swapped { Head.Term.Value: > 1, Entries: [{ Payload: EntryPayload.NoOp }, ..] } => "failover",
            Sighting.Took { Input: Input.FromStore { News: StoreEvent.Finished { Problem: { } problem } } } => problem
            == StoreClient.Compacted
                ? "read of compacted history"
                : "timeout",
            Sighting.Took { Input: Input.JobDone { Kind: JobKind.ReplaySnapshot } } => "snapshot replayed in a job",
            Sighting.Decided { Effect: Effect.Restored } => "catch-up from a snapshot",
            Sighting.Decided
            {
                Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged { Role: RaftRole.Follower } }
            } => "deposed master",
            Sighting.Done { Effect: Effect.Release { Incident: not null } } => "ack",
            Sighting.Done { Effect: Effect.StartHandler } => "handler start",
            _ => null,
        };
}
