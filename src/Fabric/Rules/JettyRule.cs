using ClusterRas.Fabric.Drafts;
using static ClusterRas.Fabric.Rules.TopologyRules;

namespace ClusterRas.Fabric.Rules;

/// <summary>One jetty id for all, from 3 to 1023.</summary>
internal static class JettyRule
{
    public static void Check(TopologyDraft draft, ProblemList problems)
    {
        CheckRasdJetty(draft, problems);
        var reported = draft
            .Nodes.Where(node => node.Peers?.Jetty is not null)
            .Select(n => (n.Owner, n.Peers!.Jetty!))
            .ToList();
        var all = draft.Jetty is { } common ? reported.Prepend(("file", common)) : reported;
        foreach (var (owner, jetty) in all.Where(one => one.Item2.Value is < JettyId.Min or > JettyId.Max))
        {
            problems.Add(
                jetty.At,
                TopologyProblemCode.JettyRange,
                Invariant($"{owner}: jetty is {jetty.Value}"),
                Invariant($"a whole number, {JettyId.Min} to {JettyId.Max}"),
                "use the same id on all nodes"
            );
        }

        var sound = all.Where(one => one.Item2.Value is >= JettyId.Min and <= JettyId.Max).ToList();
        var usual = sound.GroupBy(one => one.Item2.Value).OrderByDescending(g => g.Count()).FirstOrDefault();
        foreach (var (owner, jetty) in sound.Where(one => one.Item2.Value != usual?.Key))
        {
            problems.Add(
                jetty.At,
                TopologyProblemCode.JettyDiffers,
                Invariant($"{owner}: jetty is {jetty.Value}"),
                Invariant($"{usual?.Key}, as most nodes have"),
                Invariant($"write {usual?.Key}")
            );
        }
    }

    private static void CheckRasdJetty(TopologyDraft draft, ProblemList problems)
    {
        if (
            draft.RasdJetty is { } own
            && (own.Value is < JettyId.Min or > JettyId.Max || draft.Jetty is null || own.Value == draft.Jetty.Value)
        )
        {
            problems.Add(
                own.At,
                TopologyProblemCode.JettyRange,
                Invariant($"file: rasd_jetty is {own.Value}"),
                Invariant($"a whole number, {JettyId.Min} to {JettyId.Max}, that differs from jetty"),
                draft.Jetty is null ? "also set jetty, the kernel's id" : "give rasd and the kernel an id each"
            );
        }
    }
}
