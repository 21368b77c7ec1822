namespace ClusterRas.Protocol.Tests;

/// <summary>The master's decisions on notes, owners and known issues.</summary>
public sealed class TriageTests
{
    private const string Signature = "0123456789abcdef";

    // No incident has this id, as if it were only in the archive.
    private static readonly IncidentId Archived = new(new LogIndex(1));

    private readonly List<Entry> log = [];
    private ClusterState state = ClusterState.Empty;

    [Fact]
    public void TwoOperators_WhoTakeOneIncidentThroughDifferentServers_DoNotBothOwnIt()
    {
        var site = new AgentSite();
        var (seen, acts) = (site.Cluster.Status(site.Follower).CommitIndex, site.State.Audit.Entries.Count);
        Order.Annotate[] both = [New(NoteKind.Take, "ana") with { Id = 1 }, New(NoteKind.Take, "bob") with { Id = 2 }];

        Array.ForEach(both, order => site.Ask(new EntryPayload.OrderRequested(order, seen)).ShouldBe(""));

        var second = site.State.Orders.Find(2)!;
        second.Payload.ShouldBe(
            new EntryPayload.Ordered(both[1] with { Owner = "ana", NoteCount = 1 }, OrderRefusal.Taken)
        );
        site.State.Audit.Entries.Count.ShouldBe(acts + 1);
        second.Index.Value.ShouldBe(site.State.Orders.Find(1)!.Index.Value + 1, "an order is one entry");
    }

    [Fact]
    public void Owner_ChangesOnlyByItselfOrByForce_AndARepeatChangesNothing()
    {
        Decide(New(NoteKind.Untake, "ana")).ShouldBe("unchanged");
        Decide(New(NoteKind.Take, "ana")).ShouldBe("changed");
        Decide(New(NoteKind.Take, "ana")).ShouldBe("unchanged");
        Decide(New(NoteKind.Untake, "bob")).ShouldBe("Taken");
        Decide(New(NoteKind.Note, "bob")).ShouldBe("changed");
        Decide(New(NoteKind.Take, "bob") with { IsForced = true, Owner = "eve" })
            .ShouldBe("Taken", "ana came after eve");
        Decide(New(NoteKind.Take, "bob") with { IsForced = true, Owner = "ana" }).ShouldBe("changed");
        Decide(New(NoteKind.Untake, "bob")).ShouldBe("changed");
        state.Audit.Entries.Count.ShouldBe(4);
    }

    [Fact]
    public void AtTheLimitOfNotes_OnlyGivingUpIsAccepted()
    {
        var nearlyFull = New(NoteKind.Take, "ana") with { NoteCount = IncidentNote.CountMax - 1 };

        Decide(nearlyFull).ShouldBe("changed");
        Decide(nearlyFull with { Kind = NoteKind.Note }).ShouldBe("TooManyNotes");
        Decide(nearlyFull with { Kind = NoteKind.Untake }).ShouldBe("changed");
        Decide(nearlyFull).ShouldBe("TooManyNotes");
    }

    [Fact]
    public void Issue_NeedsANoteAtFirst_AndKeepsWhatARequestLeavesOut()
    {
        Mark(IssueChange.MarkKnown).ShouldBe("NoSuchIssue");
        Mark(IssueChange.MarkFixed, "OPS-1").ShouldBe("NoSuchIssue");
        Mark(IssueChange.MarkKnown, "OPS-1").ShouldBe("changed");
        state.KnownIssues.HasQuiet.ShouldBeFalse();
        Mark(IssueChange.MarkKnown, paging: IssuePaging.Muted).ShouldBe("changed");
        Mark(IssueChange.MarkKnown, "OPS-1").ShouldBe("unchanged");
        state.KnownIssues.HasQuiet.ShouldBeTrue();
        Mark(IssueChange.MarkFixed).ShouldBe("changed");

        state.KnownIssues.BySignature[Signature].Details.ShouldBe(new(Signature, "OPS-1", "", IssuePaging.Muted));
        state.KnownIssues.HasQuiet.ShouldBeFalse();
        Mark(IssueChange.MarkKnown).ShouldBe("changed", "it is reopened");
    }

    [Fact]
    public void Regression_StaysOne_WhenItsIssueIsFixedAgainEditedOrReopened()
    {
        state = state with { FeatureLevel = FeatureLevels.LastingRegressions };
        Mark(IssueChange.MarkKnown, "OPS-1");
        var known = Crash();
        Mark(IssueChange.MarkFixed);
        var regression = Crash();

        Mark(IssueChange.MarkFixed, "with the ticket").ShouldBe("changed");
        Issue().HasRegressed(regression).ShouldBeTrue();
        Mark(IssueChange.MarkKnown).ShouldBe("changed");
        var reopened = Crash();
        Mark(IssueChange.MarkKnown, "edited");
        Mark(IssueChange.MarkFixed);

        IncidentId[] crashes = [known, regression, reopened, Crash()];
        crashes.Select(Issue().IsRegression).ShouldBe([false, true, false, true]);
        Issue().HasRegressed(reopened).ShouldBeFalse("nothing has crashed since the second fix");
        ReplayableIncident.Replay([log[^2]]).KnownIssues.BySignature[Signature].ShouldBe(Issue());

        for (var round = 0; round < KnownIssue.TransitionsMax; round++)
        {
            Mark(IssueChange.MarkKnown);
            Mark(IssueChange.MarkFixed);
        }

        (Issue().IsFixed, Issue().Transitions.Count).ShouldBe((true, KnownIssue.TransitionsMax - 1));

        KnownIssue Issue() => state.KnownIssues.BySignature[Signature];

        IncidentId Crash()
        {
            log.Add(new(new(log.Count + 2), new(1), new EntryPayload.NoOp()));
            return new(log[^1].Index);
        }
    }

    [Fact]
    public void Issue_ThatHasChangedSinceTheCallerReadIt_IsNotOverwritten()
    {
        Mark(IssueChange.MarkKnown, "first", signature: $"{0:x16}");
        Mark(IssueChange.MarkKnown, "OPS-1", seen: KnownIssue.Absent).ShouldBe("changed");
        Mark(IssueChange.MarkKnown, "OPS-2", seen: KnownIssue.Absent).ShouldBe("Replaced");
        var index = state.KnownIssues.BySignature[Signature].Index;
        Mark(IssueChange.MarkFixed, seen: index).ShouldBe("changed");

        Mark(IssueChange.MarkKnown, "typo", seen: index).ShouldBe("Replaced");
        state.KnownIssues.BySignature[Signature].IsFixed.ShouldBeTrue();
        Mark(IssueChange.Forget).ShouldBe("changed");
        Mark(IssueChange.MarkKnown, "typo", seen: index).ShouldBe("Replaced");
    }

    [Theory]
    [InlineData("", "https://old.example")]
    [InlineData("https://new.example", "https://new.example")]
    [InlineData(IssueDetails.NoLink, "")]
    public void Link_IsKeptReplacedOrRemoved(string given, string expected)
    {
        var request = new IssueDetails(Signature, "", given, IssuePaging.None);

        request.Problem().ShouldBeNull();
        (request with { Link = "https://old.example" }).With(request).Link.ShouldBe(expected);
    }

    [Fact]
    public void AtTheLimitOfIssues_ANewOneIsRefused_AndASnapshotKeepsExactlyTheOthers()
    {
        Mark(IssueChange.MarkKnown, "gone");
        Mark(IssueChange.Forget).ShouldBe("changed");
        for (var number = 0; number < KnownIssues.CountMax; number++)
        {
            Mark(IssueChange.MarkKnown, "OPS", signature: $"{number:x16}").ShouldBe("changed");
        }

        Mark(IssueChange.MarkKnown, "OPS").ShouldBe("TooManyIssues");
        Mark(IssueChange.MarkFixed, signature: $"{0:x16}").ShouldBe("changed");
        Mark(IssueChange.Forget, signature: $"{KnownIssues.CountMax - 1:x16}").ShouldBe("changed");

        var (_, retained) = state.Retain(closedMax: 10);
        var replayed = ReplayableIncident.Replay(log.Where(entry => retained.Contains(entry.Index)));
        replayed.KnownIssues.BySignature.Count.ShouldBe(KnownIssues.CountMax - 1);
        replayed.KnownIssues.BySignature.Values.Except(state.KnownIssues.BySignature.Values).ShouldBeEmpty();
    }

    [Theory]
    [InlineData("https://bugs.example/OPS-1?a=b@c#d", true)]
    [InlineData("http://[::1]:8080", true)]
    [InlineData("javascript:alert(1)//https://x", false)]
    [InlineData("ftp://bugs.example", false)]
    [InlineData("bugs.example/1", false)]
    [InlineData("https://", false)]
    [InlineData("https:///path", false)]
    [InlineData("https://bugs.example@other.example", false)]
    [InlineData("https://bugs.example/a b", false)]
    [InlineData("https://bugs.example/\u202e", false)]
    public void Link_IsHttpOrHttps(string link, bool isAccepted) =>
        (new IssueDetails(Signature, "", link, IssuePaging.None).Problem() is null).ShouldBe(isAccepted);

    private static Order.Annotate New(NoteKind kind, string by) => new(kind, Archived, new(by, "", 1));

    private string Decide(Order.Annotate order) => Append(TriageRules.Decide(state, order, after: default));

    private string Mark(
        IssueChange change,
        string note = "",
        IssuePaging paging = default,
        string signature = Signature,
        LogIndex seen = default
    )
    {
        var details = new IssueDetails(signature, note, "", paging);
        return Append(TriageRules.Decide(state, new(change, details, new("ana", "", 1)) { Only = seen }));
    }

    private string Append(EntryPayload.Ordered decision)
    {
        log.Add(new(new(log.Count + 2), new(1), decision));
        state = state.Apply(log[^1], Instant.Zero);
        var outcome = decision.IsChange ? "changed" : "unchanged";
        return decision.Refusal == OrderRefusal.None ? outcome : $"{decision.Refusal}";
    }
}
