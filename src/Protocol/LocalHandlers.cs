using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>The handlers that are connected to this node: announces them to the master, starts their calls and returns their answers.</summary>
/// <param name="nonce">The random number that identifies this rasd process.</param>
internal sealed class LocalHandlers(
    BackendContext context,
    ulong nonce,
    ILogReplica raft,
    MasterMachine master,
    PendingProposals proposals
)
{
    private readonly NodeIdentity identity = context.Identity;
    private readonly NodeId self = context.Self;
    private readonly DiskId disk = context.Disk;
    private readonly ProtocolOptions options = context.Options;
    private readonly StepContext step = context.Step;
    private readonly CallsHere calls = new();

    // The last term in which this node was master. Calls from before it are ignored: see IsOverruled.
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
            // The master would reject a frame with more names, and would then know none of our handlers.
            Names = new([.. names.Take(HandlerDeclaration.CountMax)]);
            step.Note(new DiagnosticEvent.HandlersUnannounced(Names.Count, names.Count - Names.Count));
        }

        SendPresence();
    }

    /// <summary>Announces our handlers on all rails. Call it before a report goes to the master. A master that knows of them calls them
    /// here and not on another node, and does not repeat a call that is already running here.</summary>
    public void Announce()
    {
        if (Names.Count > 0)
        {
            SendPresence(Spread.All);
        }
    }

    /// <summary>Tells the master our boot and the handlers that are connected here.</summary>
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

    /// <summary>Starts each call at most once, although rails and relays may deliver several copies. A call that was meant for an earlier
    /// process of this node is ignored.</summary>
    /// <remarks>It is safe to ignore a doubtful call, because a master that still waits for the answer repeats it.</remarks>
    /// <param name="doubt">How much longer the message may have been in transit than was measured.</param>
    /// <param name="isCatchingUp">This process is still reading what was queued during a pause, so the call's age is unknown.</param>
    public void OnStart(NodeId from, Message.HandlerStart start, TimeSpan doubt, bool isCatchingUp)
    {
        var call = start.Call;
        if (start.Process != nonce)
        {
            return;
        }

        if (calls.AnswerTo(call) is { } answer)
        {
            // Answer the sender, not the known master. If the leader's AppendEntries are delayed, we may know of no master at all.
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
                // The master has already timed the call out. A program would be started only to be killed at once.
                OnStartedTooLate(call);
            }
        }
    }

    /// <summary>Whether the call may have spent its whole deadline in transit.</summary>
    /// <remarks>Delay is measured against a link's fastest frame, which may itself have been slow. So the measurement can be short by
    /// <paramref name="doubt"/>, the link's shortest round trip. That is ignored on a link of normal speed.</remarks>
    private bool MayHaveExpired(HandlerCall call, TimeSpan doubt) =>
        doubt > options.LinkAckWithin && doubt > call.Deadline;

    /// <summary>Whether the call comes from a master that this node has replaced. A new master decides for itself which handlers still need
    /// to start (H3), and that decision holds after it steps down.</summary>
    private bool IsOverruled(HandlerCall call) =>
        raft.IsLeader ? call.Term != raft.Term : call.Term.CompareTo(lastLedTerm) < 0;

    /// <summary>Reports a timeout to the master without starting the handler.</summary>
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

    /// <summary>The I/O layer did not start the handler, because this process was paused after the decision.</summary>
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
