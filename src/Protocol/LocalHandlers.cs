using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The handlers that are connected to this node: announces them to the master, starts their calls and returns their answers.</summary>
internal sealed class LocalHandlers(BackendContext context, ulong nonce, ILogReplica raft, MasterMachine master, PendingProposals proposals)
{
    private readonly NodeIdentity identity = context.Identity;
    private readonly NodeId self = context.Self;
    private readonly DiskId disk = context.Disk;
    private readonly ProtocolOptions options = context.Options;
    private readonly StepContext step = context.Step;
    private readonly CallsHere calls = new();
    private Term lastLedTerm;

    public EquatableArray<string> Names { get; private set; }

    public void OnMasterChanged()
    {
        if (raft.IsLeader)
        {
            lastLedTerm = raft.Term;
        }

        Announce();
    }

    public void OnPresent(EquatableArray<string> names)
    {
        Names = names;
        proposals.RetainDeclared(names);
        if (names.Count > HandlerDeclaration.CountMax)
        {
            // A frame with all of them is refused, and then the master knows of none.
            Names = new([.. names.Take(HandlerDeclaration.CountMax)]);
            step.Note(new DiagnosticEvent.HandlersUnannounced(Names.Count, names.Count - Names.Count));
        }

        SendPresence();
    }

    /// <summary>Before the master commits or is told a word: what is connected here has it asked nowhere else, nor again where it has been asked.</summary>
    public void Announce()
    {
        if (Names.Count > 0)
        {
            SendPresence(Spread.All);
        }
    }

    /// <summary>Tells the master our life and the handlers that are connected here.</summary>
    public void SendPresence(Spread spread = Spread.One)
    {
        var presence = new Message.Presence(identity.Boot, disk, nonce, Names);
        if (raft.IsLeader)
        {
            master.OnPresence(self, presence, step.Now);
        }
        else if (raft.Leader is { } leader)
        {
            step.Send(leader, presence, spread);
        }
    }

    /// <summary>One start per call, whatever rails and relays repeat, and none that was meant for an earlier process.</summary>
    /// <remarks>A master that waits for it says it again.</remarks>
    /// <param name="doubt">So much older it may be than it looks.</param>
    public void OnStart(NodeId from, Message.HandlerStart start, TimeSpan doubt, bool isCatchingUp)
    {
        var call = start.Call;
        if (start.Process != nonce)
        {
            return;
        }

        if (calls.AnswerTo(call) is { } answer)
        {
            // To whoever asks: where a master's beats come late, its voters know of none.
            step.Send(from, answer, Spread.All);
        }
        else if (!IsOverruled(call) && !isCatchingUp && !MayHaveExpired(call, doubt) && calls.Begin(call))
        {
            if (call.Deadline > TimeSpan.Zero)
            {
                step.Emit(new Effect.StartHandler(call, new Decision(call.Term, step.Now)));
            }
            else
            {
                // Its master has given it up by now: a program would be started only to be killed at its first step.
                OnStartedTooLate(call);
            }
        }
    }

    /// <summary>Nothing has come quickly by its road yet, and it may have been held for all of its time.</summary>
    private bool MayHaveExpired(HandlerCall call, TimeSpan doubt) =>
        doubt > options.LinkAckWithin && doubt > call.Deadline;

    /// <summary>Whoever leads judges by himself what is left to start, and what he has judged stands when he leads no more.</summary>
    private bool IsOverruled(HandlerCall call) =>
        raft.IsLeader ? call.Term != raft.Term : call.Term.CompareTo(lastLedTerm) < 0;

    /// <summary>Nothing was started, and its master, if it still is one, is told.</summary>
    private void OnStartedTooLate(HandlerCall call)
    {
        var result = new HandlerResult(call.Handler, HandlerOutcome.TimedOut, 0, "its start came too late");
        SendAnswer(new Message.HandlerAnswer(call.Incident, result) { Term = call.Term });
    }

    public void SendAnswer(Message.HandlerAnswer answer)
    {
        calls.Note(answer);
        if (raft.IsLeader)
        {
            master.OnHandlerAnswer(self, answer);
        }
        else if (raft.Leader is { } leader)
        {
            step.Send(leader, answer, Spread.All);
        }
    }

    /// <summary>The effect runner did not start the handler, because this process was paused after the decision.</summary>
    public void OnStartReturned(Effect.StartHandler start)
    {
        if (step.Now < start.Decision.At + start.Call.Deadline)
        {
            // There is time left. Forgetting the call lets the master's next repeat start it.
            calls.Forget(start.Call);
        }
        else
        {
            OnStartedTooLate(start.Call);
        }
    }
}
