using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

public sealed class AttachmentTests
{
    private static readonly Attachment Dump = new("dump", "kdump", 1, "vmcore") { State = "incomplete" };

    private readonly MiniCluster cluster = new(5, options: new ProtocolOptions { LogEntriesMax = 16 });
    private ulong nonce;

    [Fact]
    public void Updates_ReplaceEachOther_AndASnapshotKeepsOnlyTheNewest()
    {
        Start();
        cluster.Stop(3, LinkLoss.Refused);
        Attach(new("stack-trace", "kdump", 1, "trace") { Cause = "oops" }).ShouldBe("");
        for (var size = 1; size <= 60; size++)
        {
            Attach(Dump with { Size = size }).ShouldBe("");
        }

        cluster.Start(3);
        cluster.Run(4);

        cluster
            .Of<Effect.Restored>(3)
            .Last()
            .Snapshot.Entries.Count(entry => entry.Payload is EntryPayload.Attached)
            .ShouldBe(2);
        foreach (var node in cluster.Running)
        {
            Panic(node)
                .Attachments.Select(one => (one.Attachment.Cause, one.Attachment.Size))
                .ShouldBe([("oops", 0), ("", 60)]);
        }
    }

    [Fact]
    public void ARequestBasedOnAnOlderVersion_IsRefused_SoOnlyOneClaimWins()
    {
        Start();
        Attach(Dump with { Claim = 1 }).ShouldBe("");

        Ask(new EntryPayload.Attached(Panic().Id, Dump with { Claim = 2 }, default))
            .ShouldBe(MasterReply.Outdated.Refusal);

        Panic().Attachments.Single().Attachment.Claim.ShouldBe(1ul);
    }

    [Fact]
    public void BeyondTheLimits_NewKeysAreRefused_ButUpdatesAreNot()
    {
        Start();
        Enumerable.Range(0, 13).Count(name => Attach(Dump with { Name = $"{name}" }).Length == 0).ShouldBe(12);
        Enumerable.Range(0, 21).Count(type => Attach(Dump with { Type = $"t{type}" }).Length == 0).ShouldBe(20);

        Attach(Dump with { Name = "0", Size = 7 }).ShouldBe("");
    }

    [Fact]
    public void TheDiagnosis_FollowsTheMostReliableEvidence_AlsoAfterTheIncidentHasClosed()
    {
        Start();
        Attach(new("watchdog", "qmp", 1, "") { Cause = "watchdog reset" });
        Attach(
            new("stack-trace", "conman", 1, "")
            {
                Cause = "lockup",
                Signature = "a",
                IsUnauthenticated = true,
            }
        );
        Attach(new("crash-kernel", "fence_kdump", 1, ""));
        Diagnosis.Of(Panic()).ShouldBe(new("lockup", "conman", true, "a", "", IsDumping: true));
        Attach(Dump with { State = "stalled" });
        Diagnosis.Of(Panic()).IsDumping.ShouldBeFalse();

        Ask(new EntryPayload.Closed(Panic().Id, CloseReason.Operator, "root"));
        Attach(new("stack-trace", "kdump", 1, "") { Cause = "oops", Signature = "b" });

        Diagnosis.Of(Panic()).ShouldBe(new("oops", "kdump", false, "b", "", IsDumping: false));
        MissingEvidence.Of(Panic()).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("sysrq triggered crash", "a")]
    [InlineData("oops", "b")]
    public void AHangThatOnlyTheConsoleShows_WinsOverTheSysRqCrashThatEndedIt(string inDump, string signature)
    {
        Start();
        Attach(new("stack-trace", "conman", 1, "") { Cause = $"lockup{Diagnosis.ForcedDump}", Signature = "a" });
        Attach(new("stack-trace", "kdump", 1, "") { Cause = inDump, Signature = "b" });
        Diagnosis.Of(Panic()).Signature.ShouldBe(signature);
    }

    [Theory]
    [InlineData("incomplete", "incomplete", false)]
    [InlineData("stalled", "incomplete", true)]
    [InlineData("complete", "stalled", false)]
    [InlineData("complete", "deleted", true)]
    public void ASecondCollector_AddsOnlyWhatIsNew(string current, string next, bool isNews) =>
        AttachmentRules
            .IsNews(Dump with { State = current }, Dump with { State = next, UnixMs = 2, Collector = new NodeId(1) })
            .ShouldBe(isNews);

    [Theory]
    [InlineData("incomplete", "incomplete", 11, true)]
    [InlineData("incomplete", "incomplete", 9, false)]
    [InlineData("incomplete", "", 9, true)]
    [InlineData("", "incomplete", 11, false)]
    public void OfTwoWitnessesLogs_TheMoreCompleteStays(string current, string next, int size, bool isNews)
    {
        var log = new Attachment("kernel-log", AttachmentSources.KernelModule, 1, "") { Size = 10 };

        AttachmentRules.IsNews(log with { State = current }, log with { State = next, Size = size }).ShouldBe(isNews);
    }

    [Fact]
    public void ABootsNewestDescription_SurvivesSnapshots_UntilNothingRefersToTheBoot()
    {
        Start();
        cluster.Stop(3, LinkLoss.Refused);
        var described = new EntryPayload.BootDescribed(new(4), Panic().Boot.Id, new("6.1", 0, "box", "1.2"), 5000);
        Ask(described with { Boot = new(7) }).ShouldBe("the boot is not registered");
        for (var taint = 0ul; taint <= 40; taint++)
        {
            Ask(described with { Details = described.Details with { Taint = taint } }).ShouldBe("");
        }

        cluster.Start(3);
        cluster.Run(4);

        cluster
            .Of<Effect.Restored>(3)
            .Last()
            .Snapshot.Entries.Count(entry => entry.Payload is EntryPayload.BootDescribed)
            .ShouldBe(1);
        var state = cluster.Status(3).State;
        state.Boots.Of(Panic(3))!.Details.TaintFlags.ShouldBe("RB");
        state = state with { NodeBoots = state.NodeBoots.Remove(new(4)) };
        state.Retain(10).State.Boots.Of(Panic()).ShouldNotBeNull();
        state.Without([Panic().Id]).Retain(10).State.Boots.Of(Panic()).ShouldBeNull();
    }

    [Fact]
    public void AProof_SurvivesSnapshots_AndALateRequestCannotReplaceIt()
    {
        Start();
        cluster.Stop(3, LinkLoss.Refused);
        var wrong = new AccessProof(AccessKind.Bmc, "BMC a:623", ProofState.Wrong, "");
        for (var count = 0; count <= 40; count++)
        {
            var replaces = Find(1)?.Index ?? default;
            Ask(new EntryPayload.AccessChecked(new(4), wrong with { Reason = $"{count}" }, replaces)).ShouldBe("");
        }

        Ask(new EntryPayload.AccessChecked(new(4), wrong with { State = ProofState.Verified }, default))
            .ShouldBe("a newer test has been recorded");
        cluster.Start(3);
        cluster.Run(4);

        cluster.Of<Effect.Restored>(3).ShouldNotBeEmpty();
        Find(3)!.Proof.ShouldBe(wrong with { Reason = "40" });

        ProofRecord? Find(int node) => cluster.Status(node).State.Proofs.Find(new(4), wrong.Kind, wrong.Target);
    }

    private Incident Panic(int node = 1) =>
        cluster.Status(node).State.Incidents.Values.Single(incident => incident.Victim == new NodeId(4));

    private string Attach(Attachment attachment) =>
        Ask(
            new EntryPayload.Attached(
                Panic().Id,
                attachment,
                AttachmentRules.Current(Panic(), attachment)?.Index ?? default
            )
        );

    private string Ask(EntryPayload request)
    {
        cluster.Give(1, new Input.Asked(++nonce, request));
        cluster.Run(0.3);
        return cluster.Of<Effect.Granted>(1).Single(granted => granted.Nonce == nonce).Refusal;
    }

    private void Start()
    {
        for (var node = 0; node < 5; node++)
        {
            cluster.Start(node);
        }

        cluster.Run(4);
        cluster.Give(0, new Input.Raised(cluster.Panic(4, 0), null));
        cluster.Run(1);
    }
}
