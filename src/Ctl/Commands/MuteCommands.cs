using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands;

/// <summary><c>rasctl mute add|list|end</c> and <c>rasctl maintenance NODE</c>: what people want no notices of.</summary>
internal static class MuteCommands
{
    private static readonly (string Word, EventKind Kind)[] Kinds =
    [
        .. Enum.GetValues<EventKind>().Skip(1).Select(kind => (EnumNames.Word(kind), kind)),
    ];

    public static Command Create(AskingOptions asking, Surroundings surroundings) =>
        new("mute", "Suppress notifications. Incidents are still recorded and handled.")
        {
            Add(asking, surroundings),
            List(asking, surroundings),
            End(asking, surroundings),
        };

    public static Command Maintenance(AskingOptions asking, Surroundings surroundings)
    {
        var node = new Argument<string>("NODE")
        {
            Description = "The node under maintenance, or a host list such as cn[001-100]",
        };
        var span = SpanOption();
        var signing = new Signing();
        var command = new Command("maintenance", "Mute a node's notifications during planned work.") { node, span };
        signing.AddTo(command);
        command.SetAction(
            (parsed, stop) =>
                AskAsync(
                    new Mute { NodeName = parsed.GetRequiredValue(node), Maintenance = true },
                    parsed.GetRequiredValue(span),
                    signing,
                    parsed,
                    asking,
                    surroundings,
                    stop
                )
        );
        return command;
    }

    private static Command Add(AskingOptions asking, Surroundings surroundings)
    {
        var node = new Option<string?>("--node")
        {
            Description = "Mute only this node or host list. Default: all",
            HelpName = "NODE",
        };
        var kinds = new Option<string[]>("--kind")
        {
            Description =
                $"Mute only this kind: {string.Join(", ", Kinds.Select(kind => kind.Word))}; repeatable. Default: all",
            HelpName = "KIND",
        };
        kinds.AcceptOnlyFromAmong([.. Kinds.Select(kind => kind.Word)]);
        var span = SpanOption();
        var signing = new Signing();
        var command = new Command("add", "Mute notifications for matching incidents.") { node, kinds, span };
        signing.AddTo(command);
        command.SetAction(
            (parsed, stop) =>
            {
                var mute = new Mute { NodeName = parsed.GetValue(node) ?? "" };
                mute.Kinds.AddRange(
                    (parsed.GetValue(kinds) ?? [])
                        .Distinct()
                        .Select(word => Array.Find(Kinds, kind => kind.Word == word).Kind)
                );
                return AskAsync(mute, parsed.GetRequiredValue(span), signing, parsed, asking, surroundings, stop);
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
                using var asked = await Reach
                    .AnyAsync(asking.Plan(parsed, surroundings), surroundings, stop)
                    .ConfigureAwait(false);
                var reply = await asked
                    .CallAsync(
                        (client, options) => client.ListMutesAsync(new ListMutesRequest(), options),
                        TimeSpan.Zero,
                        "check the cluster: rasctl status",
                        stop
                    )
                    .ConfigureAwait(false);
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(MuteJson.Of(asked.Name, reply)).ConfigureAwait(false);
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
                using var asked = await Reach
                    .AnyAsync(asking.Plan(parsed, surroundings), surroundings, stop)
                    .ConfigureAwait(false);
                await asked
                    .CallAsync(
                        (client, options) => client.UnmuteAsync(request, options),
                        TimeSpan.Zero,
                        "check the active mutes: rasctl mute list",
                        stop
                    )
                    .ConfigureAwait(false);
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(ActionJson.MuteEnded(request.Id)).ConfigureAwait(false);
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

    private static Option<TimeSpan> SpanOption()
    {
        var span = SpanArgument.Option("--for", TimeSpan.FromDays(366));
        span.Description = "Duration, such as 90s, 30m, 2h or 1d";
        span.Required = true;
        return span;
    }

    private static async Task<int> AskAsync(
        Mute mute,
        TimeSpan span,
        Signing signing,
        ParseResult parsed,
        AskingOptions asking,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        mute.UntilUnixMs = (ulong)(surroundings.Clock.GetUtcNow() + span).ToUnixTimeMilliseconds();
        mute.By = signing.By(parsed);
        mute.Why = signing.Why(parsed);
        using var asked = await Reach
            .AnyAsync(asking.Plan(parsed, surroundings), surroundings, stop)
            .ConfigureAwait(false);
        var reply = await asked
            .CallAsync(
                (client, options) => client.MuteAsync(new MuteRequest { Mute = mute }, options),
                TimeSpan.Zero,
                "check the active mutes: rasctl mute list",
                stop
            )
            .ConfigureAwait(false);
        if (asking.IsJson(parsed))
        {
            await surroundings.Out.WriteLineAsync(MuteJson.Of(reply.Mute)).ConfigureAwait(false);
        }
        else
        {
            MuteText.Write(Page.On(surroundings), reply.Mute);
        }

        return ExitCode.Done;
    }
}
