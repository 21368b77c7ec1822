using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2: beside a connection that has become suspect a second one is dialled at once, if none was within the last second, and again as long as it
/// stays so.</summary>
/// <remarks>A connection that is open at one end alone never carries anything again, and its own end learns that after a quarter of an hour.</remarks>
internal sealed class SuspectsDialled(ProtocolOptions options) : IOracle
{
    private static readonly TimeSpan AtMostEach = TimeSpan.FromSeconds(1);

    // What a beat asks is missed after a second at the latest, and only then is it looked whether to dial.
    private readonly TimeSpan again = AtMostEach + (options.HeartbeatEvery * 2) + TimeSpan.FromSeconds(1.5);

    private readonly ProcessTable<Suspects> suspects = new(static _ => new Suspects());

    public string Name => "L2";

    public Topic Sees => Topic.Taken | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (suspects.See(sighting) is not { } here)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkSuspect suspect } } decided:
                here.Since[suspect.Link] = decided.Now;
                if (decided.Now - here.Dialled.GetValueOrDefault(suspect.Link) >= AtMostEach)
                {
                    here.Owed.Add(suspect.Link);
                }

                return null;
            case Sighting.Decided { Effect: Effect.Relink relink } decided:
                if (
                    here.Dialled.TryGetValue(relink.Link, out var last)
                    && last > here.MapTakenAt
                    && decided.Now - last < AtMostEach
                )
                {
                    return $"{decided.Node} dials {relink.Link} twice within a second";
                }

                here.Dialled[relink.Link] = decided.Now;
                here.Owed.Remove(relink.Link);
                if (here.Since.ContainsKey(relink.Link))
                {
                    here.Since[relink.Link] = decided.Now;
                }

                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkSound sound } }:
                here.Since.Remove(sound.Link);
                return null;
            case Sighting.Decided { Effect: Effect.CloseLink close }:
                here.Since.Remove(close.Link);
                return null;
            case Sighting.Decided { Effect: Effect.MapTaken taken } decided:
                here.MapTakenAt = decided.Now;
                here.Keep(taken.Links);
                return null;
            case Sighting.Took took:
                return Took(took, here);
            default:
                return null;
        }
    }

    private string? Took(Sighting.Took took, Suspects here)
    {
        if (here.Owed.Count > 0)
        {
            // The step in which it was to be dialled is over.
            return $"{took.Node} suspects {here.Owed.Min()}, and does not dial it anew";
        }

        if (here.Since.Count == 0)
        {
            here.Wake = took.NextWake;
            return null;
        }

        if (took.Now - here.Wake > Hearing.StoodStill)
        {
            here.BeginAnew(took.Now);
        }

        here.Wake = took.NextWake;
        switch (took.Input)
        {
            case Input.LinkClosed closed:
                here.Since.Remove(closed.Link);
                return null;
            case Input.Arrived { Frame.Message: Message.Hello } arrived:
                // Another process of the peer may have to be let in anew.
                here.Since.Remove(arrived.Link);
                return null;
            case Input.Woke:
                return here.Longest(took.Now - again) is { } link
                    ? $"{took.Node} suspects {link} on and on, and does not dial it again"
                    : null;
            default:
                return null;
        }
    }

    /// <summary>What one process suspects.</summary>
    private sealed class Suspects
    {
        /// <summary>To be dialled in this step.</summary>
        public HashSet<LinkId> Owed { get; } = [];

        /// <summary>By the clock of the machine, which begins with it: in its first second all was dialled just now (life 858 of 3).</summary>
        public Dictionary<LinkId, Instant> Dialled { get; } = [];

        /// <summary>When each was dialled last, or became suspect.</summary>
        public Dictionary<LinkId, Instant> Since { get; } = [];

        public Instant Wake { get; set; }

        /// <summary>Its links may be new since then.</summary>
        public Instant MapTakenAt { get; set; }

        public void BeginAnew(Instant now)
        {
            foreach (var link in Since.Keys.ToArray())
            {
                Since[link] = now;
            }
        }

        public void Keep(EquatableArray<LinkId> links)
        {
            foreach (var link in Since.Keys.Where(link => !links.Contains(link)).ToArray())
            {
                Since.Remove(link);
            }
        }

        /// <summary>One that was not dialled since then; null: none.</summary>
        public LinkId? Longest(Instant then)
        {
            foreach (var (link, since) in Since)
            {
                if (since < then)
                {
                    return link;
                }
            }

            return null;
        }
    }
}
