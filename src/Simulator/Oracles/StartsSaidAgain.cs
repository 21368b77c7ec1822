using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>H1, on its way: a handler's start at another node is said again by its rhythm, and to the process that is there, until that one
/// answers or its time is over.</summary>
/// <remarks>Else one cut of all roads for a moment, or one upgrade, is a handler that was there all the time and is called late.</remarks>
internal sealed class StartsSaidAgain(ProtocolOptions options, OpenRoads roads, Hearing hearing) : IOracle
{
    // Timers may be late, and one that is due waits for the next input.
    private static readonly TimeSpan Blur = TimeSpan.FromMilliseconds(100);

    // A node says which handlers it has every two seconds.
    private static readonly TimeSpan PresenceFresh = TimeSpan.FromSeconds(3);

    private readonly ProcessTable<Master> masters = new(static started => new Master { RanFrom = started.At });

    public string Name => "H";

    public IReadOnlyList<IRegister> Reads { get; } = [roads, hearing];

    public Topic Sees =>
        Topic.NewsTaken
        | Topic.ReplyTaken
        | Topic.Woke
        | Topic.AppendDecided
        | Topic.FrameDecided
        | Topic.Commit
        | Topic.Note
        | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (masters.See(sighting) is not { } master)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took { Input: Input.Woke } took:
                return Late(took, master, chronicle);
            case Sighting.Took { Input: Input.Arrived arrived, IsVoid: false } took:
                master.Doubt.Hear(took, chronicle);
                Hear(arrived.HeardBy(sighting.Node), sighting.At, master);
                return null;
            case Sighting.Took { Input: Input.HandlerAnswered { Result.Outcome: HandlerOutcome.Done } done }:
                // It ran here for an earlier master, and what is done is done.
                master.Heard.Add((done.Incident, done.Result.Handler));
                master.Open.Remove((done.Incident, done.Result.Handler));
                return null;
            case Sighting.Decided { Effect: Effect.Send send }
                when send.SaidBy(sighting.Node) is (Message.AppendEntries beat, _):
                master.Doubt.Beats(beat);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.Paused paused } }
                when paused.For >= options.ElectionTimeoutMin:
                master.Doubt.StoodStill(sighting);
                return null;
            // Else it is one that nobody acknowledged, and takes another road: its master may have led anew since.
            case Sighting.Decided { Effect: Effect.Send send } decided
                when send.SaidBy(sighting.Node) is (Message.HandlerStart { Call: var call } start, var to)
                    && start.DecidedAt == decided.Now:
                // One that is meant for a process that has ended is none.
                if (
                    master.Leads
                    && !master.Heard.Contains((call.Incident, call.Handler))
                    && !(master.Present.TryGetValue(to, out var there) && there.Process != start.Process)
                )
                {
                    master.Open[(call.Incident, call.Handler)] = new(
                        to,
                        start.Process,
                        sighting.At,
                        sighting.At + call.Deadline
                    );
                }

                return null;
            case Sighting.Decided { Effect: Effect.Committed committed }:
                foreach (var entry in committed.Entries)
                {
                    if (
                        SilentBy(entry, chronicle) is { } silent
                        && master.Present.TryGetValue(silent, out var gone)
                        && !IsHeard(sighting.Node, silent)
                    )
                    {
                        // It has no handlers until it says so again: they are sought elsewhere.
                        master.Present[silent] = gone with
                        {
                            Handlers = [],
                        };
                    }
                }

                return null;
            case Sighting.Decided { Effect: Effect.StartHandler { Call: var here } }:
                master.Open.Remove((here.Incident, here.Handler));
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged changed } }:
                // What it has said as master may take another road yet when it is none.
                master.Leads = changed.Role == RaftRole.Leader;
                master.Open.Clear();
                master.Heard.Clear();
                return null;
            default:
                return null;
        }
    }

    private static NodeId? SilentBy(Entry entry, Chronicle chronicle) =>
        entry.Payload switch
        {
            EntryPayload.Opened { Kind: EventKind.Silent } opened => opened.Victim,
            EntryPayload.FellSilent fell => chronicle.Log.Find(fell.Incident)?.Opened.Victim,
            _ => null,
        };

    // Where the disks are slow, a silence is in the log when it is long over.
    private bool IsHeard(NodeId master, NodeId node) =>
        hearing.Of(master)?.HeardAgo(node) < options.SilentAfter - Hearing.Blur;

    private static void Hear((Message? Message, NodeId From) heard, TimeSpan at, Master master)
    {
        if (heard.Message is Message.Hello hello)
        {
            master.Greeted[heard.From] = hello.Nonce;
        }
        else if (heard.Message is Message.HandlerAnswer answer)
        {
            // A start that was lost may take another road yet.
            master.Heard.Add((answer.Incident, answer.Result.Handler));
            master.Open.Remove((answer.Incident, answer.Result.Handler));
        }
        else if (
            master.Leads
            && heard.Message is Message.Presence presence
            && !master.Replaced.Contains(presence.Process)
        )
        {
            if (master.Present.TryGetValue(heard.From, out var there) && there.Process != presence.Process)
            {
                // What it has said may come late, and counts no more.
                master.Replaced.Add(there.Process);
            }

            master.Present[heard.From] = (presence.Process, presence.Handlers, at);
        }
    }

    private string? Late(Sighting.Took took, Master master, Chronicle chronicle)
    {
        var ranOn = master.Wake is not { } wake || took.Now - wake < Hearing.StoodStill;
        master.Wake = took.NextWake;
        master.RanFrom = ranOn ? master.RanFrom : took.At;
        var wasInDoubt = master.Doubt.IsOpen;
        if (wasInDoubt)
        {
            master.Doubt.Count(took, chronicle);
        }

        if (master.Open.Count == 0)
        {
            return null;
        }

        foreach (var (start, (node, process, saidAt, due)) in master.Open.ToArray())
        {
            var isWaitedFor =
                took.At < due - Blur
                && chronicle.Log.Find(start.Incident) is { Closed: null, Opened: var opened }
                && !chronicle.Log.IsForgotten(start.Incident)
                && master.Present.TryGetValue(node, out var there)
                && took.At - there.At < PresenceFresh
                && there.Handlers.Contains(start.Handler)
                && (
                    there.Process == process
                    || (
                        // A new start, which is not made against a victim that is back.
                        opened.Handlers.Any(handler => handler.Name == start.Handler && handler.Idempotent)
                        && (chronicle.Running(opened.Victim)?.Life ?? opened.Life) == opened.Life
                    )
                );
            if (!isWaitedFor)
            {
                master.Open.Remove(start);
            }
            else if (took.At < master.RanFrom + options.SilentAfter)
            {
                // Whom it heard before, the victim in a later life among them, it has to hear again, or to miss.
                master.Open[start] = new(node, process, master.RanFrom + options.SilentAfter, due);
            }
            else if (
                master.Greeted.TryGetValue(node, out var greeted)
                && greeted != master.Present[node].Process
                && !master.Replaced.Contains(greeted)
            )
            {
                // Until it says more, a new process has no handlers.
                master.Open[start] = new(node, process, took.At, due);
            }
            else if (wasInDoubt || chronicle.Running(node) is null || !roads.HasRoad(took.Node, node, saidAt))
            {
                // The rhythm begins anew, as far as anybody can see. And who is gone misses nothing.
                master.Open[start] = new(node, process, took.At > saidAt ? took.At : saidAt, due);
            }
            else if (
                took.At - saidAt
                > options.ResendEvery
                    + Blur
                    // A new start; and a node that is about to die is asked only if nobody else has the handler by then.
                    + (master.Present[node].Process != process ? options.HandlerPresentWithin : TimeSpan.Zero)
            )
            {
                return $"{took.Node} has not asked {node} again for {start.Handler} of incident {start.Incident} since {saidAt.TotalSeconds} s";
            }
        }

        return null;
    }

    private readonly record struct Start(NodeId Node, ulong Process, TimeSpan SaidAt, TimeSpan Due);

    private sealed class Master
    {
        public bool Leads { get; set; }

        public Dictionary<(IncidentId Incident, string Handler), Start> Open { get; } = [];

        public HashSet<(IncidentId Incident, string Handler)> Heard { get; } = [];

        public Dictionary<NodeId, (ulong Process, EquatableArray<string> Handlers, TimeSpan At)> Present { get; } = [];

        public HashSet<ulong> Replaced { get; } = [];

        /// <summary>The process of a node that has said hello last.</summary>
        public Dictionary<NodeId, ulong> Greeted { get; } = [];

        public LeadInDoubt Doubt { get; } = new();

        public Instant? Wake { get; set; }

        /// <summary>It has not stood still since.</summary>
        public TimeSpan RanFrom { get; set; }
    }
}
