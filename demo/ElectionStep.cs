using System.Diagnostics;

namespace ClusterRas.Demo;

/// <summary>Step 1: all processes start, find each other and elect a master.</summary>
internal sealed class ElectionStep(Stage stage)
{
    private static readonly TimeSpan StartWithin = TimeSpan.FromSeconds(60);

    /// <summary>Ends when every node, asked by itself, names the same master.</summary>
    public async Task<ClusterView> RunAsync()
    {
        var timeline = stage.Timeline;
        timeline.Step(1, $"{stage.Options.Nodes} nodes start and elect a master");
        var topology = await stage.OpenAsync();
        var control = string.Join(' ', topology.ControlGroup.Select(id => topology[id].Name));
        timeline.Say(
            "demo",
            $"topology: {topology.Nodes.Length} nodes x {topology.DieCount} DIEs, e.g. n01 = {topology.Nodes[0].Dies[0].Eid}"
        );
        timeline.More($"{topology.Nodes[0].Dies[1].Eid}; voters: {control}");
        var start = Stopwatch.GetTimestamp();
        foreach (var machine in stage.Machines)
        {
            machine.Boot();
        }

        timeline.Say("demo", $"started {stage.Machines.Count} rasd processes");
        var first = stage.Machines[0];
        var elected = await stage.UntilAsync(
            "a master",
            StartWithin,
            async () => await stage.Operator.StatusAsync(first, stage.Stop) is { Master: not null } view ? view : null,
            first
        );
        var took = Stopwatch.GetElapsedTime(start);
        timeline.Say(elected.Master ?? "", $"is master of term {elected.Term}, {Seconds.Of(took)} after startup");

        var whole = await stage.UntilAsync(
            "every node up on both rails",
            StartWithin,
            async () =>
                await stage.Operator.StatusAsync(first, stage.Stop) is { } view
                && view.Members.Count == stage.Machines.Count
                && view.Members.All(m => m.Health == "up" || m.Name == first.Name)
                    ? view
                    : null,
            first
        );
        timeline.Say(first.Name, $"reaches all {whole.Members.Count - 1} others on both rails");

        if (stage.Fixture is NativeTransportFixture wired)
        {
            await new TransportStep(stage, wired).RunAsync();
        }

        // Sixteen that start at once on one machine may starve their first master: what counts is whom they settle on.
        var agreed = await stage.UntilAsync(
            "all nodes agreeing on the master",
            StartWithin,
            async () =>
            {
                var views = await Stage.AskEachAsync(stage.Machines, m => stage.Operator.StatusAsync(m, stage.Stop));
                var mine = views[0].Answer;
                return
                    mine is { Master: not null }
                    && views.All(v => v.Answer?.Master == mine.Master && v.Answer?.Term == mine.Term)
                    ? mine
                    : null;
            },
            first
        );
        stage.Expectations.State(
            agreed.Members.Count == stage.Machines.Count,
            $"{stage.Machines.Count} of {agreed.Members.Count} nodes report {agreed.Master} as "
                + $"master of term {agreed.Term}"
        );
        return agreed;
    }
}
