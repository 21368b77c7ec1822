using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Answers whether an incident proves its node dead. Any node forwards the question; the master collects every reachable
/// node's <see cref="LifeSigns"/>, confirms that it still leads, and applies <see cref="DeathRule"/>.</summary>
/// <remarks>Signs of life are also committed as attachments when nobody asks, so that they outlast the process that saw them.</remarks>
/// <param name="process">A number that no other process has, so that replies to an earlier one are ignored.</param>
internal sealed class DeathVerifier(
    NodeId self,
    ActiveTopology activeTopology,
    PeerView peers,
    IReplicatedLog log,
    StateVersions states,
    ILiveness liveness,
    EntryClock clock,
    StepContext step,
    ulong process
)
{
    private const int QuestionsMax = 64;
    private const int SweptPerObservation = 64;
    private const string Changing = "the master is changing";
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    private readonly LifeSignWatch watch = new(liveness, step);
    private readonly List<Question> questions = [];
    private ulong number = process;

    // Null: Publish has run since this server's last observation.
    private AgentObservation? unpublished;
    private int sweptUpTo;

    public void Note(Input input) => watch.Note(input);

    public void Note(Report report) => watch.Note(report);

    /// <summary>Takes this server's probes of the agents that have panicked.</summary>
    public void Note(AgentObservation seen)
    {
        unpublished = seen;
        var state = states.Committed;

        // Only a new answer to a probe, or the end of such answers, is a sign of life. Skipping the rest keeps a large outage cheap.
        var changed = watch
            .RefusingAgents.Where(node => seen.Find(node)?.State is not (AgentState.Refused or AgentState.Accepted))
            .ToList();
        foreach (var (node, found, _) in seen.Contacts.AsSpan())
        {
            if (found == AgentState.Accepted || (found == AgentState.Refused && !watch.KeepsRefusing(node)))
            {
                changed.Add(node);
            }
        }

        foreach (var node in changed)
        {
            if (state.Open.ContainsKey(node) && seen.Knows(state.NodeBoots.GetValueOrDefault(node)))
            {
                watch.Note(node, seen.Find(node)?.State);
            }
        }
    }

    /// <summary>Call this after entries or a snapshot have changed the committed state. It passes new boots of agents to the watch.</summary>
    public void NoteBoots(ClusterState before)
    {
        var state = states.Committed;
        if (ReferenceEquals(state.NodeBoots, before.NodeBoots))
        {
            return;
        }

        foreach (
            var agent in (state.NodesChangedSince(before) ?? state.NodeBoots.Keys).Where(static node => node.IsAgent)
        )
        {
            var known = before.NodeBoots.GetValueOrDefault(agent);
            if (state.NodeBoots.GetValueOrDefault(agent) is { } boots && boots.Current != known?.Current)
            {
                watch.NoteBoot(agent, known, boots);
            }
        }
    }

    public void OnAsked(Message.DeathQuery query, NodeId? leader)
    {
        if (leader == self)
        {
            OnQuery(self, query);
        }
        else if (leader is not { } other)
        {
            Answer(self, query, $"{activeTopology.Name(self)} has no contact with a master");
        }
        else
        {
            step.Send(other, query);
        }
    }

    public void OnMessage(NodeId from, Message message)
    {
        switch (message)
        {
            case Message.DeathQuery query:
                OnQuery(from, query);
                break;
            case Message.DeathReply reply:
                step.Emit(new Effect.Granted(reply.Nonce, reply.Objection));
                break;
            // Reply only if our log has the agent's current boot. Otherwise we would send signs of an earlier boot, which withdraw the
            // proof permanently, whereas a missing reply only delays it.
            case Message.SignsQuery query when query.JoinedAt.Value <= log.CommitIndex.Value:
                step.Send(from, new Message.SignsReply(query.Number, query.Incident, watch.Of(query.Node)));
                break;
            case Message.SignsReply reply:
                if (questions.Find(one => one.Number == reply.Number) is { } question)
                {
                    question.Signs[from] = new DatedSigns(reply.Signs, question.AskedAt, step.Now);
                }

                Record(reply.Incident, [Undated(reply.Signs)]);
                break;
            default:
                break;
        }
    }

    /// <summary>Called with each heartbeat. Gets the signs of life that this node has seen into the log, through the master.</summary>
    /// <remarks>It handles a limited number of agents each time, so that a step stays short in a large outage. That is safe, because the
    /// watch keeps each sign, and a question reads the watch directly.</remarks>
    public void Publish(NodeId? leader)
    {
        foreach (var peer in peers.Links.Peers)
        {
            Publish(peer, leader);
        }

        if (unpublished is not { } seen)
        {
            return;
        }

        unpublished = null;
        foreach (var agent in watch.TakeNews().Union(Sweep(seen)))
        {
            if (Publish(agent, leader))
            {
                watch.AddNews(agent);
            }
        }
    }

    /// <summary>After each input: answers the questions that can be decided.</summary>
    public void Review()
    {
        for (var at = questions.Count - 1; at >= 0; at--)
        {
            var question = questions[at];
            if (Decide(question) is { } objection)
            {
                questions.RemoveAt(at);
                Answer(question.Asker, question.Query, objection);
            }
        }
    }

    /// <returns>True: a sign of this node is not committed yet.</returns>
    private bool Publish(NodeId node, NodeId? leader)
    {
        var state = states.Committed;
        if (state.OpenFatal(node) is not { } incident || !DeathRule.HasSignedPanic(incident))
        {
            // A node can crash and reboot before its panic is committed here.
            return node.IsAgent && watch.Of(node).HasMovedOn;
        }

        if (DeathRule.LogObjection(state, incident.Id) is not null)
        {
            return false;
        }

        var signs = watch.Of(node);
        var isNew =
            DeathRule.Withdrawal(state.NodeBoots[node], [Undated(signs)]) is not null
            || (signs.AnswersForMs is not null && DeathRule.Mark(incident, DeathRule.Answered) is null);
        if (leader == self)
        {
            Record(incident.Id, [Undated(signs)]);
        }
        else if (leader is { } other && isNew)
        {
            // Number 0 marks a reply that the master did not ask for.
            step.Send(other, new Message.SignsReply(0, incident.Id, signs));
        }

        return isNew;
    }

    /// <summary>The next few of the agents that this server does not hear. They are checked without a new sign, because the log can
    /// change what is known: another node takes the address, or an unresponsive node turns out to have panicked.</summary>
    private IEnumerable<NodeId> Sweep(AgentObservation seen)
    {
        var from = sweptUpTo < seen.Contacts.Count ? sweptUpTo : 0;
        var count = Math.Min(SweptPerObservation, seen.Contacts.Count - from);
        sweptUpTo = count == SweptPerObservation ? from + count : 0;
        return Enumerable.Range(from, count).Select(at => seen.Contacts[at].Node);
    }

    private void OnQuery(NodeId asker, Message.DeathQuery query)
    {
        if ((questions.Count == QuestionsMax ? "the master has too many questions" : Objection(query)) is { } objection)
        {
            Answer(asker, query, objection);
            return;
        }

        var victim = states.Committed.Incidents[query.Incident].Victim;
        questions.Add(new Question(++number, asker, query, victim, log.Term, step.Now));
        var joinedAt = victim.IsAgent ? states.Committed.NodeBoots[victim].CurrentIndex : default;
        foreach (var peer in Observers(victim))
        {
            step.Send(peer, new Message.SignsQuery(number, query.Incident, victim) { JoinedAt = joinedAt });
        }
    }

    /// <summary>An uncommitted entry is enough to object, but a proof must rest on committed ones, so both states are checked.</summary>
    private string? Objection(Message.DeathQuery query)
    {
        if (!log.IsReady)
        {
            return Changing;
        }

        return DeathRule.LogObjection(states.Committed, query.Incident)
            ?? DeathRule.LogObjection(states.Appended, query.Incident)
            ?? (
                liveness.IsHeard(states.Committed.Incidents[query.Incident].Victim) ? "it still sends heartbeats" : null
            );
    }

    /// <returns>The objection; empty if the node is proven dead; null if the question cannot be decided yet.</returns>
    private string? Decide(Question question)
    {
        var (id, victim) = (question.Query.Incident, question.Victim);
        if ((log.Term != question.Term ? Changing : Objection(question.Query)) is { } objection)
        {
            return objection;
        }

        // Any running node may be the only one that saw a sign of life, so wait for all that anybody hears.
        var missing = Observers(victim)
            .Where(peer =>
                !question.Signs.ContainsKey(peer)
                && (peer == question.Asker || peers.IsHeard(peer) || peers.Links.IsHeardBySomebody(step.Now, peer))
            )
            .ToList();
        if (step.Now - question.AskedAt > AnswerWithin)
        {
            return missing is [var first, ..]
                ? $"{activeTopology.Name(first)} has not told the master what it has seen"
                : "the master cannot confirm its quorum";
        }

        // A deposed master could miss a newer boot, so a quorum must have confirmed our leadership since the question was asked.
        if (!log.HasLedAt(question.AskedAt) || missing.Count > 0)
        {
            return null;
        }

        DatedSigns[] all = [Undated(watch.Of(victim)), .. question.Signs.Values];
        var silence = liveness.Silence(victim);
        var maxAge = TimeSpan.FromMilliseconds(question.Query.MaxAgeMs);
        if (victim.IsAgent && maxAge > AgentTiming.ProvableFor)
        {
            maxAge = AgentTiming.ProvableFor;
        }

        return Record(id, all)
            ?? (silence == SilenceVerdict.Heard ? "the cluster has not declared it unresponsive" : null)
            ?? DeathRule.Doubt(
                states.Committed.Incidents[id],
                silence,
                Answers(victim, all) || DeathRule.Mark(states.Appended.Incidents[id], DeathRule.Answered) is not null,
                all,
                question.AskedAt - maxAge
            )
            ?? "";
    }

    /// <summary>As master, appends an attachment if the signs withdraw the proof or show that a kernel answers.</summary>
    /// <returns>Why the proof is withdrawn; null if these signs do not withdraw it.</returns>
    private string? Record(IncidentId id, DatedSigns[] all)
    {
        var state = states.Appended;
        if (!log.IsReady || DeathRule.LogObjection(state, id) is not null)
        {
            return null;
        }

        var incident = state.Incidents[id];
        var withdrawal = DeathRule.Contest(state, incident.Victim)
            ?? DeathRule.Withdrawal(state.NodeBoots[incident.Victim], all);
        if (withdrawal is not null)
        {
            Append(DeathRule.Withdrawn, withdrawal = $"the proof of death is withdrawn: {withdrawal}");
        }
        else if (DeathRule.Mark(incident, DeathRule.Answered) is null && Answers(incident.Victim, all))
        {
            Append(DeathRule.Answered, "a kernel answers at its address");
        }

        return withdrawal;

        // This bypasses the limit on attachments, which must not keep a withdrawal out. If the log refuses, the next heartbeat retries.
        void Append(string name, string summary) =>
            log.Propose(
                new EntryPayload.Attached(
                    id,
                    new Attachment(
                        AttachmentTypes.Fencing,
                        AttachmentSources.Master,
                        clock.UnixMs(step.Now) ?? 0,
                        summary
                    )
                    {
                        Name = name,
                        Collector = self,
                    },
                    default
                )
            );
    }

    // Nodes of older releases report refused connections only in their heartbeats, so the liveness verdict counts too.
    private bool Answers(NodeId victim, DatedSigns[] all) =>
        Array.Exists(all, static one => one.Signs.AnswersForMs is not null)
        || liveness.Silence(victim) == SilenceVerdict.AgentDown;

    private IEnumerable<NodeId> Observers(NodeId victim) =>
        peers.Links.Peers.Where(peer => peer != victim && activeTopology.Has(peer));

    /// <summary>For signs that are this node's own, or are only compared with each other.</summary>
    private DatedSigns Undated(LifeSigns signs) => new(signs, step.Now, step.Now);

    private void Answer(NodeId asker, Message.DeathQuery query, string objection)
    {
        if (asker == self)
        {
            step.Emit(new Effect.Granted(query.Nonce, objection));
        }
        else
        {
            step.Send(asker, new Message.DeathReply(query.Nonce, objection));
        }
    }

    /// <summary>A request for a proof, while the master waits for the signs of life from its peers.</summary>
    private sealed record Question(
        ulong Number,
        NodeId Asker,
        Message.DeathQuery Query,
        NodeId Victim,
        Term Term,
        Instant AskedAt
    )
    {
        public SortedList<NodeId, DatedSigns> Signs { get; } = [];
    }
}
