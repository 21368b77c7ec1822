using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>R1: what a survivor tells an operator of its log is so.</summary>
/// <remarks>A plan is drawn from that alone, and the other oracles of a recovery judge it by the same words.</remarks>
internal sealed class TrueSurvivors : IOracle
{
    public string Name => "R";

    public Topic Sees => Topic.None;

    public string? See(Sighting sighting, Chronicle chronicle) =>
        sighting is Sighting.Surveyed { State: var survivors } && WhatIsWrong(survivors, chronicle) is { } wrong
            ? $"R1: {survivors.Node} tells an operator {wrong}"
            : null;

    private static string? WhatIsWrong(SurvivorState survivors, Chronicle chronicle)
    {
        var epoch = chronicle
            .Groups.ViewOf(survivors.Node)
            .Max(static group => (group.Entry.Payload as EntryPayload.Recovered)?.Epoch)
            ?? 0;
        return survivors.Epoch != epoch ? $"of recovery {survivors.Epoch} as the newest in its log, which is {epoch}"
            : survivors.Voters != chronicle.Groups.Of(survivors.Node) ? "of other voters than its log has"
            : chronicle.HasNewerLog(survivors.Node, survivors.LastTerm, survivors.LastIndex)
                ? "of an older log than it has"
            : survivors.Term.Value < chronicle.Disk(survivors.Node)?.HardState.Term.Value
                ? "of an older term than it has seen"
            : null;
    }
}
