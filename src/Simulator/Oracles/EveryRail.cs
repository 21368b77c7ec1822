using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>L2, for words: one that is caught leaves at once for every voter that there is a road to, and on every rail that is up; and so does
/// its answer for the witness.</summary>
/// <remarks>Where one rail is silently dead, whoever trusts it loses a tenth of a second, and that within no promise of seconds.</remarks>
internal sealed class EveryRail : IOracle
{
    private readonly ProcessTable<Witness> witnesses = new(static started => new Witness(started.State));

    public string Name => "L2";

    public Topic Sees => Topic.Step | Topic.FrameDecided | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (witnesses.See(sighting) is not { } witness)
        {
            return null;
        }

        switch (sighting)
        {
            case Sighting.Took took:
                return Took(took, witness, chronicle);
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Reporting reporting } send }:
                witness.Awaited.Remove((reporting.Report.Id, send.Link));
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.AnswerSent answer } }:
                witness.Answer(answer.Report);
                return null;
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.Answering answering } send }:
                witness.Awaited.Remove((answering.Report, send.Link));
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkUp link } }:
                witness.Up.Add(link.Link);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkSound link } }:
                witness.Up.Add(link.Link);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkSuspect link } }:
                witness.Up.Remove(link.Link);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Fact: Fact.LinkDown link } }:
                witness.Up.Remove(link.Link);
                return null;
            case Sighting.Decided { Effect: Effect.CloseLink link }:
                witness.Up.Remove(link.Link);
                return null;
            case Sighting.Decided { Effect: Effect.MapTaken taken }:
                witness.Up.IntersectWith(taken.Links);
                return null;
            default:
                return null;
        }
    }

    private static string? Took(Sighting.Took took, Witness witness, Chronicle chronicle)
    {
        if (witness.Awaited.Count > 0)
        {
            var (word, link) = witness.Awaited.First();
            return $"{took.Node} does not {(word.Witness == took.Node ? "tell" : "answer")} {word} over {link}, which is up";
        }

        switch (took.Input)
        {
            case Input.Arrived { Frame.Message: Message.Hello } arrived:
                // Another process of the peer may have to be let in anew.
                witness.Up.Remove(arrived.Link);
                break;
            case Input.Raised { Report: { Id.Kind: not EventKind.OutOfMemory } report }
                when witness.Seen.Add(report.Id):
                witness.Leave(report.Id, chronicle.Groups.Of(took.Node));
                break;
            default:
                break;
        }

        return null;
    }

    private sealed class Witness(StoredState state)
    {
        /// <summary>Roads over which a word is to leave.</summary>
        public HashSet<LinkId> Up { get; } = [];

        /// <summary>Words that are no news. The process has some from its disk, and says them by its own rhythm: the kernel may show one again when
        /// it is answered already, and out of the outbox.</summary>
        public HashSet<ReportId> Seen { get; } = [.. state.Outbox.Select(kept => kept.Report.Id)];

        /// <summary>What is still to be said or answered in this step, and where.</summary>
        public HashSet<(ReportId Word, LinkId Link)> Awaited { get; } = [];

        public void Leave(ReportId word, EquatableArray<Voter> voters) =>
            Awaited.UnionWith(
                Up.Where(link => voters.Any(voter => voter.Node == link.Peer)).Select(link => (word, link))
            );

        public void Answer(ReportId word) =>
            Awaited.UnionWith(Up.Where(link => link.Peer == word.Witness).Select(link => (word, link)));
    }
}
