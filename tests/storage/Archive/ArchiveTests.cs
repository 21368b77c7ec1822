using ClusterRas.Fabric;
using ClusterRas.Harness.History;
using ClusterRas.Node.Archive;
using ClusterRas.Node.Stats;
using ClusterRas.Protocol;
using ClusterRas.Storage.Archive;
using ClusterRas.Views;

namespace ClusterRas.Storage.Tests;

/// <summary>Real ledgers and archives against a book that has replayed the whole log and dropped nothing.</summary>
public sealed class ArchiveTests
{
    private const int ClosedMax = 10;

    private static readonly StatusView View = new(node => $"{node}", "");

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 8)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void ServersThatLagRestartSkipAndAreReplaced_EndWithTheSameWholeArchive(int seed)
    {
        var (random, log) = (new Random(seed), RandomLog.Of(seed, 300));
        using ArchivedLedger steady = new(ClosedMax),
            absent = new(ClosedMax),
            replaced = new(ClosedMax);
        for (var count = 0; count < log.Count; )
        {
            count = Math.Min(log.Count, count + random.Next(1, 60));
            var part = log.Take(count).ToList();
            steady.Commit(part);
            Maybe(() => steady.Compact(part));
            Maybe(steady.Reopen);
            Maybe(steady.CatchUp);
            if (random.Next(3) == 0)
            {
                absent.Compact(part);
            }
            else
            {
                absent.Commit(part);
            }

            Maybe(absent.CatchUp);
            Maybe(() => absent.CopyFrom(steady));
        }

        replaced.Compact(log);
        Array.ForEach([steady, absent, replaced], server => server.CatchUp());
        absent.CopyFrom(steady);
        replaced.CopyFrom(absent).ShouldBeTrue();

        ShouldHoldAllOf(log, steady);
        steady.CopyFrom(replaced).ShouldBeFalse();
        Rows(absent).ShouldBe(Rows(steady));
        Rows(replaced).ShouldBe(Rows(steady));

        void Maybe(Action action)
        {
            if (random.Next(3) == 0)
            {
                action();
            }
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void EntriesForManyIncidents_ReachEachOne_ThroughTheLogAndThroughSnapshots(int seed)
    {
        var log = RandomLog.Of(seed, 300).ToList();
        var incidents = ReplayableIncident.Replay(log).Incidents.Values.Take(EntryPayload.Batch.PartsMax).ToList();
        var batch = new EntryPayload.Batch([.. incidents.Select(one => new EntryPayload.SilenceSeen(one.Id, [], []))]);
        log.Add(log[^1] with { Index = log[^1].Index.Next, Payload = batch });
        using ArchivedLedger steady = new(ClosedMax),
            replaced = new(ClosedMax);

        steady.Commit(log);
        replaced.Compact(log);
        Array.ForEach([steady, replaced], server => server.CatchUp());
        replaced.CopyFrom(steady);

        ShouldHoldAllOf(log, steady);
        Rows(replaced).ShouldBe(Rows(steady));
        var snapshot = ArchivedLedger.SnapshotOf(log, ClosedMax);
        var kept = ReplayableIncident.Replay(snapshot.Entries).Incidents;
        var expected = incidents.Select(one => one.Id).Where(kept.ContainsKey).ToList();
        expected.Count.ShouldBeInRange(1, incidents.Count - 1);
        ReplayableIncident.NamedBy(snapshot.Entries[^1]).ShouldBe(expected);
        expected.ShouldAllBe(id => kept[id].Silence != null);
    }

    [Fact]
    public void OneBatch_GivesTheSameRows_AsSmallOnesFromTheLedger()
    {
        var log = RandomLog.Of(9, 150);
        using ArchivedLedger whole = Whole(log),
            stepwise = new(ClosedMax);
        stepwise.Commit(log);
        for (var index = 1; index <= log.Count; index += 2)
        {
            stepwise.Archive.CatchUp(index).ShouldBeTrue();
        }

        stepwise.CatchUp();

        Rows(whole).ShouldBe(Rows(stepwise));
    }

    [Fact]
    public void RecentEntries_AreGivenOnlyWithNoneMissing()
    {
        var (log, recent) = (RandomLog.Of(1, 10).Take(12).ToArray(), new RecentEntries());
        recent.Add(log.AsSpan(0, 3));
        recent.Add(log.AsSpan(5));

        recent.Take(after: 0, upTo: 12).ShouldBeEmpty();
        recent.Take(after: 7, upTo: 10).ShouldBe(log[7..10]);
        recent.Take(after: 7, upTo: 12).ShouldBeEmpty();
        recent.Take(after: 10, upTo: 99).ShouldBe(log[10..]);
    }

    [Fact]
    public void TwoServersThatLackDifferentPeriods_TakeNoGapFromEachOther()
    {
        var log = RandomLog.Of(1, 300);
        using ArchivedLedger early = Skipping(log, 50, 150),
            late = Skipping(log, 200, 300);

        early.CopyFrom(late).ShouldBeFalse();
        late.CopyFrom(early).ShouldBeTrue();
        early.CopyFrom(late).ShouldBeTrue();

        ShouldHoldAllOf(log, early);
        ShouldHoldAllOf(log, late);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void LogThatGoesOnFromAnEarlierEntry_UndoesTheLaterOnes(int seed)
    {
        var log = RandomLog.Of(seed, 120);
        var kept = log.Take(new Random(seed).Next(20, log.Count - 1)).ToList();
        using var server = Whole(log);
        var (last, now) = (kept[^1].Index, log[^1].UnixMs!.Value + 1);
        var next =
            seed % 2 == 0
                ? new(last.Next, new(2), new EntryPayload.NoOp())
                : LostHistory.FirstEntryAfter(last, new(2), new EntryPayload.NoOp(), now);
        kept.Add(next with { UnixMs = now });

        server.LoseLedger();
        server.Commit(kept);
        server.CatchUp();

        ShouldHoldAllOf(kept, server);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Queries_GiveWhatTheWholeStateGives(int seed)
    {
        var (random, log) = (new Random(seed), RandomLog.Of(seed, 300));
        var state = ReplayableIncident.Replay(log);
        using var server = Whole(log);
        using var reader = server.Read();
        var nodes = state.NodeBoots.Keys.Concat(Enumerable.Range(1000, 70).Select(id => new NodeId(id))).ToList();
        for (var round = 0; round < 200; round++)
        {
            var job = Sometimes($"{random.Next(3)}", "");
            var filter = new IncidentFilter
            {
                Before = Sometimes(random.NextInt64(log.Count), long.MaxValue),
                IsOpen = Sometimes<bool?>(random.Next(2) == 0, null),
                Nodes = Sometimes<HashSet<NodeId>?>([.. nodes.Skip(random.Next(3)).Take(Sometimes(90, 2))], null),
                Kinds = Sometimes<EventKind[]>(
                    [EventKind.Panic, .. Sometimes<EventKind[]>([EventKind.Condition], [])],
                    []
                ),
                Signature = Sometimes(random.GetItems<string>(["a", "AA01", "b", "c"], 1)[0], ""),
                Job = job,
                IsJobOmitted = job.Length > 0 && random.Next(2) == 0,
                Period = (Sometimes(log[random.Next(log.Count)].UnixMs, null), Sometimes(log[^50].UnixMs, null)),
            };
            reader
                .Select(filter)
                .ShouldBe(state.NewestFirst().Where(filter.Matches).Select(one => one.Id.Index.Value), $"{filter}");
        }

        foreach (var incident in state.Incidents.Values)
        {
            reader.Preceding(incident).Reverse().ShouldBe(state.Conditions.Preceding(incident));
            if (CrashGroup.Of(state, incident) is { } group)
            {
                reader.Group(Diagnosis.Of(incident).Signature, 0, CrashGroup.ListedMax).ShouldBe(group);
            }
        }

        T Sometimes<T>(T value, T otherwise) => random.Next(3) == 0 ? value : otherwise;
    }

    [Fact]
    public void ConditionThatAnEarlierReleaseKeptWithoutDetails_BreaksNoPage()
    {
        var (site, log) = (new Known(), new SyntheticLog { UnixMs = 1_700_000_000_000 });
        var node = new NodeId(1);
        log.Boot(node, "k");
        var (condition, panic) = (log.Open(node, EventKind.Condition), log.Open(node, EventKind.Panic));
        using var server = Whole(log.Entries);
        using var reader = server.Read();
        var status = site.Status() with { CommitIndex = panic.Index };
        var record = new ClusterRecord(status, reader);

        record.ContextOf(panic.Index.Value)!.Preceding.ShouldBeEmpty();
        NextStep.Of(status.State, record.Find(condition.Index.Value)!, "n2", null).Text.ShouldContain("did not keep");
        NodeHistoryMessages.Of(status, node, reader.History.Of(node), record).Incidents.Count.ShouldBe(2);
    }

    [Fact]
    public void Backup_RestoresTheSameArchive()
    {
        using ArchivedLedger server = Whole(RandomLog.Of(1, 200)),
            restored = new();
        using var reader = server.Read();

        restored.Archive.Import(reader.Export(0, 0));

        Rows(restored).ShouldBe(Rows(server));
    }

    [Fact]
    public void ArchiveOfANewerRelease_IsLeftAlone()
    {
        using var server = Whole(RandomLog.Of(1, 10));
        server.Archive.Dispose();
        var path = ArchiveFile.PathIn(server.Folder);
        var bytes = File.ReadAllBytes(path);

        // The last byte of SQLite's user_version.
        bytes[63] = 99;
        File.WriteAllBytes(path, bytes);

        Should.Throw<IOException>(() => new ArchiveFile(server.Folder)).Message.ShouldContain("newer release");
        File.ReadAllBytes(path).ShouldBe(bytes);
    }

    internal static ArchivedLedger Whole(IReadOnlyList<Entry> log)
    {
        var server = new ArchivedLedger(ClosedMax);
        server.Commit(log);
        server.CatchUp();
        return server;
    }

    private static ArchivedLedger Skipping(IReadOnlyList<Entry> log, int from, int to)
    {
        var server = Whole([.. log.Take(from)]);
        server.Compact([.. log.Take(to)]);
        server.Commit(log);
        server.CatchUp();
        return server;
    }

    private static void ShouldHoldAllOf(IReadOnlyList<Entry> log, ArchivedLedger server)
    {
        var state = ReplayableIncident.Replay(log);
        using var reader = server.Read();
        reader.Summary.Archive.Gaps.ShouldBeEmpty();
        reader.Summary.Archive.IncidentCount.ShouldBe(state.Incidents.Count);
        reader.Select(new()).ShouldBe(state.NewestFirst().Select(one => one.Id.Index.Value));
        reader.AuditEntries(long.MaxValue).Reverse().ShouldBe(log.Where(entry => AuditRecord.IsAudited(entry.Payload)));
        foreach (var incident in state.Incidents.Values)
        {
            var archived = reader.Find(incident.Id.Index.Value)!;
            View.Of(archived.Incident, state.KnownIssues).ShouldBe(View.Of(incident, state.KnownIssues));
            (archived.Boot, archived.Incident.Condition).ShouldBe((state.Boots.Of(incident), incident.Condition));
        }
    }

    internal static List<string> Rows(ArchivedLedger server)
    {
        using var reader = server.Read();
        return
        [
            .. reader
                .Export(0, 0)
                .SelectMany(part =>
                    (object?[])
                        [part.Summary, .. part.Boots, .. part.Outages, .. part.Nodes, .. part.Incidents, .. part.Acts]
                )
                .Select(row => $"{row}"),
        ];
    }
}
