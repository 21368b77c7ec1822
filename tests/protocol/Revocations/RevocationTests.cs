namespace ClusterRas.Protocol.Tests;

public class RevocationTests
{
    private static readonly EntryPayload.Revoked Leaver = new(["4a", "4b"]);

    [Fact]
    public void Revocation_IsAppendedOnce_AndWithinTheLimit()
    {
        var appended = new List<EntryPayload>();
        var full = new RevocationRecord(
            [.. Enumerable.Range(0, RevocationRecord.CountMax - 1).Select(n => $"1{n:x4}")],
            []
        );

        Decide(RevocationRecord.Empty, new(["4A"])).ShouldContain("malformed");
        Decide(full, Leaver).ShouldContain("at most 4096");
        Decide(RevocationRecord.Empty.Apply(new LogIndex(2), Leaver), Leaver).ShouldBe("");
        appended.ShouldBeEmpty();
        Decide(RevocationRecord.Empty, Leaver).ShouldBe("");
        appended.ShouldBe([Leaver]);

        string Decide(RevocationRecord record, EntryPayload.Revoked request) =>
            record
                .Decide(request, entry =>
                {
                    appended.Add(entry);
                    return true;
                })
                .Refusal;
    }

    [Fact]
    public void Change_AdmittedByANodeThatMissedARevocation_IsRefused()
    {
        var cluster = new MiniCluster(3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).State.NodeBoots.Count == 3), 20)
            .ShouldBeTrue();
        var (master, away) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.Stop(away);
        Ask(master, 1, Leaver).ShouldBe("");

        cluster.Start(away);
        var mute = new EntryPayload.Muted(null, [], 1_000, false, new("leaver", "", 1));
        Ask(away, 2, mute).ShouldContain("had not yet received the latest revocations");
        cluster.Status(master).State.NotificationRules.Mutes.ShouldBeEmpty();

        var sysRq = new EntryPayload.Audited("sysrq", new(master), "c", mute.Audit);
        cluster.Status(master).State.Revocations.Outdates(sysRq, known: 0, ClusterState.Empty).ShouldBeTrue();

        cluster.RunUntil(() => cluster.Machines[away].Revocations.Holds(Leaver)).ShouldBeTrue();
        Ask(away, 3, mute with { Audit = new("anna", "", 2) }).ShouldBe("");

        string Ask(int node, ulong nonce, EntryPayload request)
        {
            cluster.Give(node, new Input.Asked(nonce, request));
            cluster.RunUntil(() => Answer() is not null).ShouldBeTrue();
            return Answer()!.Refusal;

            Effect.Granted? Answer() => cluster.Of<Effect.Granted>(node).FirstOrDefault(one => one.Nonce == nonce);
        }
    }

    [Fact]
    public void Order_IsTheRevocationAndItsAuditEntry_AndOutlastsSnapshots()
    {
        var bySerial = new Order.Revoke(true, "4a", new("anna", "", 50)) { Id = 1 };
        var byName = new Order.Revoke(false, "Bob", new("anna", "", 60)) { Id = 2 };
        var log = Log(RevocationRecord.Empty.Decide(bySerial), RevocationRecord.Empty.Decide(byName));
        var state = Replay(log);

        state.Audit.Entries.ShouldBe(log);
        state.Revocations.TokenSerials.ShouldBe(["4a"]);
        state.Revocations.Serials.ShouldBeEmpty("an order revokes no certificate");
        (state.Revocations.Holders["bob"], state.Revocations.Generation).ShouldBe((60, 2));
        state.Revocations.Retained.ShouldBe(log.Select(entry => entry.Index));
        state.Revocations.Decide(bySerial).IsChange.ShouldBeFalse();
        state.Revocations.Decide(byName with { Audit = new("anna", "", 59) }).IsChange.ShouldBeFalse();
        state.Revocations.Decide(byName with { Audit = new("anna", "", 61) }).IsChange.ShouldBeTrue();

        var full = state.Revocations with
        {
            Serials = [.. Enumerable.Range(1, RevocationRecord.CountMax - 1).Select(n => $"1{n:x4}")],
        };
        full.Decide(bySerial with { Subject = "4b" }).Refusal.ShouldBe(OrderRefusal.TooManyRevocations);
    }

    [Fact]
    public void EndedSession_IsKeptUntilItsExpiry_AndASnapshotKeepsTheGeneration()
    {
        var log = Log(
            new EntryPayload.SessionEnded("a", "anna", UntilUnixMs: 100, AtUnixMs: 10) { Number = 1 },
            new EntryPayload.SessionEnded("b", "bob", UntilUnixMs: 300, AtUnixMs: 20) { Number = 2 },
            new EntryPayload.SessionEnded("c", "bob", UntilUnixMs: 400, AtUnixMs: 200) { Number = 3 }
        );
        var retained = Replay(log).Retain(closedMax: 0).Retained;
        var restored = Replay(log.Where(entry => retained.Contains(entry.Index))).Revocations;

        Replay(log.Take(2)).Revocations.Sessions.Contains("a").ShouldBeTrue();
        (restored.Sessions.Contains("a"), restored.Sessions.Contains("b"), restored.Generation).ShouldBe(
            (false, true, 3)
        );
    }

    [Fact]
    public void SignOuts_OfOneName_CannotUseUpTheSpaceOfOthers()
    {
        var sessions = EndedSessions.Empty;
        Enumerable
            .Range(0, EndedSessions.PerHolderMax)
            .Select(n => End($"{n:x}", "mallory", 10))
            .ShouldAllBe(refusal => refusal == "");

        End("aaa", "mallory", 10).ShouldContain("256 of one name");
        End("bbb", "anna", 10).ShouldBe("");
        sessions.Contains("0").ShouldBeTrue();
        End("aaa", "mallory", 101).ShouldBe("");

        string End(string id, string holder, long now) =>
            sessions.Decide(new(id, holder, now + 90, now), Append).Refusal;

        bool Append(EntryPayload entry)
        {
            sessions = sessions.Apply(new(sessions.Total + 1), (EntryPayload.SessionEnded)entry);
            return true;
        }
    }

    [Fact]
    public void Snapshot_KeepsRevocations() =>
        ClusterState
            .Empty.Apply(new Entry(new LogIndex(7), new Term(1), Leaver), default)
            .Retain(closedMax: 0)
            .Retained.ShouldBe([new LogIndex(7)]);

    private static List<Entry> Log(params EntryPayload[] payloads) =>
        [.. payloads.Select((payload, at) => new Entry(new LogIndex(at + 1), new Term(1), payload))];

    private static ClusterState Replay(IEnumerable<Entry> log) =>
        log.Aggregate(ClusterState.Empty, (state, entry) => state.Apply(entry, default));
}
