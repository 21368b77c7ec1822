using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Where a word belongs.</summary>
internal abstract record FoldDecision
{
    private FoldDecision() { }

    /// <summary>Nobody in the topology (F5).</summary>
    public sealed record UnknownVictim : FoldDecision;

    /// <summary>The book has this very word.</summary>
    public sealed record Known(Incident Incident) : FoldDecision;

    /// <summary>One more word on this claim, open or closed (F4).</summary>
    public sealed record Into(Incident Incident) : FoldDecision;

    /// <summary>A claim of its own.</summary>
    public sealed record New(NodeId Victim, Life Life, int Claim) : FoldDecision;
}

/// <summary>The folding rules F1 to F5 (protocol.md 2). Used by the master when it appends, and by nobody later.</summary>
internal static class Folding
{
    /// <summary>Clocks of kernels and the way to the master differ by this much at most.</summary>
    public static readonly TimeSpan Slack = TimeSpan.FromSeconds(2);

    /// <summary>A UVB sender with many dead peers resends this late (1.2 s for each of up to 32).</summary>
    private static readonly TimeSpan UvbSlack = TimeSpan.FromSeconds(40);

    /// <param name="book">Everything appended so far, committed or not.</param>
    /// <param name="livedAt">When a node was last heard of in a life; null: never by this process.</param>
    public static FoldDecision Decide(
        IncidentBook book,
        Report report,
        INodeDirectory nodes,
        ProtocolOptions options,
        Func<NodeId, Life, Instant?> livedAt
    )
    {
        var words = report.Words;
        if (book.FindByReport(words.Id) is { } known)
        {
            return new FoldDecision.Known(known);
        }

        if (Victim(words, nodes) is not { } victim)
        {
            return new FoldDecision.UnknownVictim();
        }

        if (EndedIn(book, victim, words) is { } full)
        {
            return new FoldDecision.Into(full);
        }

        var lives = book.Lives.GetValueOrDefault(victim);
        if (words.Tag != 0 && lives is not null && !NamesLife(words, lives))
        {
            // A tag of another disk cannot be told from the fraction of a timeout. But an old word that is only one more goes where its tag has a claim.
            var untagged = Decide(book, report with { Words = words with { Tag = 0 } }, nodes, options, livedAt);
            return
                untagged is FoldDecision.Into
                && report.AgeIsAtLeast
                && IsAboutLifeBefore(report, lives, livedAt(victim, lives.Current))
                && LastClaim(book, victim, new Life(default, words.Tag), IsUnrefuted) is { } old
                ? new FoldDecision.Into(old)
                : untagged;
        }

        if (!words.Kind.IsFatal())
        {
            // Local events are named by their own node: another id is another event. One that was kept through a reboot is the earlier boot's.
            var own =
                words.VictimBoot == default ? lives?.Current ?? default : LifeOf(book, report, victim, lives, livedAt);
            return new FoldDecision.New(victim, own, 0);
        }

        var life = LifeOf(book, report, victim, lives, livedAt);
        var lived = livedAt(victim, life);
        // Drills are counted too: a claim is known by its life and its number.
        var number = LastClaim(book, victim, life, static _ => true)?.Claim + 1 ?? 0;
        var isToCome = IsYetToRegister(life, lives, report, victim, livedAt);
        var claim = LastClaim(book, victim, life, IsOfIt);

        // A drill has one witness, and is there to run the handlers.
        if (claim is null || words.IsDrill)
        {
            return new FoldDecision.New(victim, life, number);
        }

        // A claim that the life has survived takes what is said of that danger, and no fresh death.
        var isFresh = life == lives?.Current && !HasLivedSince(report, lived);
        if (!(isFresh && IsSurvived(claim, lived)) && BelongsTo(claim, report, options, lived))
        {
            return new FoldDecision.Into(claim);
        }

        // An earlier one may stand yet, as a reboot's does for longer than a panic's (S6).
        var earlier = IsArmed(words)
            ? LastClaim(book, victim, life, known => IsOfIt(known) && !IsSurvived(known, lived))
            : null;
        return earlier is not null ? new FoldDecision.Into(earlier) : new FoldDecision.New(victim, life, number);

        bool IsUnrefuted(Incident known) => IsAlike(known, words) && !IsSurvived(known, livedAt(victim, known.Life));

        // Another disk may have given its tag before: what was over when the present life registered is not of a later one.
        bool IsOfIt(Incident known) =>
            IsAlike(known, words)
            && !(isToCome && known.ClosedAt?.Value <= lives?.CurrentIndex.Value)
            && !IsOfANamesake(known, life, report, lives, livedAt);
    }

    /// <summary>The node that the words are about; null: not in this topology.</summary>
    public static NodeId? Victim(Words words, INodeDirectory nodes)
    {
        if (words.VictimNode is { } node)
        {
            return nodes.FindNode(node)?.Id;
        }

        if (words.VictimEid is { } eid && nodes.FindDie(eid) is { } die)
        {
            return die.Node.Id;
        }

        return words.VictimCna is { } cna ? nodes.FindNode(cna)?.Id : null;
    }

    /// <summary>The words say by boot id or tag which life of their victim they are about.</summary>
    /// <remarks>Where somebody else has armed its kernel, the fraction of a second in that timeout stands where the tag does.</remarks>
    public static bool NamesLife(Words words, NodeLives lives) =>
        words.VictimBoot != default
        || (words.Tag != 0 && (lives.Current.IsNear(words.Tag) || lives.Previous?.IsNear(words.Tag) == true));

    /// <summary>Whether a word that names no life was said before the present one was registered (F3).</summary>
    /// <param name="livedAt">When the node was last heard of in its present life.</param>
    /// <remarks>A process that has just started, or was cut off, sees registered only now who was long before. A word of
    /// that time is about the life before only where the node has lived on since, or a fresh death would pass for an old one.</remarks>
    public static bool IsAboutLifeBefore(Report report, NodeLives lives, Instant? livedAt) =>
        (report.AgeIsAtLeast || report.RaisedAt < lives.JoinedAt) && HasLivedSince(report, livedAt);

    // A full incident does not store the word, but how it ended. Its witness may have booted since, and know its age no more.
    private static Incident? EndedIn(IncidentBook book, NodeId victim, Words words) =>
        words.Kind.IsFatal()
            ? book.OutagesOf(victim)
                .FirstOrDefault(known => known.IsFull && known.Releases.Exists(ended => ended.Report == words.Id))
            : null;

    // Who says of itself that it reboots lives on for a moment.
    private static bool HasLivedSince(Report report, Instant? livedAt) => livedAt > report.RaisedAt + Slack;

    private static Life LifeOf(
        IncidentBook book,
        Report report,
        NodeId victim,
        NodeLives? lives,
        Func<NodeId, Life, Instant?> livedAt
    )
    {
        var words = report.Words;
        if (lives is null)
        {
            return new Life(words.VictimBoot, words.Tag);
        }

        // F1: the boot id or the tag of a life that we know.
        if (words.VictimBoot != default)
        {
            if (words.VictimBoot == lives.Current.Boot)
            {
                return lives.Current;
            }

            if (lives.Previous is { } before && words.VictimBoot == before.Boot)
            {
                return before;
            }

            return new Life(words.VictimBoot, words.Tag);
        }

        if (words.Tag != 0)
        {
            if (words.Tag == lives.Current.Tag)
            {
                // Two disks in a row may have given it, and then time tells.
                return
                    lives.Previous is { } alike
                    && alike.Tag == words.Tag
                    && IsAboutLifeBefore(report, lives, livedAt(victim, lives.Current))
                    ? alike
                    : lives.Current;
            }

            // F2 for any other tag: a life that has not registered yet.
            return lives.Previous is { } before && words.Tag == before.Tag ? before : new Life(default, words.Tag);
        }

        // F3: no tag; older than the present life's registration means the life before. Before the first there was one that the log does not know.
        var previous = lives.Previous ?? default;
        var lived = livedAt(victim, lives.Current);
        var isOlder = IsAboutLifeBefore(report, lives, lived);
        if (report.AgeIsAtLeast && report.RaisedAt >= lives.JoinedAt)
        {
            // It may be about either life: it goes where a claim stands already. One that was survived takes no death.
            isOlder &=
                LastClaim(book, victim, lives.Current, known => IsAlike(known, words) && !IsSurvived(known, lived))
                    is null;
        }

        return isOlder ? previous : lives.Current;
    }

    // A drill is known to be false: a death in earnest that was put to it would be told to nobody.
    private static bool IsAlike(Incident known, Words words) => known.IsDrill == words.IsDrill;

    // Its tag follows the present one, and the word is not known to be old.
    private static bool IsYetToRegister(
        Life life,
        NodeLives? lives,
        Report report,
        NodeId victim,
        Func<NodeId, Life, Instant?> livedAt
    ) =>
        life.Boot == default
        && lives is not null
        && lives.Current.IsBefore(life)
        && !report.AgeIsAtLeast
        && !HasLivedSince(report, livedAt(victim, lives.Current));

    // A life that registers adopts what is open under its tag. What was over under that tag is of another disk's life, and takes only words
    // that are old, or of unknown age.
    private static bool IsOfANamesake(
        Incident claim,
        Life life,
        Report report,
        NodeLives? lives,
        Func<NodeId, Life, Instant?> livedAt
    )
    {
        if (claim.Life.Boot != default || claim.Closed != CloseReason.Rebooted || report.AgeIsAtLeast || lives is null)
        {
            return false;
        }

        var lived = livedAt(claim.Victim, life);
        return life == lives.Current || life == lives.Previous
            ? !IsAboutLifeBefore(report, lives, lived)
            : IsHeardLater(life, lives, lived)
                && claim.ClosedAt?.Value <= lives.CurrentIndex.Value
                && !HasLivedSince(report, livedAt(claim.Victim, lives.Current));
    }

    // By time, or by its tag: a process that has just started sees the present life registered only now.
    private static bool IsHeardLater(Life life, NodeLives lives, Instant? livedAt) =>
        livedAt is { } at && (at > lives.JoinedAt || lives.Current.IsBefore(life));

    private static Incident? LastClaim(IncidentBook book, NodeId victim, Life life, Func<Incident, bool> which)
    {
        Incident? last = null;
        foreach (var incident in book.OutagesOf(victim))
        {
            if (incident.Kind.IsFatal() && SameLife(incident.Life, life) && which(incident))
            {
                last = incident;
            }
        }

        return last;
    }

    private static bool SameLife(Life left, Life right) =>
        left.Boot == default || right.Boot == default ? left.Tag == right.Tag : left == right;

    /// <summary>The life that a claim is about went on after it.</summary>
    /// <remarks>An operator may close what is true and what is not: which of them it was, the node tells by living on.</remarks>
    public static bool IsSurvived(Incident claim, Instant? livedAt) =>
        claim.Closed is CloseReason.Cancelled or CloseReason.Contradicted or CloseReason.HeardAgain
        || claim.IsOutlived
        || livedAt > claim.DismissedAt + Slack;

    /// <summary>The words say which life they are about.</summary>
    private static bool IsArmed(Words words) => words.Tag != 0 || words.VictimBoot != default;

    private static bool BelongsTo(Incident claim, Report report, ProtocolOptions options, Instant? livedAt)
    {
        if (
            !IsSurvived(claim, livedAt)
            && (
                IsArmed(report.Words)
                || report.AgeIsAtLeast
                || claim.Closed == CloseReason.Rebooted
                || claim.Reports.Count == 0
            )
        )
        {
            // An armed life ends once: whatever is said of it belongs to its one claim (S6). A life that is over takes
            // later words as evidence (F4). And what was declared silent becomes one with the words that say why.
            // Of a word that its witness kept through a reboot of its own nobody knows the age, only a least one.
            return true;
        }

        if (claim.Reports.Count == 0)
        {
            // A silence that was refuted: nobody had said anything that could be said again, so these words are news.
            return false;
        }

        // The claim's own window says how long its victim may repeat itself, not the newcomer's. It begins with the first word: a machine that
        // hangs may have been silent for minutes before its watchdog has it panic.
        var claimed = claim.Reports.Count > 0 ? claim.Reports[0].Words.WindowMs : null;
        var window = claimed is { } ms ? TimeSpan.FromMilliseconds(ms) : options.WindowDefault;
        var until = (claim.ToldAt ?? claim.ClaimedAt) + window + Slack;
        if (options.UvbEnabled)
        {
            until += UvbSlack;
        }

        return report.RaisedAt - report.Doubt <= until;
    }
}
