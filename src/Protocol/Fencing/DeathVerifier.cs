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
    private const string Changing = "the master is changing";
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(5);

    private readonly LifeSignWatch watch = new(liveness, step);
    private readonly List<Question> questions = [];

    // The watch keeps a sign until its turn, and a question does not wait for that.
    private readonly AgentTurns publishTurns = new();
    private ulong number = process;
    private bool hasNewObservation;

    private IEnumerable<NodeId> FailedAgents => states.Committed.Open.Keys.Where(static node => node.IsAgent);

    public void Note(Input input) => watch.Note(input);

    public void Note(Report report) => watch.Note(report);

    /// <summary>Takes this server's probes of the agents that have panicked.</summary>
    public void Note(AgentObservation seen)
    {
        hasNewObservation = true;
        var state = states.Committed;

        // Only an answer, or the end of one, is a sign. The many nodes that are simply down cost nothing.
        var answering = seen
            .Contacts.Where(static contact => contact.State is AgentState.Refused or AgentState.Accepted)
            .Select(static contact => contact.Node);
        foreach (var node in answering.Union(watch.RefusingAgents).ToList())
        {
            if (state.Open.ContainsKey(node) && seen.Knows(state.NodeBoots.GetValueOrDefault(node)))
            {
                watch.Note(node, seen.Find(node)?.State);
            }
        }
    }

    /// <summary>Entries or a snapshot have changed the committed book.</summary>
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
            // Signs of an agent's earlier boot would withdraw the proof for good. Without an answer it is only put off.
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

    /// <summary>With each heartbeat: brings this node's signs of life to the log.</summary>
    public void Publish(NodeId? leader)
    {
        var state = states.Committed;
        var agents = hasNewObservation ? publishTurns.Next(FailedAgents) : [];
        hasNewObservation = false;
        foreach (var node in peers.Links.Peers.Concat(agents))
        {
            if (
                state.OpenFatal(node) is not { } incident
                || !DeathRule.HasSignedPanic(incident)
                || DeathRule.LogObjection(state, incident.Id) is not null
            )
            {
                continue;
            }

            var signs = watch.Of(node);
            if (leader == self)
            {
                Record(incident.Id, [Undated(signs)]);
            }
            else if (
                leader is { } other
                && (
                    DeathRule.Withdrawal(state.NodeBoots[node], [Undated(signs)]) is not null
                    || (signs.AnswersForMs is not null && DeathRule.Mark(incident, DeathRule.Answered) is null)
                )
            )
            {
                step.Send(other, new Message.SignsReply(0, incident.Id, signs));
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

    /// <summary>A proof must be committed, but an objection need not be.</summary>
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

    /// <returns>Null: not yet. Empty: the node is proven dead.</returns>
    private string? Decide(Question question)
    {
        var (id, victim) = (question.Query.Incident, question.Victim);
        if ((log.Term != question.Term ? Changing : Objection(question.Query)) is { } objection)
        {
            return objection;
        }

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

        if (!log.HasLedAt(question.AskedAt) || missing.Count > 0)
        {
            return null;
        }

        DatedSigns[] all = [Undated(watch.Of(victim)), .. question.Signs.Values];
        var silence = liveness.Silence(victim);
        return Record(id, all)
            ?? (silence == SilenceVerdict.Heard ? "the cluster has not declared it unresponsive" : null)
            ?? DeathRule.Doubt(
                states.Committed.Incidents[id],
                silence,
                Answers(victim, all) || DeathRule.Mark(states.Appended.Incidents[id], DeathRule.Answered) is not null,
                all,
                question.AskedAt - TimeSpan.FromMilliseconds(question.Query.MaxAgeMs)
            )
            ?? "";
    }

    /// <summary>As master, appends what the signs show. Returns why they withdraw the proof.</summary>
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

        // Past the limit on attachments, which must not keep a withdrawal out. If the log refuses, the next heartbeat repeats it.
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

    // Nodes of older releases tell of refusals only in their heartbeats.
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
