namespace ClusterRas.Protocol;

/// <summary>Handlers that masters have started at this node, and what they answered: a master that has not heard it says its start again.</summary>
internal sealed class CallsHere
{
    /// <summary>Most that run at once, and most answers that are kept of those that have ended.</summary>
    private const int CallsMax = 1024;

    private readonly Dictionary<
        (IncidentId Incident, string Handler),
        (Term Term, Message.HandlerAnswer? Answer)
    > calls = [];
    private readonly Queue<Message.HandlerAnswer> ended = new();

    /// <returns>False: it was begun before, or a later master has begun it since; or too many run, and its master says it again.</returns>
    public bool Begin(HandlerCall call)
    {
        var name = (call.Incident, call.Handler);
        var isFree = calls.TryGetValue(name, out var known)
            ? call.Term.CompareTo(known.Term) > 0
            : calls.Values.Count(static one => one.Answer is null) < CallsMax;
        if (isFree)
        {
            calls[name] = (call.Term, null);
        }

        return isFree;
    }

    /// <summary>What a call was answered; null: nothing yet.</summary>
    public Message.HandlerAnswer? AnswerTo(HandlerCall call) =>
        calls.TryGetValue((call.Incident, call.Handler), out var known) && known.Term == call.Term
            ? known.Answer
            : null;

    /// <summary>It was begun and did not start: its master says it again, if it is wanted still.</summary>
    public void Forget(HandlerCall call)
    {
        var name = (call.Incident, call.Handler);
        if (calls.TryGetValue(name, out var known) && known.Term == call.Term)
        {
            calls.Remove(name);
        }
    }

    /// <summary>A handler has answered; the first answer to a call counts, and a later master's call is another.</summary>
    public void Note(Message.HandlerAnswer answer)
    {
        var name = (answer.Incident, answer.Result.Handler);
        if (!calls.TryGetValue(name, out var known) || known.Term != answer.Term || known.Answer is not null)
        {
            return;
        }

        calls[name] = (known.Term, answer);
        ended.Enqueue(answer);
        if (ended.Count > CallsMax)
        {
            // Whoever still runs is never forgotten: its master's next word would start it a second time.
            var oldest = ended.Dequeue();
            name = (oldest.Incident, oldest.Result.Handler);
            if (ReferenceEquals(calls.GetValueOrDefault(name).Answer, oldest))
            {
                calls.Remove(name);
            }
        }
    }
}
