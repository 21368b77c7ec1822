using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6, F3: words that name no life are news once the time of the last claim is over. Put to that claim, they would start nothing.</summary>
/// <remarks>By the ages that one master has written itself: the next one reckons from when it has read them.</remarks>
internal sealed class FreshDeaths : IOracle
{
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(2) + Hearing.Blur;

    private readonly FirstContacts contacts = new();
    private readonly HashSet<BootIdentity> registered = [];
    private readonly HashSet<(LogIndex Index, Term Term)> judged = [];
    private readonly Dictionary<
        (IncidentId Incident, Term Term),
        (EntryPayload.Opened Opened, TimeSpan EndsAt)
    > claims = [];

    public string Name => "S6";

    public Topic Sees => Topic.Persist | Topic.Commit | FirstContacts.Sees;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        contacts.Take(sighting, chronicle);
        if (sighting is Sighting.Decided { Effect: Effect.Committed })
        {
            foreach (var entry in chronicle.Log.Fresh)
            {
                if (entry.Payload is EntryPayload.Joined joined)
                {
                    registered.Add(joined.Boot);
                }
            }
        }
        else if (sighting is Sighting.Decided { Effect: Effect.Persist persist })
        {
            foreach (var entry in persist.Write.Append)
            {
                if (Judge(sighting, entry, chronicle) is { } reason)
                {
                    return reason;
                }
            }
        }

        return null;
    }

    private string? Judge(Sighting appends, Entry entry, Chronicle chronicle)
    {
        if (
            AgedReports.Of(entry) is not var (report, age)
            || !report.Kind.IsFatal()
            || !judged.Add((entry.Index, entry.Term))
        )
        {
            return null;
        }

        var reportedAt = appends.At - age;
        // Words on a life that is not registered are given its name.
        if (entry.Payload is EntryPayload.Opened opened && registered.Contains(opened.Boot))
        {
            var repeatsFor = RepeatWindow.Of(report) + Slack + (chronicle.Shape.Uvb ? RepeatWindow.UvbSlack : default);
            claims[(new IncidentId(entry.Index), entry.Term)] = (opened, reportedAt + repeatsFor);
        }

        // A life that is over takes all as evidence (F4), and of a word that was kept through a reboot nobody knows the age.
        return
            entry.Payload is EntryPayload.Reported { Incident: var incident }
            && chronicle.BootCounterOf(report) == 0
            && report.VictimBoot == default
            && claims.TryGetValue((incident, entry.Term), out var claim)
            && reportedAt > claim.EndsAt + Doubt(appends, report.Id.Witness, chronicle)
            && chronicle.LastBoot(claim.Opened.Victim)?.Boot == claim.Opened.Boot
            && chronicle.LastBoot(report.Id.Witness)?.Boot.Id == report.Id.Boot
            ? $"{appends.Node} puts {report.Id} to incident {incident}, whose victim cannot be repeating itself any more"
            : null;
    }

    // Where the master's queue has held every round trip to the witness, a word counts as older by the shortest of them (F3).
    private TimeSpan Doubt(Sighting appends, NodeId witness, Chronicle chronicle) =>
        chronicle.Faults.OfType<Fault.Noise>().LastOrDefault(noise => noise.QueueOf == appends.Node) is { } queue
        && appends.At <= queue.At + queue.For + queue.DelayMax
            ? queue.DelayMax * (contacts.FilledFor(queue, appends.Node, witness, chronicle) / queue.For)
            : TimeSpan.Zero;
}
