namespace ClusterRas.Protocol;

/// <summary>The handler calls that masters have started on this node, and their answers.</summary>
/// <remarks>
/// A master resends a start until it gets the answer. This table makes a repeat return the answer instead of running the handler twice
/// (H3).
/// </remarks>
internal sealed class CallsHere
{
    /// <summary>The limit on running calls, and also on the answers kept for finished ones (S12).</summary>
    private const int CallsMax = 1024;

    private readonly Dictionary<
        (IncidentId Incident, string Handler),
        (Term Term, Message.HandlerAnswer? Answer)
    > calls = [];
    private readonly Queue<Message.HandlerAnswer> ended = new();

    /// <returns>False if this master or a later one has already started the call, or if too many are running. The master will
    /// retry.</returns>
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

    /// <summary>The call's answer; null if there is none yet.</summary>
    public Message.HandlerAnswer? AnswerTo(HandlerCall call) =>
        calls.TryGetValue((call.Incident, call.Handler), out var known) && known.Term == call.Term
            ? known.Answer
            : null;

    /// <summary>Forgets a call that was accepted but did not start, so that the master's next resend can start it.</summary>
    public void Forget(HandlerCall call)
    {
        var name = (call.Incident, call.Handler);
        if (calls.TryGetValue(name, out var known) && known.Term == call.Term)
        {
            calls.Remove(name);
        }
    }

    /// <summary>Records the first answer to a call. It is ignored if a later master has started the handler again.</summary>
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
            // Evict only finished calls. If a running one were forgotten, the master's next resend would start it a second time.
            var oldest = ended.Dequeue();
            name = (oldest.Incident, oldest.Result.Handler);
            if (ReferenceEquals(calls.GetValueOrDefault(name).Answer, oldest))
            {
                calls.Remove(name);
            }
        }
    }
}
