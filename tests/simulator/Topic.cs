using ClusterRas.Protocol;

namespace ClusterRas.Simulator;

/// <summary>What a sighting is about. A life has some 40,000 of them, and an oracle is shown only those that it asks for.</summary>
[Flags]
internal enum Topic
{
    /// <summary>Anything that is not named here: it is rare, and everybody is shown it.</summary>
    None = 0,

    /// <summary>Beside its own topic, every input has this one, unless its step and the node's step before are routine throughout. It is all that
    /// an oracle needs that judges a step when the next one begins.</summary>
    Step = 1 << 0,

    /// <summary>A machine took a heartbeat or a bare acknowledgement.</summary>
    BeatTaken = 1 << 1,

    /// <summary>It took a master's beat without entries.</summary>
    AppendTaken = 1 << 2,

    /// <summary>It took an answer that accepts a beat or entries.</summary>
    ReplyTaken = 1 << 3,

    HelloTaken = 1 << 4,

    /// <summary>It took any other frame, and each that a peer has passed on.</summary>
    FrameTaken = 1 << 5,

    /// <summary>Its own deadline.</summary>
    Woke = 1 << 6,

    /// <summary>It took anything else.</summary>
    InputTaken = 1 << 7,

    /// <summary>It asked for a frame to be sent; the five kinds are those that are taken.</summary>
    BeatDecided = 1 << 8,
    AppendDecided = 1 << 9,
    ReplyDecided = 1 << 10,
    HelloDecided = 1 << 11,
    FrameDecided = 1 << 12,

    /// <summary>It asked for a write.</summary>
    Persist = 1 << 13,

    /// <summary>It called entries committed, or restored a snapshot.</summary>
    Commit = 1 << 14,

    /// <summary>It noted that an entry is committed, which was seen when it was.</summary>
    CommitNoted = 1 << 15,

    /// <summary>It noted any other fact.</summary>
    Note = 1 << 16,

    /// <summary>It asked for any other effect.</summary>
    Act = 1 << 17,

    /// <summary>A heartbeat was sent, or a message of which nobody asks more than that it was decided.</summary>
    BeatSent = 1 << 18,
    AppendSent = 1 << 19,
    ReplySent = 1 << 20,
    FrameSent = 1 << 21,

    /// <summary>Any other effect was carried out.</summary>
    Done = 1 << 22,

    Stored = 1 << 23,
    Shown = 1 << 24,

    /// <summary>Whatever frame a machine takes.</summary>
    Arrived = BeatTaken | AppendTaken | ReplyTaken | HelloTaken | FrameTaken,

    /// <summary>Whatever a machine takes.</summary>
    Taken = Arrived | Woke | InputTaken,

    /// <summary>What it takes and is no routine.</summary>
    NewsTaken = HelloTaken | FrameTaken | InputTaken,

    /// <summary>Whatever frame it asks to be sent.</summary>
    Sent = BeatDecided | AppendDecided | ReplyDecided | HelloDecided | FrameDecided,

    /// <summary>Beats with entries and without, and whatever else is no routine.</summary>
    LeadSent = AppendSent | FrameSent,

    /// <summary>All that is no routine: a sixth of what is seen.</summary>
    News = NewsTaken | FrameDecided | Persist | Commit | Note | Act | FrameSent | Done | Stored | Shown,
}

/// <summary>Tells what a sighting is about.</summary>
internal static class Topics
{
    /// <summary>It is seen over and over while nothing happens.</summary>
    public static bool IsRoutine(this Topic topic) => topic != Topic.None && (topic & Topic.News) == 0;

    public static bool IsRoutine(Message message) =>
        Of(message) is Topic.BeatTaken or Topic.AppendTaken or Topic.ReplyTaken;

    public static Topic Of(Input input) =>
        input switch
        {
            Input.Arrived arrived => Of(arrived.Frame.Message),
            Input.Woke => Topic.Woke,
            _ => Topic.InputTaken,
        };

    public static Topic OfDecided(Effect effect) =>
        effect switch
        {
            Effect.Send send => Of(send.Frame.Message) switch
            {
                Topic.BeatTaken => Topic.BeatDecided,
                Topic.AppendTaken => Topic.AppendDecided,
                Topic.ReplyTaken => Topic.ReplyDecided,
                Topic.HelloTaken => Topic.HelloDecided,
                _ => Topic.FrameDecided,
            },
            Effect.Note note => note.Diagnostic is DiagnosticEvent.EntryCommitted ? Topic.CommitNoted : Topic.Note,
            Effect.Persist => Topic.Persist,
            Effect.Committed or Effect.Restored => Topic.Commit,
            _ => Topic.Act,
        };

    public static Topic OfDone(Effect effect) =>
        effect is not Effect.Send { Frame.Message: var message }
            ? Topic.Done
            : Of(message) switch
            {
                Topic.BeatTaken => Topic.BeatSent,
                Topic.AppendTaken => Topic.AppendSent,
                Topic.ReplyTaken => Topic.ReplySent,
                _ => IsOverOnceDecided(message) ? Topic.BeatSent : Topic.FrameSent,
            };

    private static bool IsOverOnceDecided(Message message) =>
        message switch
        {
            Message.Relayed relayed => IsOverOnceDecided(relayed.Inner),
            Message.Hello or Message.Reporting or Message.Presence or Message.LivenessProbe or Message.LivenessReply =>
                true,
            _ => false,
        };

    private static Topic Of(Message message) =>
        message switch
        {
            Message.Heartbeat or Message.LinkAck => Topic.BeatTaken,
            Message.AppendEntries { Entries.Count: 0 } => Topic.AppendTaken,
            Message.AppendEntriesReply { Accepted: true } => Topic.ReplyTaken,
            Message.Hello => Topic.HelloTaken,
            _ => Topic.FrameTaken,
        };
}
