using ClusterRas.Protocol;

namespace ClusterRas.Simulator;

/// <summary>What is seen over and over while nothing happens: nearly all sightings, and each kind of interest to few.</summary>
[Flags]
internal enum Routine
{
    /// <summary>Anything else; everybody looks at it.</summary>
    None = 0,

    /// <summary>A machine took a heartbeat or a bare acknowledgement.</summary>
    BeatTaken = 1,

    /// <summary>It asked for one to be sent, or for a hello.</summary>
    BeatDecided = 2,

    /// <summary>It was sent; or else a message of which nobody asks more than that it was decided.</summary>
    BeatSent = 4,

    /// <summary>A machine took a master's beat without entries, or an answer that accepts.</summary>
    AppendTaken = 8,

    /// <summary>It asked for one to be sent.</summary>
    AppendDecided = 16,

    /// <summary>It was sent.</summary>
    AppendSent = 32,

    /// <summary>A machine's own deadline.</summary>
    Woke = 64,

    /// <summary>It noted that an entry is committed, which was seen when it was.</summary>
    CommitNoted = 128,

    /// <summary>Whatever a machine takes.</summary>
    Taken = BeatTaken | AppendTaken | Woke,
}

/// <summary>Tells what is routine.</summary>
internal static class Routines
{
    public static Routine Of(Input input) =>
        input switch
        {
            Input.Arrived arrived => Of(arrived.Frame.Message, Routine.BeatTaken, Routine.AppendTaken),
            Input.Woke => Routine.Woke,
            _ => Routine.None,
        };

    public static Routine OfDecided(Effect effect) =>
        effect switch
        {
            Effect.Send { Frame.Message: Message.Hello } => Routine.BeatDecided,
            Effect.Send send => Of(send.Frame.Message, Routine.BeatDecided, Routine.AppendDecided),
            Effect.Note { Fact: Fact.EntryCommitted } => Routine.CommitNoted,
            _ => Routine.None,
        };

    public static Routine OfDone(Effect effect) =>
        effect is not Effect.Send { Frame.Message: var message } ? Routine.None
        : IsOverOnceDecided(message) ? Routine.BeatSent
        : Of(message, Routine.BeatSent, Routine.AppendSent);

    public static bool IsRoutine(Message message) => Of(message, Routine.BeatSent, Routine.AppendSent) != Routine.None;

    private static bool IsOverOnceDecided(Message message) =>
        message switch
        {
            Message.Relayed relayed => IsOverOnceDecided(relayed.Inner),
            Message.Hello or Message.Reporting or Message.Presence or Message.LifeProbe or Message.LifeReply => true,
            _ => false,
        };

    private static Routine Of(Message message, Routine ofBeat, Routine ofAppend) =>
        message switch
        {
            Message.Heartbeat or Message.LinkAck => ofBeat,
            Message.AppendEntries { Entries.Count: 0 } or Message.AppendEntriesReply { Accepted: true } => ofAppend,
            _ => Routine.None,
        };
}
