using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Tests;

/// <summary>Seeds reach attachments and the renewal of disk ids.</summary>
public sealed class SeedReachTests
{
    private static IEnumerable<FaultPlan> Plans =>
        Enumerable.Range(1, 20_000).Select(seed => FaultPlanner.Draw((ulong)seed, nodeCount: 3));

    [Fact]
    public void Seeds_AddAndReplaceAttachments() =>
        Plans
            .Take(20)
            .SelectMany(Committed)
            .OfType<EntryPayload.Attached>()
            .Any(attached => attached.Replaces != default)
            .ShouldBeTrue();

    [Fact]
    public void Seeds_LetARolledBackNodeVoteAgainUnderANewDiskId()
    {
        Plans
            .Where(plan => plan.Faults.Any(fault => fault.Kind == "episode: lost disk under a new master"))
            .Take(10)
            .Any(VotesAfterRenewal)
            .ShouldBeTrue();

        static bool VotesAfterRenewal(FaultPlan plan)
        {
            List<Sighting> seen = [];
            Play(plan, seen.Add);
            var after = seen.SkipWhile(sighting => sighting is not Sighting.Stopped { Why: AgentProcess.DiskIdLost })
                .ToList();
            if (
                after.OfType<Sighting.Started>().FirstOrDefault(start => start.Node == after[0].Node)
                is not { State: var state }
            )
            {
                return false;
            }

            seen.OfType<Sighting.Started>()
                .First(start => start.Node == after[0].Node)
                .State.Disk.ShouldNotBe(state.Disk);
            state.HardState.Cluster.IsNone.ShouldBeFalse("the data is kept");
            return after.Exists(sighting =>
                sighting
                    is Sighting.Done
                    {
                        Effect: Effect.Send { Frame.Message: Message.RequestVoteReply { Granted: true } vote }
                    }
                && vote.Disk == state.Disk
            );
        }
    }

    private static IEnumerable<EntryPayload> Committed(FaultPlan plan)
    {
        var log = new CommittedLog();
        Play(plan, sighting =>
        {
            if (sighting is Sighting.Decided { Effect: Effect.Committed committed })
            {
                log.Take(sighting.At, committed.Entries);
            }
        });
        return log.From(default).Select(entry => entry.Payload);
    }

    private static void Play(FaultPlan plan, Action<Sighting> watcher)
    {
        using var cluster = new Cluster(plan, transcript: null, watcher);
        cluster.Run().ShouldBeNull($"./x sim {plan.Seed} --nodes 3");
    }
}
