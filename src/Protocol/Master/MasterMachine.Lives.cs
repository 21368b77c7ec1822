using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Which nodes are there in which life: what a master registers.</summary>
internal sealed partial class MasterMachine
{
    private readonly Seen<Life> registered = new(1024);
    private readonly Dictionary<NodeId, (Life Life, Instant SaidAt)> presences = [];

    /// <summary>A node's life and the handlers connected there.</summary>
    /// <param name="saidAt">When it left the node, as far as this process can tell.</param>
    public void OnPresence(NodeId node, Message.Presence presence, Instant saidAt)
    {
        var lives = Appended.Lives.GetValueOrDefault(node);
        if (!raft.IsLeader || (lives is not null && IsOver(node, presence.Life, saidAt, lives)))
        {
            // Said before it died, and held on its way: a later life has registered meanwhile, and a boot does not come back.
            return;
        }

        presences[node] = (presence.Life, Instant.Max(saidAt, PresentAt(node, presence.Life) ?? saidAt));
        places.Note(node, presence.Process, presence.Handlers, outlet.Now - saidAt);
        // Who is in the map again joins anew, be it in the same life: that ends no claim, and the ledger's tables need not know it.
        var isBack = Appended.IsYetToReturn(node) && !Appended.Open.ContainsKey(node);
        if (lives?.Current != presence.Life || isBack)
        {
            Register(new EntryPayload.Joined(node, presence.Life, presence.Disk), saidAt);
        }

        desk.Wake(raft.Term);
    }

    /// <summary>A life that registers adopts what is open under its tag (F2). A new disk may have given the tag of one that died
    /// unregistered, and then its own death would be no news (ADR 64).</summary>
    private void Register(EntryPayload.Joined joined, Instant saidAt)
    {
        var hasNewDisk = Appended.Lives.TryGetValue(joined.Node, out var lives) && lives.Disk != joined.Disk;
        foreach (var id in Appended.Open.GetValueOrDefault(joined.Node) ?? [])
        {
            var claim = Appended.Incidents[id];
            if (!hasNewDisk || claim.IsDrill || !claim.Life.IsOnlyTagOf(joined.Life))
            {
                continue;
            }

            if (saidAt > claim.DeadBy)
            {
                raft.Propose(new EntryPayload.Closed(id, CloseReason.Rebooted, ""));
            }
            else if (MayBeOlder(claim))
            {
                // Soon it is known whether this life goes on. Who lives says it again with each heartbeat.
                return;
            }
        }

        raft.Propose(joined);
    }

    /// <summary>Another master's claim is dated by when it was read, and a word that was kept through a reboot by that boot.</summary>
    private bool MayBeOlder(Incident claim) =>
        claim.OpenedIn != raft.Term
        || claim.Reports.Exists(said => pool.GetValueOrDefault(said.Words.Id)?.Report.AgeIsAtLeast == true);

    /// <summary>When a node was last there in a life; null: never for this process.</summary>
    /// <remarks>A life may be registered by what peers pass on, before any link to it is up: words on the death before must not be taken for its own (F3).</remarks>
    private Instant? PresentAt(NodeId node, Life life)
    {
        var lived = liveness.LivedAt(node, life);
        return presences.TryGetValue(node, out var last) && last.Life == life && !(lived > last.SaidAt)
            ? last.SaidAt
            : lived;
    }

    // One that was too short to register is told by the time, or by its tag where the node itself has told a later one lately: with another disk it
    // may count anew. Who lives says it again. Within one boot time alone decides: a data folder that was moved away may come back, and its tag with it.
    private bool IsOver(NodeId node, Life life, Instant saidAt, NodeLives lives) =>
        lives.Current != life
        && (
            saidAt < lives.JoinedAt
            || (
                life.Boot != lives.Current.Boot
                && (
                    registered.Contains(life)
                    || life == lives.Previous
                    || (
                        liveness.ToldLife(node) is { } told
                        && life.IsBefore(told)
                        && !(saidAt - liveness.LivedAt(node, told) > options.SilentAfter)
                    )
                )
            )
        );

    /// <summary>A node has booted again, and dies before anybody has registered that: a word that names no life is on the one that it has told itself.
    /// So is one with the tag of that life: the log may know that tag of an earlier one, on another disk.</summary>
    private Report WithItsLife(Report report, IncidentBook book) =>
        !report.AgeIsAtLeast
        && Folding.Victim(report.Words, nodes) is { } victim
        && book.Lives.TryGetValue(victim, out var lives)
        && liveness.ToldLife(victim) is { } told
        && (
            !Folding.NamesLife(report.Words, lives)
            || (report.Words.VictimBoot == default && report.Words.Tag == told.Tag)
        )
        && told != lives.Current
        && !registered.Contains(told)
        && liveness.LivedAt(victim, told) is { } lived
        && !(lived > report.RaisedAt + Folding.Slack)
        // One that never registered may as well lie before the one that has, where this node had no link to that.
        && !(lived < lives.JoinedAt && told.IsBefore(lives.Current))
            ? report with
            {
                Words = report.Words with { VictimBoot = told.Boot, Tag = told.Tag },
            }
            : report;

    /// <summary>The victim of another master's claim is heard in a life that is yet to register, and whose tag lies before the claim's.</summary>
    /// <remarks>Tags may begin anew, and this process dates such a claim by when it read it. Soon it knows which came first:
    /// a later life is heard beyond <see cref="Folding.Slack" />, and an earlier one falls silent.</remarks>
    private bool MayBeFollowed(Incident incident) =>
        incident.IsOpen
        && incident.OpenedIn != raft.Term
        && liveness.ToldLife(incident.Victim) is { } told
        && !incident.Life.Means(told)
        && Book.Lives.GetValueOrDefault(incident.Victim) is var lives
        && told != lives?.Current
        && told != lives?.Previous
        && outlet.Now - liveness.LivedAt(incident.Victim, told) <= liveness.LongestSilence(incident.Victim);

    /// <summary>Committed entries, for the first time in this process.</summary>
    public void NoteLives(IEnumerable<Entry> committed)
    {
        foreach (var entry in committed)
        {
            if (entry.Payload is EntryPayload.Joined { Node.IsAgent: false } joined)
            {
                registered.IsNew(joined.Life);
            }
        }
    }
}
