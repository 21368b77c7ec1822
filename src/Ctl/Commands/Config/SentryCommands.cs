using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Sentry.Settings;
using ClusterRas.Sentry.Stock;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Config;

/// <summary><c>rasctl set</c> and <c>rasctl get</c>: one node's sysSentry driver settings.</summary>
internal static class SentryCommands
{
    private const string Advice = "see docs/guides/sysSentry.md";

    // Loading a driver and building its links can be slow.
    private static readonly TimeSpan Longer = TimeSpan.FromSeconds(60);

    public static Command Set(AskingOptions asking, Surroundings surroundings)
    {
        var words = new Argument<string[]>("SETTINGS")
        {
            Description =
                "As for sentryctl set: a module and its options, such as sentry_reporter --oom=on. rasctl get lists them",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var reset = new Option<bool>("--reset") { Description = "Discard the saved settings and follow the topology" };
        var reload = new Option<bool>("--reload") { Description = "Load and arm the drivers again now" };
        var command = new Command("set", "Change and save sysSentry driver settings on this node, or on --node.")
        {
            words,
            reset,
            reload,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                var arguments = parsed.GetValue(words) ?? [];
                bool[] actions = [arguments.Length > 0, parsed.GetValue(reset), parsed.GetValue(reload)];
                if (actions.Count(given => given) != 1)
                {
                    throw RefusedException.Usage("give exactly one of MODULE --OPTION=VALUE..., --reset and --reload.");
                }

                if (
                    StockTool.Run(["set", .. arguments], new StockMachine()) is
                    { RefusedBy: StockRefusal.Parser } verdict
                )
                {
                    throw RefusedException.Usage(Printable.Of(verdict.Says));
                }

                var request = new SetSentrySettingsRequest
                {
                    Arguments = { arguments },
                    Reset = parsed.GetValue(reset),
                };
                using var node = await ReachAsync(asking.Plan(parsed, surroundings), surroundings, stop);
                var advice = "rasctl get shows the current settings";
                var reply = await node.ChangeAsync(node.Sentry.SetSettingsAsync, request, advice, stop, Longer);
                if (asking.IsJson(parsed))
                {
                    surroundings.Out.WriteLine(SentrySettingsJson.Of(node.Name, reply, reply.Settings).ToJson());
                }

                foreach (var problem in reply.Problems)
                {
                    surroundings.Note($"warning: {Printable.Of(problem)}");
                }

                return parsed.GetValue(reload) && reply.State == "not_loaded" ? ExitCode.Refused : ExitCode.Done;
            }
        );
        return command;
    }

    public static Command Get(AskingOptions asking, Surroundings surroundings)
    {
        var module = new Argument<string?>("MODULE")
        {
            Description = "Show only this module",
            Arity = ArgumentArity.ZeroOrOne,
        };
        module.AcceptOnlyFromAmong([.. DriverFile.All.Select(file => file.Module).Distinct()]);
        var monitor = new Option<bool>("--monitor")
        {
            Description = "Only check that rasd reads the device and can reach subscribers; exit 1 if not",
        };
        var command = new Command("get", "Show the sysSentry drivers' state and settings on this node, or on --node.")
        {
            module,
            monitor,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                if (parsed.GetValue(monitor) && parsed.GetValue(module) is not null)
                {
                    throw RefusedException.Usage("give either MODULE or --monitor.");
                }

                using var node = await ReachAsync(asking.Plan(parsed, surroundings), surroundings, stop);
                if (parsed.GetValue(monitor))
                {
                    return await CheckMonitorAsync(node, asking.IsJson(parsed), surroundings, stop);
                }

                var request = new GetSentrySettingsRequest();
                var reply = await node.ReadAsync(node.Sentry.GetSettingsAsync, request, Advice, stop, Longer);
                var settings = SentrySettingsJson.Chosen(reply, parsed.GetValue(module));
                if (asking.IsJson(parsed))
                {
                    surroundings.Out.WriteLine(SentrySettingsJson.Of(node.Name, reply, settings).ToJson());
                }
                else
                {
                    WriteText(Page.On(surroundings), node.Name, reply, settings);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    private static async Task<int> CheckMonitorAsync(
        ReachedNode node,
        bool isJson,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        var request = new GetSentryMonitorStatusRequest();
        var reply = await node.ReadAsync(node.Sentry.GetMonitorStatusAsync, request, Advice, stop);

        // The text is sysSentry's, which its users search for RUNNING.
        var text = reply.Running ? "status: RUNNING" : "status: FAILED";
        var line = SentryMonitorJson.Of(node.Name, reply).ToJson();
        await surroundings.Out.WriteLineAsync(isJson ? line : text, CancellationToken.None);
        return reply.Running ? ExitCode.Done : throw RefusedException.No(Printable.Of(reply.Problem));
    }

    // Settings belong to one machine, so this never fails over.
    private static async Task<ReachedNode> ReachAsync(AskPlan plan, Surroundings surroundings, CancellationToken stop)
    {
        try
        {
            plan = plan.IsOneNode ? plan : await LocalNode.SelectAsync(plan, surroundings.HostName, stop);
        }
        catch (RefusedException)
        {
            throw RefusedException.Usage(
                "cannot tell which node of the topology this machine is; choose one with --node."
            );
        }

        return await Reach.AnyAsync(plan, surroundings, stop);
    }

    private static void WriteText(Page page, string node, SentrySettings reply, IEnumerable<SentrySetting> settings)
    {
        page.Line(
            $"sysSentry drivers on {node}: {Printable.Of(reply.State)}",
            reply.Problems.Count == 0 ? Tone.Good : Tone.Bad
        );
        foreach (var problem in reply.Problems)
        {
            page.Line($"  {Printable.Of(problem)}", Tone.Uneasy);
        }

        var sheet = new Sheet("MODULE", "OPTION", "SOURCE", "VALUE");
        foreach (var one in settings)
        {
            sheet.Add(
                Printable.Of(one.Module),
                Printable.Of(one.Option),
                Printable.Of(one.Source),
                Printable.Of(one.Value)
            );
        }

        page.Line();
        page.Table(sheet);
    }
}
