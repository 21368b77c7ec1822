using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class IncidentIndexTests
{
    private static readonly EventKind[] Kinds =
    [
        EventKind.Panic,
        EventKind.Silent,
        EventKind.PowerOff,
        EventKind.MemoryFault,
    ];

    private ClusterState state = ClusterState.Empty;
    private long index;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Queries_AgreeWithAScan_ThroughCompactionsAndReplacements(ulong seed)
    {
        var prng = new Prng(seed);
        List<ClusterState> history = [state];
        var dismissed = 0;
        for (var step = 1; step <= 600; step++)
        {
            var node = new NodeId((int)prng.Below(3));
            var id = new IncidentId(new LogIndex(index - prng.Below(10)));
            Apply(
                prng.Below(8) switch
                {
                    0 => new EntryPayload.Joined(node, new BootIdentity(new BootId((uint)step), step), new DiskId(1)),
                    1 => new EntryPayload.Closed(id, CloseReason.Operator, "anna"),
                    2 => new EntryPayload.Closed(id, CloseReason.HeardAgain, ""),
                    3 => new EntryPayload.FellSilent(id, default),
                    _ => Opened(node, Kinds[prng.Below(Kinds.Length)]),
                }
            );
            state = step % 50 == 0 ? state.Retain(10).State : state;
            state =
                step % 170 == 0
                    ? state with
                    {
                        Incidents = state.Incidents.Remove(
                            state.Incidents.Keys.First(key => !state.Incidents[key].IsOpen)
                        ),
                    }
                    : state;

            var all = state.Incidents.Values;
            var earlier = history[(int)prng.Below(history.Count)];
            state.FatalIncidentsOf(node).ShouldBe(all.Where(one => one.Victim == node && !one.Kind.IsOnlyNoted()));
            state.Dismissed().ShouldBe(all.Where(one => one.DismissedAt is not null));
            state.NewestFirst().ShouldBe(all.Reverse());
            state.NewestFirst(id.Index.Value).ShouldBe(all.Where(one => one.Id.CompareTo(id) < 0).Reverse());
            state.ChangedSince(earlier).ShouldBe(all.Except(earlier.Incidents.Values));
            earlier.ChangedSince(state).ShouldBe(earlier.Incidents.Values.Except(all));
            dismissed += state.Dismissed().Count();
            history.Add(state);
        }

        dismissed.ShouldBePositive();
    }

    [Fact]
    public void ChangeList_IsBounded_AndNeedsOneScanEachTimeItStartsOver()
    {
        Apply(Opened(new NodeId(0), EventKind.MemoryFault));
        var sample = state.Incidents.Values.Single();
        var current = IncidentIndex.Empty;
        var scans = 0;
        for (var number = 1; number <= 3 * ChangeList<IncidentId>.CountMax; number++)
        {
            var (earlier, id) = (current, new IncidentId(new LogIndex(number)));
            current = current.With(sample with { Id = id }, before: null);
            var written = current.WrittenSince(earlier).ToList();
            written.ShouldContain(id);
            scans += written.Count > 1 ? 1 : 0;
        }

        scans.ShouldBe(2);
        current.LastChange!.Count.ShouldBe(ChangeList<IncidentId>.CountMax);
    }

    private EntryPayload.Opened Opened(NodeId node, EventKind kind) =>
        new(node, state.NodeBoots.GetValueOrDefault(node)?.Current ?? default, 0, kind, null, 0, null, []);

    private void Apply(EntryPayload payload) =>
        state = state.Apply(new Entry(new LogIndex(++index), new Term(1), payload) { UnixMs = index }, Instant.Zero);
}
