using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Decides on the master which machines may join: applies <see cref="IdentityRules"/> to what all servers observe, and keeps
/// <see cref="RefusedJoins"/> current.</summary>
/// <remarks>Repeated attempts are noted only in memory, so a machine that stays refused costs one entry.</remarks>
internal sealed class AgentAdmission(
    StateVersions states,
    ActiveTopology activeTopology,
    IReplicatedLog log,
    ILiveness liveness,
    EntryClock clock,
    StepContext step
)
{
    // Refusals must leave room in the log for panics.
    private const int EntriesPerReview = 50;
    private const int UncommittedMax = 128;
    private const int CallersMax = 2 * Limits.AgentCountMax;

    /// <summary>How long an attempt to join is remembered. A refused agent retries within a minute, so this spans several retries.</summary>
    private static readonly TimeSpan AttemptLasts = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan SweepEvery = TimeSpan.FromSeconds(10);

    // When each recorded refusal was last repeated. Review ends the records that are missing here.
    private readonly Dictionary<(string Name, string Source), Instant> attempts = [];

    // By IP address: the name that last asked to join from there. See NoteCaller.
    private readonly Dictionary<string, (string Name, Instant At)> callers = [];

    // Since when this node has been master in this term.
    private (Term Term, Instant At) leading;
    private Instant sweepAt;

    // How many more entries may be appended before the next review.
    private int budget = EntriesPerReview;

    private bool HasRoom => budget > 0 && log.UncommittedCount < UncommittedMax;

    /// <summary>Why the master refuses a join; null: it does not.</summary>
    public MasterReply? Refusal(EntryPayload.AgentJoinRequested request)
    {
        if (AgentRules.Holds(states.Appended, request))
        {
            return null;
        }

        NoteCaller(request);
        var refusal = AgentRules.Refusal(states.Appended, activeTopology.Topology, request, PresenceOf);
        if (refusal is null)
        {
            return null;
        }

        if (ReferenceEquals(refusal, IdentityRules.Undecided))
        {
            return MasterReply.Undecided;
        }

        _ = Record(new(request, refusal, clock.UnixMs(step.Now) ?? 0));
        return refusal.Reason;
    }

    /// <summary>
    /// If an admitted machine was renamed, removes the node with its old name, which would otherwise be declared unresponsive.
    /// </summary>
    /// <returns>Why the join must wait; null: it need not.</returns>
    public MasterReply? RemoveFormerName(EntryPayload.AgentJoinRequested request)
    {
        if (RenameRules.FormerSelf(states.Appended, request) is not { } former)
        {
            return null;
        }

        var audit = new AuditDetails("rasd", $"renamed to {request.Name}", clock.UnixMs(step.Now) ?? 0);
        return log.Propose(new EntryPayload.AgentsRemoved([former.Node], audit))
            ? (MasterReply?)null
            : MasterReply.Outdated;
    }

    /// <summary>Records a join that a server has refused without asking the master.</summary>
    /// <returns>Why it is not recorded; empty if it is.</returns>
    public MasterReply OnRefused(EntryPayload.JoinRefused refused)
    {
        // A caller with a bad token has not proven its name, so its call does not count as a sign of who has the address.
        if (refused.Refusal.Cause != JoinRefusalCause.Token)
        {
            if (
                AgentRules.Holds(states.Appended, refused.Request)
                || states.Appended.RefusedJoins.IsApproved(refused.Request)
            )
            {
                return "the machine has been approved or has joined since";
            }

            NoteCaller(refused.Request);
        }

        return Record(refused with { IsOver = false });
    }

    /// <summary>What the servers know of the machine that last joined as this agent.</summary>
    public AgentPresence PresenceOf(NodeId node)
    {
        var state = states.Appended;
        if (state.NodeBoots.GetValueOrDefault(node) is not { } boots)
        {
            return AgentPresence.Gone;
        }

        // Liveness knows only committed boots. While a newer join is uncommitted, its answers are about the boot before.
        if (boots.Current != liveness.AnnouncedBoot(node))
        {
            return AgentPresence.Undecided;
        }

        if (liveness.IsHeard(node))
        {
            return AgentPresence.Heard;
        }

        return liveness.Silence(node) switch
        {
            // This verdict also means "too early to say". An agent that is really heard has returned above.
            SilenceVerdict.Heard => AgentPresence.Undecided,
            SilenceVerdict.AgentDown when state.OpenFatal(node) is null && !HasLostAddress(state.Agents.Active[node]) =>
                AgentPresence.Answers,
            _ => AgentPresence.Gone,
        };

        // If another machine has taken the address or called from it since the agent last ran, that machine is what answers there.
        bool HasLostAddress(AgentRecord agent)
        {
            var livedAt = liveness.LivedAt(node, boots.Current) ?? boots.JoinedAt;
            return agent.Addresses.Any(address =>
                !state.Agents.Has(node, address.Host)
                || (callers.TryGetValue(address.Host, out var last) && last.Name != agent.Name && last.At > livedAt)
            );
        }
    }

    /// <summary>Called on the master about once a second. Ends the records of refused machines that have stopped asking.</summary>
    public void Review()
    {
        var now = step.Now;
        budget = EntriesPerReview;
        leading = leading.Term == log.Term ? leading : (log.Term, now);
        if (now < sweepAt)
        {
            return;
        }

        sweepAt = now + SweepEvery;
        Prune(attempts, static at => at);
        Prune(callers, static caller => caller.At);
        // Attempts are kept only in memory, so a new master must listen for AttemptLasts before it concludes that they have stopped.
        foreach (var refused in now - leading.At > AttemptLasts ? states.Appended.RefusedJoins.All : [])
        {
            if (!attempts.ContainsKey(KeyOf(refused)) && !TryAppend(refused with { IsOver = true }))
            {
                // Continue at the next review, without waiting for SweepEvery.
                sweepAt = now;
                return;
            }
        }
    }

    private static (string, string) KeyOf(EntryPayload.JoinRefused refused) =>
        (refused.Request.Name, refused.Request.Source);

    /// <summary>
    /// Remembers which name last called from an address. That shows that the address's registered owner has left it, which lets two
    /// machines swap addresses.
    /// </summary>
    private void NoteCaller(EntryPayload.AgentJoinRequested request)
    {
        if (callers.Count < CallersMax || callers.ContainsKey(request.Source))
        {
            callers[request.Source] = (request.Name, step.Now);
        }
    }

    private MasterReply Record(EntryPayload.JoinRefused refused)
    {
        var all = states.Appended.RefusedJoins;
        var known = all.Find(refused.Request);
        var isFull =
            all.Count >= RefusedJoins.CountMax || all.Of(refused.Request.Name).Count() >= RefusedJoins.PerNameMax;
        if (known is null && isFull)
        {
            return "too many refused joins are recorded";
        }

        var isRecorded = all.Holds(refused) || TryAppend(refused with { SinceUnixMs = (known ?? refused).SinceUnixMs });
        if (isRecorded || known is not null)
        {
            attempts[KeyOf(refused)] = step.Now;
        }

        return isRecorded ? "" : MasterReply.Outdated;
    }

    private bool TryAppend(EntryPayload.JoinRefused entry)
    {
        if (!HasRoom)
        {
            return false;
        }

        budget--;
        return log.Propose(entry);
    }

    private void Prune<TKey, TValue>(Dictionary<TKey, TValue> table, Func<TValue, Instant> timeOf)
        where TKey : notnull
    {
        foreach (var (key, value) in table)
        {
            if (step.Now - timeOf(value) > AttemptLasts)
            {
                table.Remove(key);
            }
        }
    }
}
