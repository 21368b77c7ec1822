using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Etcd;
using ClusterRas.Etcd.Fleet;
using ClusterRas.Fabric;
using ClusterRas.Views;

namespace ClusterRas.Ctl.Commands.Monitoring;

/// <summary><c>rasctl fleet</c>. It reads etcd directly, so it works while any cluster is down.</summary>
internal sealed class FleetCommands(AskingOptions asking, Surroundings surroundings)
{
    private const int CountDefault = 20;

    public static ((string Line, string Says)[] Examples, string Notes) Help =>
        (
            [
                ("rasctl fleet status", "on a node, with the etcd options of rasd.json"),
                ("rasctl fleet status --etcd http://etcd1:2379", "from anywhere"),
                ("rasctl fleet events --kind panic --since 1d", "recent panics of all clusters"),
            ],
            "HEALTH is ok, warning (a node needs attention), stale (no update for 20 s) or invalid."
        );

    public Command Create() => new("fleet", "Show all clusters that share an etcd.") { Status(), Events(), Forget() };

    private static PublishedCluster Find(IReadOnlyList<PublishedCluster> clusters, string name) =>
        clusters.FirstOrDefault(cluster => cluster.Name == name)
        ?? throw RefusedException.No(
            $"the fleet has no cluster {Spelling.Shown(name)}.\n  list them with: rasctl fleet status"
        );

    private Command Status() =>
        WithEtcd(
            new("status", "Show each cluster's health, and crash signatures across clusters."),
            (parsed, _, clusters, _) =>
            {
                var status = FleetStatus.Of(clusters);
                return PrintAsync(parsed, status.ToJson, page => FleetText.Write(page, status));
            }
        );

    private Command Events()
    {
        var open = new Option<bool>("--open") { Description = "Only open incidents" };
        var cluster = new Option<string?>("--cluster") { Description = "Only this cluster", HelpName = "NAME" };
        var signature = new Option<string?>("--signature")
        {
            Description = "Only crash signatures that start with this",
            HelpName = "HEX",
        };
        signature.Validators.Add(given =>
        {
            if (given.Tokens is [var token] && SignatureFilter.Refusal(token.Value) is { } refusal)
            {
                given.AddError($"--{refusal}.");
            }
        });
        var kind = KindOption.Create();
        var since = TimeOption.Create("--since", "Only incidents opened at or after this time", surroundings.Clock);
        var count = WholeNumber.Option("--count", "N", 1, 100_000);
        count.Description = $"Maximum number of incidents. Default: {CountDefault}";
        return WithEtcd(
            new("events", "List the incidents of all clusters: open ones first, then the newest.")
            {
                open,
                cluster,
                signature,
                kind,
                since,
                count,
            },
            (parsed, _, clusters, _) =>
            {
                TimeOption.RequireRange(parsed, since, null, surroundings.Clock);
                var chosen = parsed.GetValue(cluster) is { } name ? [Find(clusters, name)] : clusters;
                var kinds = KindOption.Read(parsed, kind).Select(EnumNames.Word).ToList();
                var events = FleetEvents.Of(
                    chosen,
                    incident =>
                        (incident.Open || !parsed.GetValue(open))
                        && incident.Signature.StartsWith(
                            parsed.GetValue(signature) ?? "",
                            StringComparison.OrdinalIgnoreCase
                        )
                        && (kinds.Count == 0 || kinds.Contains(incident.Kind))
                        && (
                            parsed.GetValue(since) is not { } from
                            || incident.OpenedUnixMs >= from.ToUnixTimeMilliseconds()
                        ),
                    parsed.GetValue(count) ?? CountDefault
                );
                return PrintAsync(parsed, events.ToJson, page =>
                {
                    FleetText.Write(page, events, surroundings.Note);
                    if (parsed.GetValue(open))
                    {
                        FleetText.NoteConditions(chosen, surroundings.Note);
                    }
                });
            }
        );
    }

    private Command Forget()
    {
        var cluster = new Argument<string>("CLUSTER") { Description = "A cluster that no longer publishes" };
        return WithEtcd(
            new("forget", "Remove a retired cluster from the fleet's list. Its log stays in etcd.") { cluster },
            async (parsed, directory, clusters, stop) =>
            {
                var name = Find(clusters, parsed.GetRequiredValue(cluster)).Name;
                if (!await directory.ForgetAsync(name, stop))
                {
                    throw RefusedException.No(
                        $"{name} is still publishing.\n  stop its nodes and wait until it is stale"
                    );
                }

                await PrintAsync(
                    parsed,
                    () => OneMemberJson.Of("forgotten", name).ToJson(),
                    page => page.Line($"removed {name} from the fleet")
                );
            }
        );
    }

    private Task PrintAsync(ParseResult parsed, Func<string> json, Action<Page> text)
    {
        if (asking.IsJson(parsed))
        {
            return surroundings.Out.WriteLineAsync(json());
        }

        text(Page.On(surroundings));
        return Task.CompletedTask;
    }

    private Command WithEtcd(
        Command command,
        Func<ParseResult, FleetDirectory, IReadOnlyList<PublishedCluster>, CancellationToken, Task> run
    )
    {
        var flags = new EtcdFlags();
        flags.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                if (
                    parsed.Tokens.Any(token =>
                        token is { Type: System.CommandLine.Parsing.TokenType.Option, Value: "--node" or "--address" }
                    )
                )
                {
                    throw RefusedException.Usage(
                        "rasctl fleet reads etcd, not a node; use --etcd or --config instead of --node or --address."
                    );
                }

                var settings = flags.Read(parsed);
                using var etcd = new EtcdConnection(settings)
                {
                    Timeout = asking.Within(parsed) / settings.Endpoints.Length,
                };
                try
                {
                    var directory = new FleetDirectory(etcd);
                    var clusters = await directory.ReadAsync(stop);
                    if (clusters.Count == 0)
                    {
                        surroundings.Note(
                            $"no cluster has published under {EtcdKeys.Fleet(settings.Prefix)}; check --etcd-prefix."
                        );
                    }

                    await run(parsed, directory, clusters, stop);
                    return ExitCode.Done;
                }
                catch (EtcdException error)
                {
                    throw RefusedException.No(error.Message);
                }
            }
        );
        return command;
    }
}
