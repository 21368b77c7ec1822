namespace ClusterRas.Demo;

/// <summary>The whole demo, in order.</summary>
internal sealed class Story(Stage stage)
{
    private static readonly TimeSpan AllStoppedWithin = TimeSpan.FromSeconds(5);

    /// <summary>What a stranger must know to read on.</summary>
    public void Legend()
    {
        var timeline = stage.Timeline;
        timeline.Plain($"{stage.Options.Nodes} real rasd processes with simulated kernels, connected by two networks.");
        timeline.Plain($"Network: {stage.Fixture.Description}.");
        timeline.Plain(
            """

            Each line shows the time since the start, the node and the event.
              master     the elected Raft leader, which records events and acks them
              rail       one of the two networks; a node has one interface (DIE) on each
              witness    a node that receives a failing kernel's report and forwards it to the master
              window     how long the failing kernel waits for the ack: 35 s
              ledger     the replicated log of incidents
              recorded   the event is on disk on a majority of the voters
            """
        );
    }

    /// <summary>Plays all steps. Ends early only by an exception.</summary>
    public async Task TellAsync()
    {
        var view = await new ElectionStep(stage).RunAsync();
        var count = stage.Machines.Count;
        var master = stage[view.Master ?? ""];
        var victim = Pick(count * 3 / 4, master);
        var anchor = Pick(1, master, victim);
        await new RailStep(stage).RunAsync(Pick(count / 2, master, anchor), anchor);

        var incidents = new IncidentEverywhere(stage);
        var deaths = new DeathSteps(stage, incidents);
        await deaths.PanicAsync(victim, anchor);
        view = await ViewAsync(anchor);
        await deaths.MasterPanicAsync(stage[view.Master ?? ""], view.Term, anchor);
        view = await ViewAsync(anchor);
        await deaths.RebootAsync(Pick(count / 4, stage[view.Master ?? ""], anchor), anchor);

        stage.Timeline.Step(6, "Final check of the ledgers");
        await incidents.CompleteAsync();
        var oddities = stage.Machines.SelectMany(m => m.Kernel.Oddities.Select(o => $"{m.Name}: {o}")).ToList();
        stage.Expectations.State(
            oddities.Count == 0,
            "no kernel received an unexpected ack" + string.Concat(oddities.Select(o => "; " + o))
        );
    }

    /// <summary>SIGTERM for everybody.</summary>
    public async Task EndAsync()
    {
        var times = await Task.WhenAll(stage.Machines.Select(m => m.StopAsync(AllStoppedWithin)));
        stage.Expectations.State(
            times.All(t => t is not null),
            $"all {times.Length} rasd processes stop on SIGTERM within {AllStoppedWithin.TotalSeconds:0} s"
                + (times.Max() is { } last ? $", the last one after {Seconds.Of(last)}" : "")
        );
    }

    /// <summary>What to try while the cluster stays up.</summary>
    public void Invite()
    {
        var (timeline, fixture) = (stage.Timeline, stage.Fixture);
        timeline.Plain("\nThe cluster stays up until Ctrl-C. Paste into another terminal:\n");
        var enter = fixture.EnterCommand is { } command ? command + " " : "";
        if (enter.Length > 0)
        {
            timeline.Plain($"  net() {{ {enter}\"$@\"; }}");
        }

        timeline.Plain(
            $"  ctl() {{ {enter}{Quote(stage.Options.Rasctl)} --topology {Quote(stage.TopologyPath)} \"$@\"; }}"
        );
        timeline.Plain("  ctl status                    # master and node health");
        timeline.Plain("  ctl --node n03 events list    # the three incidents in n03's ledger");
        timeline.Plain("  ctl events watch              # follow changes");
        timeline.Plain("  ctl drill panic n02           # inject a test panic");
        if (fixture.CutCommand(1, 0) is { } cut)
        {
            timeline.Plain($"  net {cut}    # unplug a cable; \"up\" reconnects it");
        }

        timeline.Plain($"  tail -f {Quote(stage.Machines[0].LogPath)}");
    }

    private static string Quote(string path) => $"'{path.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    private Task<ClusterView> ViewAsync(Machine asked) =>
        stage.UntilAsync(
            "a master",
            TimeSpan.FromSeconds(10),
            async () => await stage.Operator.StatusAsync(asked, stage.Stop) is { Master: not null } view ? view : null,
            asked
        );

    // From this place on, whoever has no other part.
    private Machine Pick(int place, params Machine[] taken) =>
        stage.Machines.Skip(place).Concat(stage.Machines).First(m => !taken.Contains(m));
}
