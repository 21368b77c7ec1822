using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6: a machine's death is news on the life that ends, and none on an earlier one, whose incident may long be answered.</summary>
internal sealed class TrueLives : IOracle
{
    // Clocks and roads, as the master reckons with them.
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(2);

    private readonly Dictionary<Life, TimeSpan> dying = [];
    private readonly HashSet<(LogIndex Index, Term Term)> appended = [];

    private readonly Dictionary<Life, TimeSpan> registered = [];

    // What a process has been told by those whom it has let in: the log need not know yet who has booted again.
    private readonly RoadTable<Life> said = new();
    private readonly ProcessTable<Heard> told = new(static _ => new Heard());

    public string Name => "S6";

    public Topic Sees => Topic.HelloTaken | Topic.Persist | Topic.Commit | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        var here = told.See(sighting);
        switch (sighting)
        {
            // Of a healthy node it is only said.
            case Sighting.Stopped { Why: "panic" } when chronicle.LastBoot(sighting.Node) is { } boot:
                dying.TryAdd(boot.Life, sighting.At);
                return null;
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Hello hello } arrived }:
                said[sighting.Node, arrived.Link] = hello.Life;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkUp up } }:
                here?.Ever.TryAdd(said[sighting.Node, up.Link], sighting.At);
                here?.Kept.TryAdd(said[sighting.Node, up.Link], sighting.At);
                return null;
            case Sighting.Decided { Effect: Effect.MapTaken taken } when here is not null:
                ForgetWhoIsLetGo(taken, here, chronicle);
                return null;
            case Sighting.Decided { Effect: Effect.Committed }:
                foreach (var entry in chronicle.Log.Fresh)
                {
                    if (entry.Payload is EntryPayload.Joined joined)
                    {
                        registered.TryAdd(joined.Life, sighting.At);
                    }
                }

                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }
                when here is not null && chronicle.IsMaster(sighting.Node):
                foreach (var entry in persist.Write.Append)
                {
                    var (words, incident) = entry.Payload switch
                    {
                        EntryPayload.Opened opened => (opened.Words, opened),
                        EntryPayload.Reported reported => (
                            reported.Words,
                            chronicle.Log.Find(reported.Incident)?.Opened
                        ),
                        _ => default,
                    };
                    if (
                        words is { Kind: EventKind.Panic }
                        && incident is not null
                        && appended.Add((entry.Index, entry.Term))
                        && LifeOf(words, incident.Victim, here, chronicle) is { } life
                        && IsEarlier(chronicle.TrueLifeOf(incident), life, chronicle.Boots(incident.Victim))
                    )
                    {
                        return $"{sighting.Node} puts {words.Id}, with which life {life} of {incident.Victim} ends, to its life {incident.Life}";
                    }
                }

                return null;
            default:
                return null;
        }
    }

    // Of who is out of the map and linked no more a process keeps nothing but what the log has (protocol.md 13).
    private static void ForgetWhoIsLetGo(Effect.MapTaken taken, Heard here, Chronicle chronicle)
    {
        foreach (var former in taken.Former.Where(former => !taken.Links.Any(link => link.Peer == former.Node)))
        {
            foreach (var boot in chronicle.Boots(former.Node))
            {
                here.Kept.Remove(boot.Life);
            }
        }
    }

    // Null: it did not end with that, or this process could not know of it. Of a word that its witness kept through a reboot nobody knows the age.
    private Life? LifeOf(Words words, NodeId victim, Heard here, Chronicle chronicle) =>
        chronicle.Words.TryGetValue(words.Id, out var word)
        && chronicle.Running(word.Node)?.Life.Boot == words.Id.Boot
        && chronicle.Boots(victim).LastOrDefault(boot => boot.At <= word.SaidAt)?.Life is { } life
        && dying.TryGetValue(life, out var since)
        && since <= word.SaidAt
        // What a life that nobody has registered has told is forgotten with the next one.
        && (
            IsKnown(registered, life, since)
            || (
                life == chronicle.LastBoot(victim)?.Life
                && IsKnown(chronicle.TagOf(word.Report.Words) == 0 ? here.Kept : here.Ever, life, since)
            )
        )
            ? life
            : null;

    private static bool IsKnown(Dictionary<Life, TimeSpan> lives, Life life, TimeSpan since) =>
        lives.TryGetValue(life, out var at) && at < since - Slack;

    private static bool IsEarlier(Life? filed, Life life, IEnumerable<Sighting.Booted> boots) =>
        boots.TakeWhile(boot => boot.Life != life).Any(boot => boot.Life == filed);

    /// <summary>Since when a process has known each life.</summary>
    private sealed class Heard
    {
        /// <summary>A tag tells its life also where the process has forgotten that.</summary>
        public Dictionary<Life, TimeSpan> Ever { get; } = [];

        /// <summary>Without the lives of those whom it has let go since.</summary>
        public Dictionary<Life, TimeSpan> Kept { get; } = [];
    }
}
