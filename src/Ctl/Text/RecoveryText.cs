using ClusterRas.Ctl.Asking;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Text;

/// <summary>What a recovery would do, before it is done.</summary>
internal static class RecoveryText
{
    public static void Write(
        Surroundings surroundings,
        bool isJson,
        SurvivingNodes nodes,
        AskedSurvivors asked,
        PlanRecoveryReply plan
    )
    {
        if (isJson)
        {
            surroundings.Out.WriteLine(RecoveryPlanJson.Of(asked, plan).ToJson());
            return;
        }

        var page = Page.On(surroundings);
        var chosen = asked.Request.Survivors.First(survivor => survivor.NodeName == plan.ChosenNodeName);
        var lost = string.Join(", ", plan.LostNodeNames.Select(Printable.Of));
        page.Line(
            $"plan     recovery {plan.Epoch}: {Printable.Of(plan.ChosenNodeName)} becomes the only voter, with entries up to {Last(chosen)}"
        );
        page.Line($"lost     {lost}: the data directories they voted with can never rejoin");
        page.Line($"at risk  entries after {Last(chosen)} are discarded, even if they were acked", Tone.Bad);
        page.Line();
        page.Table(Table(asked));
        page.Line();
        page.Line("Dry run: nothing was changed. Make sure the lost nodes cannot start with their old data, then run:");
        page.Line(
            $"rasctl recover --lost {string.Join(',', nodes.Lost)} --survivors {string.Join(',', nodes.Survivors)} "
                + $"--i-have-fenced --confirm {plan.Confirmation}"
        );
    }

    private static string Last(Survivor survivor) => $"{survivor.LastIndex} of term {survivor.LastTerm}";

    private static Sheet Table(AskedSurvivors asked)
    {
        var sheet = new Sheet("SURVIVOR", "ENTRIES UP TO", "COMMITTED UP TO", "VOTER", "HEARS");
        foreach (var survivor in asked.Request.Survivors)
        {
            var isVoter = survivor.Voters.Any(voter => voter.Node == survivor.Node);
            sheet.Add(
                Printable.Of(survivor.NodeName),
                Last(survivor),
                $"{survivor.CommitIndex}",
                isVoter ? "yes" : "",
                $"{survivor.Hears.Count} nodes"
            );
        }

        return sheet;
    }
}
