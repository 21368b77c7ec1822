using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>G3 in a group of two: the master that was told of the other's death stays, though nobody answers it. Only it can take that seat away.</summary>
internal sealed class LastOfTwo : IOracle
{
    // As long as a word is held that nobody can commit, and more than it takes to miss an answer.
    private static readonly TimeSpan HeldFor = TimeSpan.FromSeconds(30);

    private readonly Dictionary<NodeId, Life> joined = [];
    private readonly Dictionary<NodeId, Life> booted = [];
    private readonly ProcessTable<Master> masters = new(static _ => new Master());

    public string Name => "G";

    public Topic Sees => Topic.Persist | Topic.Commit | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (sighting is Sighting.Booted boot)
        {
            booted[boot.Node] = boot.Life;
        }

        if (masters.See(sighting) is not { } master)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Committed }:
                foreach (var entry in chronicle.Log.Fresh)
                {
                    if (entry.Payload is EntryPayload.Joined now)
                    {
                        joined[now.Node] = now.Life;
                    }
                }

                return null;
            case Sighting.Decided { Effect: Effect.Persist persist }:
                master.Note(sighting.At, persist.Write.Append, chronicle);
                return null;
            case Sighting.Decided
            {
                Effect: Effect.Note { Fact: Fact.GroupChanging { Change.Cause: GroupCause.Undone } }
            }:
                master.UndoneAt = sighting.At;
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.RoleChanged role } }:
                var led = master.Leads;
                master.Leads = role.Role == RaftRole.Leader ? role.Term : null;
                master.Led = master.Leads ?? master.Led;

                // In the same term: nobody has followed it, it gives up by itself.
                return role.Role == RaftRole.Follower && led == role.Term ? GivenUp(sighting, master, chronicle) : null;
            default:
                return null;
        }
    }

    private string? GivenUp(Sighting sighting, Master master, Chronicle chronicle)
    {
        if (master.UndoneAt == sighting.At)
        {
            // The removal that would have left two could not be committed, and is taken back with this very step.
            return null;
        }

        var voters = chronicle.Groups.Of(sighting.Node);
        if (voters.Count != 2 || voters.All(voter => voter.Node != sighting.Node))
        {
            return null;
        }

        if (
            !chronicle.Log.HasTerm(master.Led)
            || chronicle.Groups.ViewOf(sighting.Node) is not [.., var (newest, _)]
            || chronicle.Log.Find(newest.Index) != newest
        )
        {
            // No change follows one that is not committed, nor a master's first entry that is not (G2), be it that only the dead one
            // could do that.
            return null;
        }

        var other = voters.Single(voter => voter.Node != sighting.Node).Node;
        return
            master.Told.TryGetValue(other, out var word)
            && sighting.At - word.At < HeldFor
            // Nobody has been told of the death of a node that is in no map.
            && !chronicle.Maps.IsOut(other)
            // A word without a tag about a life that has not registered is taken for one about the life before.
            && joined.GetValueOrDefault(other) == word.Life
            && booted.GetValueOrDefault(other) == word.Life
            && chronicle.Log.Find(word.Incident)?.Closed is null
            && !chronicle.Log.IsForgotten(word.Incident)
            // What it has appended once may be gone, or another master's since, be it that a snapshot hides that from its disk.
            && (chronicle.Log.Find(word.Entry.Index) ?? word.Entry) == word.Entry
            && chronicle.Disk(sighting.Node)?.Holds(word.Entry) == true
            && chronicle.Running(other) is null
            ? $"G3: {sighting.Node} leads no more, though it was told of the death of {other} and is the last of two"
            : null;
    }

    private sealed class Master
    {
        private readonly HashSet<IncidentId> closing = [];

        /// <summary>Null: it does not.</summary>
        public Term? Leads { get; set; }

        /// <summary>The last one that it led in.</summary>
        public Term Led { get; set; }

        /// <summary>Whose death it has appended itself, as master, or that it was let go to power off.</summary>
        public Dictionary<NodeId, (Life Life, IncidentId Incident, Entry Entry, TimeSpan At)> Told { get; } = [];

        public TimeSpan? UndoneAt { get; set; }

        public void Note(TimeSpan at, EquatableArray<Entry> appended, Chronicle chronicle)
        {
            foreach (var entry in appended)
            {
                if (entry.Payload is EntryPayload.Closed closed)
                {
                    // Also where the dead one alone could commit it: the word was taken back.
                    TakeBack(closed.Incident);
                }
                else if (
                    entry.Payload is EntryPayload.Opened { Words.IsDrill: false } opened
                    && opened.Kind is EventKind.Panic or EventKind.KernelReboot
                    && entry.Term == Leads
                )
                {
                    Told[opened.Victim] = (opened.Life, new IncidentId(entry.Index), entry, at);
                }
                else if (
                    entry.Payload is EntryPayload.Released taken
                    && EveryWordEnds.LetsGo(taken, chronicle)
                    && chronicle.Log.Find(taken.Incident)
                        is { IsDrill: false, Opened: { Kind: EventKind.PowerOff } request }
                    && entry.Term == Leads
                    && !closing.Contains(taken.Incident)
                )
                {
                    Told[request.Victim] = (request.Life, taken.Incident, entry, at);
                }
            }
        }

        private void TakeBack(IncidentId incident)
        {
            closing.Add(incident);
            foreach (var (victim, word) in Told)
            {
                if (word.Incident == incident)
                {
                    Told.Remove(victim);
                }
            }
        }
    }
}
