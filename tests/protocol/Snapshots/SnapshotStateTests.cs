using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>Whatever a snapshot leaves out, the entries that it keeps tell the same story.</summary>
public sealed class SnapshotStateTests
{
    private static readonly NodeId Victim = new(0);
    private static readonly NodeId Witness = new(1);
    private static readonly AuditDetails Anna = new("anna", "", 0);

    private long index;

    // Found by a simulated life (3 nodes, seed 103435944900): the registration by which the life was known to be over was left out, and the
    // incident looked open until the next one. A word that had come in between was answered Recorded in place of Closed.
    [Fact]
    public void Incident_OfABootThatWasOver_IsClosedWhereItWasAlsoOutOfASnapshot()
    {
        var state = Replayed([
            Joined(1),
            Joined(2),
            Opened(BootOf(1), 7),
            Reported(3, 8),
            Joined(3),
            Joined(4),
            Joined(5),
        ]);
        state.Incidents.Values.Single().ClosedAt.ShouldBe(new LogIndex(3));
    }

    [Fact]
    public void Incident_OfABootThatRegisteredLater_HasThatBootAlsoOutOfASnapshot()
    {
        var state = Replayed([
            Joined(1),
            Opened(new BootIdentity(default, 2), 7),
            Joined(2),
            Reported(2, 8),
            Joined(3),
            Joined(4),
            Joined(5),
        ]);
        state.Incidents.Values.Single().Boot.ShouldBe(BootOf(2));
    }

    [Fact]
    public void Incident_OfABootKnownByItsBootCounterAlone_IsClosedWhereItWasAlsoOutOfASnapshot()
    {
        var state = Replayed([Joined(5), Opened(new BootIdentity(default, 3), 7), Joined(6), Joined(7), Joined(8)]);
        state.Incidents.Values.Single().ClosedAt.ShouldBe(new LogIndex(2));
    }

    [Fact]
    public void Incident_ThatAnOperatorClosed_IsOutlivedAlsoOutOfASnapshot()
    {
        var id = new IncidentId(new LogIndex(2));
        var state = Replayed([
            Joined(1),
            Opened(BootOf(1), 7),
            Next(new EntryPayload.Closed(id, CloseReason.Operator, "anna")),
            Next(new EntryPayload.Closed(id, CloseReason.HeardAgain, "")),
            Joined(2),
        ]);
        var incident = state.Incidents.Values.Single();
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
            Next(Change(1, new FormerNode(Victim, "n00"))),
            Next(Change(2, new FormerNode(Victim, "n00"))),
            Next(Change(3)),
        ];
        Replayed(entries).IsYetToReturn(Victim).ShouldBeTrue();
        if (returnsAs is { } bootCounter)
        {
            entries = [.. entries, Joined(bootCounter)];
        }

        entries = [.. entries, .. Enumerable.Range(4, 20).Select(version => Next(Change(version)))];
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
            Next(new EntryPayload.Joined(Witness, BootOf(9), new DiskId(2))),
            Next(Change(1, new FormerNode(Victim, "n00"), new FormerNode(Witness, "n01"))),
            Next(Change(2)),
            Joined(returnsAs),
            .. Enumerable.Range(3, 20).Select(version => Next(Change(version))),
        ];
        var state = Replayed(entries);
        state.IsYetToReturn(Victim).ShouldBeFalse();
        state.IsYetToReturn(Witness).ShouldBeTrue();
    }

    [Fact]
    public void Report_ThatIsInTheLogTwiceOrOfNoIncident_CountsOnceOrNotAtAll()
    {
        var state = Of([Joined(1), Opened(BootOf(1), 7), Reported(2, 8), Reported(2, 8), Reported(99, 9)]);
        state.Incidents.Values.Single().Reports.Count.ShouldBe(2);
    }

    // It is also among what operators did, and of that the newest are kept only.
    [Fact]
    public void WhatStillHolds_IsKept_HoweverMuchOperatorsHaveDoneSince()
    {
        var topology = Next(Change(1));
        var stop = Next(new EntryPayload.StopPlanned(Victim, BootOf(1), false, Anna));
        var mute = Next(new EntryPayload.Muted(Victim, [], long.MaxValue, false, Anna));
        var state = Replayed([topology, stop, mute, .. AuditEntries(AuditRecord.EntriesMax)]);
        state.NotificationRules.Mutes.ShouldContainKey(mute.Index);
        state.TopologyRecord.Newest.ShouldBe(topology);
        state.Group.IsStopping(Victim).ShouldBeTrue();
        state.Audit.Entries.ShouldNotContain(topology);
    }

    [Fact]
    public void Acts_AreKept_TheNewestTwoHundred_WithSixteenTopologiesAmongThem()
    {
        Of(AuditEntries(200)).Audit.Entries[0].Index.ShouldBe(new LogIndex(1));
        index = 0;
        Of(AuditEntries(201)).Audit.Entries[0].Index.ShouldBe(new LogIndex(2));
        index = 0;
        Entry[] topologies = [.. Enumerable.Range(1, 17).Select(version => Next(Change(version)))];
        Of(topologies[..16]).Audit.Entries.ShouldBe(topologies[..16]);
        Of(topologies).Audit.Entries.ShouldBe(topologies[1..]);
    }

    [Theory]
    [InlineData(2, 30, 2, 8)]
    [InlineData(30, 2, 10, 2)]
    [InlineData(30, 30, 10, 5)]
    [InlineData(3, 3, 3, 3)]
    public void Deaths_AreNotPushedOutByWhatWasOnlyNoted(int deaths, int faults, int deathsKept, int faultsKept)
    {
        List<Entry> entries = [];
        for (var bootCounter = 1; bootCounter <= deaths; bootCounter++)
        {
            entries.AddRange([Joined(bootCounter), Opened(BootOf(bootCounter), (ulong)bootCounter)]);
        }

        entries.Add(Joined(deaths + 1));
        entries.AddRange(Enumerable.Range(0, faults).Select(_ => Next(Fault())));

        var kept = Of([.. entries]).Retain(10).State.Incidents.Values.ToLookup(incident => incident.Kind);

        kept[EventKind.Panic].Count().ShouldBe(deathsKept);
        kept[EventKind.MemoryFault].Count().ShouldBe(faultsKept);
        kept[EventKind.Panic].Last().Boot.ShouldBe(BootOf(deaths), "the newest stay");

        static EntryPayload Fault() =>
            new EntryPayload.Opened(Victim, BootOf(1), 0, EventKind.MemoryFault, null, 0, null, []);
    }

    [Fact]
    public void Panics_OutlastRebootsAndOomKills()
    {
        List<Entry> entries = [Joined(1), Opened(BootOf(1), 1), Joined(2), Routine(EventKind.Silent, 2)];
        var dump = new Attachment(AttachmentTypes.Dump, AttachmentSources.Kdump, 0, "saved");
        entries.Add(Next(new EntryPayload.Attached(new IncidentId(entries[^1].Index), dump, default)));
        for (var bootCounter = 3; bootCounter < 40; bootCounter++)
        {
            entries.AddRange([
                Joined(bootCounter),
                Routine(EventKind.OutOfMemory, bootCounter),
                Routine(EventKind.KernelReboot, bootCounter),
            ]);
        }

        entries.Add(Joined(40));
        var kinds = Of([.. entries]).Retain(10).State.Incidents.Values.Select(incident => incident.Kind).ToList();

        kinds[..2].ShouldBe([EventKind.Panic, EventKind.Silent]);
        kinds.Count.ShouldBe(12);

        Entry Routine(EventKind kind, int bootCounter) =>
            Next(new EntryPayload.Opened(Victim, BootOf(bootCounter), 0, kind, null, 0, null, []));
    }

    private static EntryPayload.TopologyChanged Change(int version, params FormerNode[] former) =>
        new(version, [], "", [.. former], Anna);

    private Entry[] AuditEntries(int count) =>
        [.. Enumerable.Range(0, count).Select(_ => Next(new EntryPayload.HandoverAsked(null, Anna)))];

    private static BootIdentity BootOf(int bootCounter) => new(new BootId((UInt128)(uint)bootCounter), bootCounter);

    /// <summary>The book of what a snapshot keeps of these entries; it must be the book of all of them.</summary>
    private static ClusterState Replayed(Entry[] entries)
    {
        var whole = Of(entries);
        var (_, retained) = whole.Retain(100);
        var kept = Of([.. entries.Where(entry => retained.Contains(entry.Index) || IsOfAnIncident(entry))]);
        kept.Incidents.Values.ShouldBe(whole.Incidents.Values, new SameIncident());
        kept.NodeBoots.ShouldBe(whole.NodeBoots);
        return kept;
    }

    private static bool IsOfAnIncident(Entry entry) =>
        entry.Payload is EntryPayload.Opened or EntryPayload.Reported or EntryPayload.Closed;

    private static ClusterState Of(Entry[] entries) =>
        entries.Aggregate(ClusterState.Empty, (state, entry) => state.Apply(entry, Instant.Zero));

    private Entry Joined(int bootCounter) => Next(new EntryPayload.Joined(Victim, BootOf(bootCounter), new DiskId(1)));

    private Entry Opened(BootIdentity boot, ulong msgid) =>
        Next(new EntryPayload.Opened(Victim, boot, 0, EventKind.Panic, ReportOf(boot.Counter, msgid), 0, 1000, []));

    private Entry Reported(long incident, ulong msgid) =>
        Next(new EntryPayload.Reported(new IncidentId(new LogIndex(incident)), ReportOf(1, msgid), 0, 1000));

    private Entry Next(EntryPayload payload) => new(new LogIndex(++index), new Term(1), payload);

    private static EventReport ReportOf(int bootCounter, ulong msgid) =>
        new(
            ReportId.ForDevice(Witness, new BootId(99), EventKind.Panic, msgid, 5),
            null,
            null,
            Victim,
            default,
            bootCounter,
            Waiter.StockRemote,
            1000,
            null
        );

    private sealed class SameIncident : IEqualityComparer<Incident>
    {
        public bool Equals(Incident? x, Incident? y) => Shown(x) == Shown(y);

        public int GetHashCode(Incident one) => one.Id.GetHashCode();

        private static string Shown(Incident? one) =>
            $"{one?.Id} {one?.Boot} {one?.Closed} {one?.ClosedAt} {one?.IsOutlived} {string.Join(' ', one?.Reports.Select(report => report.Index) ?? [])}";
    }
}
