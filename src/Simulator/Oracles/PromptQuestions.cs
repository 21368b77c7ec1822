using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L4, the first question: once all voters have a master's last words and miss its beats, one of them asks at once, whatever is said of
/// the others, and whether or not the map has that master still (ADR 53).</summary>
/// <remarks>Judged where nothing but words, maps and restarts that are long over came before the panic, so that all hear each other and run.</remarks>
internal sealed class PromptQuestions(ProtocolOptions options) : IOracle
{
    // The slowest network of any life, and clocks drift.
    private static readonly TimeSpan BeatTravels = TimeSpan.FromMilliseconds(25);

    private readonly HashSet<(Succession Of, NodeId Voter)> told = [];
    private TimeSpan toldAt;
    private Succession? judged;

    public string Name => "L4";

    public Topic Sees => Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (
            chronicle.Successions.Open is not [var succession]
            || succession == judged
            || sighting is not Sighting.Decided { Effect: Effect.Note { Fact: var fact } }
        )
        {
            return null;
        }

        if (
            fact is Fact.WordReceived word
            && IsOf(word.Report, succession, chronicle)
            && told.Add((succession, sighting.Node))
        )
        {
            toldAt = sighting.At;
        }

        judged = fact is Fact.RoleChanged ? succession : null;
        if (fact is not Fact.RoleChanged { Role: RaftRole.PreCandidate } || !IsOwed(sighting, succession, chronicle))
        {
            return null;
        }

        // Where one of them has a word that the other lacks yet, each may let the other one go first.
        var missedAt = succession.LastBeat + BeatTravels + (options.BeatEvery * 1.5);
        var late = sighting.At - (missedAt > toldAt ? missedAt : toldAt) - options.SeatDelay;
        return late > BeatTravels
            ? FormattableString.Invariant(
                $"all voters have the last words of {succession.Master}, and the first of them asks {late.TotalMilliseconds:0} ms late"
            )
            : null;
    }

    /// <summary>That word tells of this very death.</summary>
    public static bool IsOf(ReportId report, Succession succession, Chronicle chronicle) =>
        chronicle.Words.TryGetValue(report, out var word) && succession.IsToldBy(word, chronicle);

    private bool IsOwed(Sighting asks, Succession succession, Chronicle chronicle) =>
        chronicle.Faults.Count(static fault => fault is Fault.Panic) == 1
        && !chronicle.Maps.IsMisaddressed(succession.Master)
        && chronicle.Faults.All(fault =>
            fault is Fault.Handover or Fault.Series or Fault.ForgedRecord or Fault.Panic or Fault.NewFiles
            || fault is Fault.Apply { Act: MapAct.Misaddress or MapAct.Readdress }
            || (fault is Fault.ProcessCrash && fault.At + fault.Unrest.For < succession.LastBeat)
            || (fault is Fault.Apply { Act: MapAct.Remove } apply && apply.Node == succession.Master)
        )
        && chronicle
            .Groups.Of(asks.Node)
            .All(voter => voter.Node == succession.Master || told.Contains((succession, voter.Node)));
}
