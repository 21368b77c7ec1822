using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Notifications;

/// <summary><c>rasctl mute add|list|end</c>: what people want no notices of.</summary>
internal static class MuteCommands
{
    public static Command Create(AskingOptions asking, Surroundings surroundings) =>
        new("mute", "Suppress notifications. Incidents are still recorded and handled.")
        {
            Add(asking, surroundings),
            List(asking, surroundings),
            End(asking, surroundings),
        };

    private static Command Add(AskingOptions asking, Surroundings surroundings)
    {
        var node = new Option<string?>("--node")
        {
            Description = "Mute only this node or host list",
            HelpName = "NODE",
        };
        var kinds = KindOption.Create("Mute only this kind");
        var all = new Option<bool>("--all")
        {
            Description = "Mute every node. Needed if neither --node nor --kind is given",
        };
        var span = SpanOption();
        span.Required = true;
        var signing = new Signing();
        var command = new Command("add", "Mute notifications for matching incidents.") { node, kinds, all, span };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                if (parsed.GetValue(all) && parsed.GetValue(node) is not null)
                {
                    throw RefusedException.Usage("give either --node or --all.");
                }

                var mute = new Mute
                {
                    NodeName = parsed.GetValue(node) is { } hosts ? HostArgument.Checked(hosts) : "",
                };
                mute.Kinds.AddRange(KindOption.Read(parsed, kinds));
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);

                // In a cluster of one node there is nothing to choose from.
                var nodeCount = asked.Status.Members.Count + (asked.Status.Agents?.Count ?? 0);
                if (MuteMessages.CoversEverything(mute) && !parsed.GetValue(all) && nodeCount != 1)
                {
                    throw RefusedException.Usage(
                        $"this would mute every notification of all {nodeCount} nodes.\n  choose with --node or --kind, or confirm with --all"
                    );
                }

                (mute.By, mute.Why) = (signing.By(parsed), signing.Why(parsed));
                return await StartAsync(
                    asked,
                    mute,
                    parsed.GetRequiredValue(span),
                    asking.IsJson(parsed),
                    surroundings,
                    stop
                );
            }
        );
        return command;
    }

    private static Command List(AskingOptions asking, Surroundings surroundings)
    {
        var command = new Command("list", "List active mutes and notification channels.");
        command.SetAction(
            async (parsed, stop) =>
            {
                using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var reply = await asked.ListMutesAsync(stop);
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(
                        MuteListJson.Of(asked.Name, reply).ToJson(),
                        CancellationToken.None
                    );
                }
                else
                {
                    MuteText.Write(Page.On(surroundings), reply);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    private static Command End(AskingOptions asking, Surroundings surroundings)
    {
        var id = WholeNumber.Argument("ID");
        id.Description = "Mute ID from rasctl mute list";
        var signing = new Signing();
        var command = new Command("end", "End a mute early.") { id };
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var request = new UnmuteRequest
                {
                    Id = (ulong)parsed.GetValue(id),
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var reply = await asked.UnmuteAsync(request, stop);
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(
                        EndedMuteJson.Of(request.Id, reply).ToJson(),
                        CancellationToken.None
                    );
                }
                else
                {
                    Page.On(surroundings).Line($"mute {request.Id} ended");
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    public static Option<TimeSpan> SpanOption()
    {
        var span = SpanArgument.Option("--for", TimeSpan.FromDays(366));
        span.Description = "Duration, such as 90s, 30m, 2h or 1d";
        return span;
    }

    /// <summary>Commits the mute, whose selection the caller has checked, and prints it.</summary>
    public static async Task<int> StartAsync(
        ReachedNode asked,
        Mute mute,
        TimeSpan span,
        bool isJson,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        mute.UntilUnixMs = (ulong)(surroundings.Clock.GetUtcNow() + span).ToUnixTimeMilliseconds();
        var started = await asked.MuteAsync(mute, stop);
        if (isJson)
        {
            await surroundings.Out.WriteLineAsync(MuteJson.Of(started).ToJson(), CancellationToken.None);
        }
        else
        {
            MuteText.Write(Page.On(surroundings), started);
        }

        return ExitCode.Done;
    }
}
