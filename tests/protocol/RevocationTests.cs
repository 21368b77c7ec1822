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
                .Decide(
                    request,
                    entry =>
                    {
                        appended.Add(entry);
                        return true;
                    }
                )
                .Refusal;
    }

    [Fact]
    public void Change_AdmittedByANodeThatMissedARevocation_IsRefused()
    {
        var cluster = new MiniCluster(3);
        cluster
            .RunUntil(() => cluster.Running.All(node => cluster.Status(node).Book.Lives.Count == 3), 20)
            .ShouldBeTrue();
        var (master, away) = (cluster.Master, (cluster.Master + 1) % 3);
        cluster.Stop(away);
        Ask(master, 1, Leaver).ShouldBe("");

        cluster.Start(away);
        var mute = new EntryPayload.Muted(null, [], 1_000, false, new("leaver", "", 1));
        Ask(away, 2, mute).ShouldContain("had not yet received the latest revocations");
        cluster.Status(master).Book.NoticeRules.Mutes.ShouldBeEmpty();

        var sysRq = new EntryPayload.Audited("sysrq", new(master), "c", mute.Warrant);
        cluster.Status(master).Book.Revocations.Outdates(sysRq, known: 0, IncidentBook.Empty).ShouldBeTrue();

        cluster.RunUntil(() => cluster.Machines[away].Revocations.Holds(Leaver)).ShouldBeTrue();
        Ask(away, 3, mute with { Warrant = new("anna", "", 2) }).ShouldBe("");

        string Ask(int node, ulong nonce, EntryPayload request)
        {
            cluster.Give(node, new Input.Asked(nonce, request));
            cluster.RunUntil(() => Answer() is not null).ShouldBeTrue();
            return Answer()!.Refusal;

            Effect.Granted? Answer() => cluster.Of<Effect.Granted>(node).FirstOrDefault(one => one.Nonce == nonce);
        }
    }

    [Fact]
    public void Snapshot_KeepsRevocations() =>
        IncidentBook
            .Empty.Apply(new Entry(new LogIndex(7), new Term(1), Leaver), default)
            .Retain(closedMax: 0)
            .Retained.ShouldBe([new LogIndex(7)]);
}
