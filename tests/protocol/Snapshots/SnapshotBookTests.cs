using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Whatever a snapshot leaves out, the entries that it keeps tell the same story.</summary>
public sealed class SnapshotBookTests
{
    private static readonly NodeId Victim = new(0);
    private static readonly NodeId Witness = new(1);
    private static readonly Warrant Anna = new("anna", "", 0);

    private long index;

    // Found by a simulated life (3 nodes, seed 103435944900): the registration by which the life was known to be over was left out, and the
    // incident looked open until the next one. A word that had come in between was answered Recorded in place of Closed.
    [Fact]
    public void Incident_OfALifeThatWasOver_IsClosedWhereItWasAlsoOutOfASnapshot()
    {
        var book = Replayed([
            Joined(1),
            Joined(2),
            Opened(LifeOf(1), 7),
            Reported(3, 8),
            Joined(3),
            Joined(4),
            Joined(5),
        ]);
        book.Incidents.Values.Single().ClosedAt.ShouldBe(new LogIndex(3));
    }

    [Fact]
    public void Incident_OfALifeThatRegisteredLater_HasThatLifeAlsoOutOfASnapshot()
    {
        var book = Replayed([
            Joined(1),
            Opened(new Life(default, 2), 7),
            Joined(2),
            Reported(2, 8),
            Joined(3),
            Joined(4),
            Joined(5),
        ]);
        book.Incidents.Values.Single().Life.ShouldBe(LifeOf(2));
    }

    [Fact]
    public void Incident_OfALifeKnownByItsTagAlone_IsClosedWhereItWasAlsoOutOfASnapshot()
    {
        var book = Replayed([Joined(5), Opened(new Life(default, 3), 7), Joined(6), Joined(7), Joined(8)]);
        book.Incidents.Values.Single().ClosedAt.ShouldBe(new LogIndex(2));
    }

    [Fact]
    public void Incident_ThatAnOperatorClosed_IsOutlivedAlsoOutOfASnapshot()
    {
        var id = new IncidentId(new LogIndex(2));
        var book = Replayed([
            Joined(1),
            Opened(LifeOf(1), 7),
            Next(new EntryPayload.Closed(id, CloseReason.Operator, "anna")),
            Next(new EntryPayload.Closed(id, CloseReason.HeardAgain, "")),
            Joined(2),
        ]);
        var incident = book.Incidents.Values.Single();
        (incident.Closed, incident.ClosedBy, incident.IsOutlived).ShouldBe((CloseReason.Operator, "anna", true));
        incident.DismissedAt.ShouldBeNull();
    }

    // It is in the map again, and is missed from when it has said that it is there.
    [Theory]
    [InlineData(null, true)]
    [InlineData(1, false)]
    [InlineData(2, false)]
    public void Node_ThatIsAddedAgain_IsYetToReturn_AlsoOutOfASnapshot(int? returnsAs, bool isYetToReturn)
    {
        Entry[] entries =
        [
            Joined(1),
            Next(Map(1, new FormerNode(Victim, "n00"))),
            Next(Map(2, new FormerNode(Victim, "n00"))),
            Next(Map(3)),
        ];
        Replayed(entries).IsYetToReturn(Victim).ShouldBeTrue();
        if (returnsAs is { } tag)
        {
            entries = [.. entries, Joined(tag)];
        }

        entries = [.. entries, .. Enumerable.Range(4, 20).Select(version => Next(Map(version)))];
        Replayed(entries).IsYetToReturn(Victim).ShouldBe(isYetToReturn);
    }

    // The map that both had left is kept for the other's sake, who never came; the one that had both again is long out of the audit.
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Node_ThatIsBack_IsSoAlsoOutOfASnapshot_ThoughAnotherIsYetToReturn(int returnsAs)
    {
        Entry[] entries =
        [
            Joined(1),
            Next(new EntryPayload.Joined(Witness, LifeOf(9), new DiskId(2))),
            Next(Map(1, new FormerNode(Victim, "n00"), new FormerNode(Witness, "n01"))),
            Next(Map(2)),
            Joined(returnsAs),
            .. Enumerable.Range(3, 20).Select(version => Next(Map(version))),
        ];
        var book = Replayed(entries);
        book.IsYetToReturn(Victim).ShouldBeFalse();
        book.IsYetToReturn(Witness).ShouldBeTrue();
    }

    [Fact]
    public void Word_ThatIsInTheLogTwiceOrOfNoIncident_CountsOnceOrNotAtAll()
    {
        var book = Of([Joined(1), Opened(LifeOf(1), 7), Reported(2, 8), Reported(2, 8), Reported(99, 9)]);
        book.Incidents.Values.Single().Reports.Count.ShouldBe(2);
    }

    // It is also among what operators did, and of that the newest are kept only.
    [Fact]
    public void WhatStillHolds_IsKept_HoweverMuchOperatorsHaveDoneSince()
    {
        var map = Next(Map(1));
        var stop = Next(new EntryPayload.StopPlanned(Victim, LifeOf(1), false, Anna));
        var mute = Next(new EntryPayload.Muted(Victim, [], long.MaxValue, false, Anna));
        var book = Replayed([map, stop, mute, .. Acts(AuditRecord.ActsMax)]);
        book.NoticeRules.Mutes.ShouldContainKey(mute.Index);
        book.Map.Newest.ShouldBe(map);
        book.Group.IsStopping(Victim).ShouldBeTrue();
        book.Audit.Acts.ShouldNotContain(map);
    }

    [Fact]
    public void Acts_AreKept_TheNewestTwoHundred_WithSixteenMapsAmongThem()
    {
        Of(Acts(200)).Audit.Acts[0].Index.ShouldBe(new LogIndex(1));
        index = 0;
        Of(Acts(201)).Audit.Acts[0].Index.ShouldBe(new LogIndex(2));
        index = 0;
        Entry[] maps = [.. Enumerable.Range(1, 17).Select(version => Next(Map(version)))];
        Of(maps[..16]).Audit.Acts.ShouldBe(maps[..16]);
        Of(maps).Audit.Acts.ShouldBe(maps[1..]);
    }

    [Theory]
    [InlineData(2, 30, 2, 8)]
    [InlineData(30, 2, 10, 2)]
    [InlineData(30, 30, 10, 5)]
    [InlineData(3, 3, 3, 3)]
    public void Deaths_AreNotPushedOutByWhatWasOnlyNoted(int deaths, int faults, int deathsKept, int faultsKept)
    {
        List<Entry> entries = [];
        for (var tag = 1; tag <= deaths; tag++)
        {
            entries.AddRange([Joined(tag), Opened(LifeOf(tag), (ulong)tag)]);
        }

        entries.Add(Joined(deaths + 1));
        entries.AddRange(Enumerable.Range(0, faults).Select(_ => Next(Fault())));

        var kept = Of([.. entries]).Retain(10).Book.Incidents.Values.ToLookup(incident => incident.Kind);

        kept[EventKind.Panic].Count().ShouldBe(deathsKept);
        kept[EventKind.MemoryFault].Count().ShouldBe(faultsKept);
        kept[EventKind.Panic].Last().Life.ShouldBe(LifeOf(deaths), "the newest stay");

        static EntryPayload Fault() =>
            new EntryPayload.Opened(Victim, LifeOf(1), 0, EventKind.MemoryFault, null, 0, null, []);
    }

    [Fact]
    public void Panics_OutlastRebootsAndOomKills()
    {
        List<Entry> entries = [Joined(1), Opened(LifeOf(1), 1), Joined(2), Routine(EventKind.Silent, 2)];
        var dump = new Attachment(AttachmentTypes.Dump, AttachmentSources.Kdump, 0, "saved");
        entries.Add(Next(new EntryPayload.Attached(new IncidentId(entries[^1].Index), dump, default)));
        for (var tag = 3; tag < 40; tag++)
        {
            entries.AddRange([Joined(tag), Routine(EventKind.OutOfMemory, tag), Routine(EventKind.KernelReboot, tag)]);
        }

        entries.Add(Joined(40));
        var kinds = Of([.. entries]).Retain(10).Book.Incidents.Values.Select(incident => incident.Kind).ToList();

        kinds[..2].ShouldBe([EventKind.Panic, EventKind.Silent]);
        kinds.Count.ShouldBe(12);

        Entry Routine(EventKind kind, int tag) =>
            Next(new EntryPayload.Opened(Victim, LifeOf(tag), 0, kind, null, 0, null, []));
    }

    private static EntryPayload.MapChanged Map(int version, params FormerNode[] former) =>
        new(version, [], "", [.. former], Anna);

    private Entry[] Acts(int count) =>
        [.. Enumerable.Range(0, count).Select(_ => Next(new EntryPayload.HandoverAsked(null, Anna)))];

    private static Life LifeOf(int tag) => new(new BootId((UInt128)(uint)tag), tag);

    /// <summary>The book of what a snapshot keeps of these entries; it must be the book of all of them.</summary>
    private static IncidentBook Replayed(Entry[] entries)
    {
        var whole = Of(entries);
        var (_, retained) = whole.Retain(100);
        var kept = Of([.. entries.Where(entry => retained.Contains(entry.Index) || IsOfAnIncident(entry))]);
        kept.Incidents.Values.ShouldBe(whole.Incidents.Values, new SameIncident());
        kept.Lives.ShouldBe(whole.Lives);
        return kept;
    }

    private static bool IsOfAnIncident(Entry entry) =>
        entry.Payload is EntryPayload.Opened or EntryPayload.Reported or EntryPayload.Closed;

    private static IncidentBook Of(Entry[] entries) =>
        entries.Aggregate(IncidentBook.Empty, (book, entry) => book.Apply(entry, Instant.Zero));

    private Entry Joined(int tag) => Next(new EntryPayload.Joined(Victim, LifeOf(tag), new DiskId(1)));

    private Entry Opened(Life life, ulong msgid) =>
        Next(new EntryPayload.Opened(Victim, life, 0, EventKind.Panic, WordsOf(life.Tag, msgid), 0, 1000, []));

    private Entry Reported(long incident, ulong msgid) =>
        Next(new EntryPayload.Reported(new IncidentId(new LogIndex(incident)), WordsOf(1, msgid), 0, 1000));

    private Entry Next(EntryPayload payload) => new(new LogIndex(++index), new Term(1), payload);

    private static Words WordsOf(int tag, ulong msgid) =>
        new(
            ReportId.ForDevice(Witness, new BootId(99), EventKind.Panic, msgid, 5),
            null,
            null,
            Victim,
            default,
            tag,
            Waiter.StockRemote,
            1000,
            null
        );

    private sealed class SameIncident : IEqualityComparer<Incident>
    {
        public bool Equals(Incident? x, Incident? y) => Shown(x) == Shown(y);

        public int GetHashCode(Incident one) => one.Id.GetHashCode();

        private static string Shown(Incident? one) =>
            $"{one?.Id} {one?.Life} {one?.Closed} {one?.ClosedAt} {one?.IsOutlived} {string.Join(' ', one?.Reports.Select(report => report.Index) ?? [])}";
    }
}
