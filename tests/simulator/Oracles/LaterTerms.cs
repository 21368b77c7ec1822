using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S1 and S2: who reads of a later term in a master's word or in an answer is in that term when the step is over.</summary>
/// <remarks>Else a master goes on until it misses its majority, and a voter that is ahead of it is never followed again. Candidates alone may be
/// passed over.</remarks>
internal sealed class LaterTerms(RelayedCopies copies) : IOracle
{
    private readonly ProcessTable<Reader> readers = new(static started => new Reader
    {
        Term = started.State.HardState.Term,
    });

    public string Name => "S1";

    public IReadOnlyList<IRegister> Reads { get; } = [copies];

    public Topic Sees => Topic.NewsTaken | Topic.AppendTaken | Topic.ReplyTaken | Topic.Persist | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (readers.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                if (here.Read is { } read && TermOf(read).CompareTo(here.Term) > 0)
                {
                    return $"{took.Node} has read of term {TermOf(read)} ({read.GetType().Name}), and stays in term {here.Term}";
                }

                here.Read = copies.NewsIn(took);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.RoleChanged changed } }:
                here.Term = changed.Term;
                return null;
            case Sighting.Decided { Effect: Effect.Persist { Write.HardState: { } state } }:
                here.Term = state.Term;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.FrameDropped } }:
                here.Read = null;
                return null;
            default:
                return null;
        }
    }

    private static Term TermOf(Message message) =>
        message switch
        {
            Message.AppendEntries append => append.Term,
            Message.InstallSnapshot install => install.Term,
            Message.AppendEntriesReply reply => reply.Term,
            Message.RequestVoteReply reply => reply.Term,
            Message.PreVoteReply { Granted: false } reply => reply.Term,
            _ => default,
        };

    private sealed class Reader
    {
        public Term Term { get; set; }

        /// <summary>What it took last; null: no message, or one that was not let in.</summary>
        public Message? Read { get; set; }
    }
}
