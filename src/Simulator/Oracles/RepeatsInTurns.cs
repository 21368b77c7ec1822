using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S12: a backlog of any length is said again at one pace, or as fast as it is answered. A frame costs no time here, and real nodes have none left for votes.</summary>
internal sealed class RepeatsInTurns(ProtocolOptions options, Backlogs backlogs) : IOracle
{
    // Each may come on a link a second time, from the other rail; and those as late as in the next second.
    private const int CopiesMax = 2;

    private readonly int framesPerSecondMax = (int)(
        (CopiesMax + 1) * Backlogs.WordsMax / options.ResendEvery.TotalSeconds
    );
    private readonly ProcessTable<Witness> witnesses = new(static _ => new Witness());

    public string Name => "S12";

    public IReadOnlyList<IRegister> Reads { get; } = [backlogs];

    public Topic Sees => Topic.FrameDecided | Topic.Note;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (witnesses.See(sighting) is not { } witness)
        {
            return null;
        }

        if (sighting is Sighting.Decided { Effect: Effect.Note { Fact: Fact.ReleaseDone } })
        {
            witness.Earned += CopiesMax;
        }

        if (
            sighting is not Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Reporting said } send }
            || backlogs.Of(sighting.Node)?.WithoutWindow is not { Count: > Backlogs.WordsMax } backlog
            || !backlog.Contains(said.Report.Id)
        )
        {
            return null;
        }

        // What is news leaves at once.
        var word = (said.Report.Id, send.Link);
        if ((witness.Copies[word] = witness.Copies.GetValueOrDefault(word) + 1) <= CopiesMax)
        {
            return null;
        }

        if (witness.Earned > 0)
        {
            witness.Earned--;
            return null;
        }

        var second = (send.Link, (long)sighting.At.TotalSeconds);
        return (witness.Repeats[second] = witness.Repeats.GetValueOrDefault(second) + 1) <= framesPerSecondMax
            ? null
            : $"{sighting.Node} repeats more than {framesPerSecondMax} of its {backlog.Count} words over {send.Link} within a second";
    }

    private sealed class Witness
    {
        /// <summary>Frames beyond the pace: for each word that is answered another may leave.</summary>
        public int Earned { get; set; }

        public Dictionary<(ReportId Word, LinkId Link), int> Copies { get; } = [];

        public Dictionary<(LinkId Link, long Second), int> Repeats { get; } = [];
    }
}
