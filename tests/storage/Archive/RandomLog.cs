using ClusterRas.Fabric;
using ClusterRas.Harness.History;
using ClusterRas.Protocol;

namespace ClusterRas.Storage.Tests;

/// <summary>A seeded log of boots, incidents, evidence, conditions and operators' actions on a few agents.</summary>
internal static class RandomLog
{
    public static readonly string[] Signatures = ["aa01", "aa02", "b7"];

    public static IReadOnlyList<Entry> Of(int seed, int steps)
    {
        var (random, log) = (new Random(seed), new SyntheticLog { UnixMs = 1_700_000_000_000 });
        var (nodes, mutes) = (new List<NodeId>(), new List<LogIndex>());
        HostPort.TryParse("192.0.2.1:7400", out var address).ShouldBeTrue();
        var (state, applied, nextAgent) = (ClusterState.Empty, 0, 1);
        for (var step = 0; step < steps; step++)
        {
            for (; nodes.Count < 4; nextAgent++)
            {
                nodes.Add(KnownSite.Agent(nextAgent));
                log.Add(new EntryPayload.AgentRegistered(nodes[^1], $"cn{nextAgent}", [address], "01"));
                log.Boot(nodes[^1], "k1", "m1");
            }

            state = log.Entries.Skip(applied).Aggregate(state, (all, entry) => all.Apply(entry, Instant.Zero));
            applied = log.Entries.Count;
            log.UnixMs += random.Next(1, 600_000);
            var (node, audit) = (Pick(nodes), new AuditDetails("ana", $"step {step}", log.UnixMs));

            // The newest are those that every snapshot still has.
            var recent = state.NewestFirst().FirstOrDefault();
            var active = state.Conditions.ActiveOf(node).FirstOrDefault();
            switch (random.Next(13))
            {
                case 0 or 1:
                    log.Boot(node, Pick(["k1", "k1", "k2"]), "m1");
                    break;
                case 2 or 3 or 4:
                    EventKind[] kinds =
                    [
                        EventKind.Panic,
                        EventKind.Silent,
                        EventKind.KernelReboot,
                        EventKind.MemoryFault,
                    ];
                    var id = log.Open(node, Pick(kinds), "Fatal exception", isDrill: random.Next(10) == 0);
                    if (random.Next(2) == 0)
                    {
                        log.AttachTrace(id, "oops", Pick(Signatures));
                    }

                    break;
                case 5 when recent is { IsOpen: true }:
                    log.Close(recent.Id, Pick([CloseReason.Operator, CloseReason.HeardAgain]));
                    break;
                case 6 when recent is { IsOpen: true }:
                    var jobs = new Attachment(AttachmentTypes.Action, AttachmentSources.Policy, log.UnixMs, "drained")
                    {
                        Casualties = new(random.Next(1, 3), 1, [new(Workload.Job, $"{random.Next(3)}")]),
                    };
                    log.Add(new EntryPayload.Attached(recent.Id, jobs, default));
                    break;
                case 7 or 8 when active is not null:
                    var repeated = active.Condition with { Count = active.Condition.Count + 1 };
                    log.Add(new EntryPayload.ConditionChanged(active.Incident, repeated, random.Next(2) == 0, ""));
                    break;
                case 7 or 8:
                    var condition = new Condition(
                        "oops",
                        "",
                        ConditionSeverity.Critical,
                        "oops",
                        ConditionClearing.Reboot
                    );
                    var opened = new EntryPayload.Opened(
                        node,
                        log.BootOf(node),
                        0,
                        EventKind.Condition,
                        null,
                        0,
                        null,
                        []
                    );
                    log.AttachTrace(log.Add(opened with { Condition = condition }), "oops", Pick(Signatures));
                    break;
                case 9:
                    mutes.Add(log.Add(new EntryPayload.Muted(node, [], log.UnixMs + 3_600_000, true, audit)).Index);
                    break;
                case 10 when mutes.Count > 0:
                    log.Add(new EntryPayload.Unmuted(mutes[^1], audit));
                    mutes.RemoveAt(mutes.Count - 1);
                    break;
                case 11 when random.Next(4) == 0:
                    log.Add(new EntryPayload.AgentsRemoved([node], audit));
                    nodes.Remove(node);
                    break;
                // Of any incident, so many are only in the archive by then.
                case var _ when step % 2 == 0 && state.Incidents.Count > 0:
                    var noted = state.Incidents.Keys.ElementAt(step * 7 % state.Incidents.Count);
                    var note = new Order.Annotate(step % 4 == 0 ? NoteKind.Note : NoteKind.Take, noted, audit)
                    {
                        Id = (ulong)step,
                    };
                    log.Add(new EntryPayload.Ordered(note, OrderRefusal.None));
                    break;
                default:
                    log.Add(new EntryPayload.Audited("sysrq", node, "t", audit));
                    break;
            }
        }

        return log.Entries;

        T Pick<T>(IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];
    }
}
