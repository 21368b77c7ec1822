using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Setup;
using ClusterRas.Ctl.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Evidence.ConmanFiles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.ConmanSetup;

/// <summary><c>rasctl console check PATH...</c>.</summary>
internal sealed class ConsoleCheckCommand(AskingOptions asking, Surroundings surroundings)
{
    private const int DaemonsAtOnce = 8;

    private readonly Argument<string[]> paths = new("PATH")
    {
        Description = "conman.conf files, or directories of *.conf",
        Arity = ArgumentArity.OneOrMore,
    };
    private readonly Option<string?> inventory = new("--inventory")
    {
        Description = "Expect these consoles. Default: one per node of the topology, if there is one",
        HelpName = "FILE",
    };
    private readonly Option<string?> server = new("--server")
    {
        Description = "Where the daemons run. Default: this machine",
        HelpName = "HOST",
    };
    private readonly Option<bool> offline = new("--offline") { Description = "Check only the files" };

    public static ((string, string)[], string) Help =>
        (
            [
                ("rasctl console check /etc/conman.conf", "one daemon against the topology"),
                ("rasctl console check /etc/conman.d --inventory consoles.csv", "all daemons of a plan"),
            ],
            "Exits with 1 if it finds more than warnings."
        );

    public Command Create()
    {
        var command = new Command("check", "Find missing, doubled and disconnected consoles.")
        {
            paths,
            inventory,
            server,
            offline,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var (files, findings) = (new List<(string Path, ConmanConf Conf)>(), new List<ConsoleFinding>());
        SetupFiles.Run(() =>
        {
            files.AddRange(
                parsed
                    .GetRequiredValue(paths)
                    .SelectMany(Expand)
                    .Select(path => (path, ConmanConf.Load(path)))
                    .DistinctBy(file => Path.GetFullPath(file.path))
            );
            findings.AddRange(ConsoleFindings.Of(files));
            findings.AddRange(
                Missing(parsed, files.SelectMany(file => file.Conf.Consoles).Select(console => console.Name))
            );
        });
        foreach (var batch in parsed.GetValue(offline) ? [] : files.Chunk(DaemonsAtOnce))
        {
            var results = await Task.WhenAll(batch.Select(file => ProbeAsync(parsed, file.Path, file.Conf, stop)));
            findings.AddRange(results.SelectMany(result => result));
        }

        var (consoles, errors) = (
            files.Sum(file => file.Conf.Consoles.Count),
            findings.Count(finding => finding.IsError)
        );
        if (asking.IsJson(parsed))
        {
            surroundings.Out.WriteLine(ConsoleCheckJson.Of(consoles, findings).ToJson());
        }
        else
        {
            var page = Page.On(surroundings);
            findings.ForEach(one =>
                page.Line(
                    Printable.Of(
                        $"{one.Where}: {one.Kind}: {(one.Console.Length > 0 ? $"{one.Console}: " : "")}{one.Message}"
                    )
                )
            );
            page.Line(
                $"Consoles: {consoles}, errors: {errors}, warnings: {findings.Count - errors}.{(parsed.GetValue(offline) ? " No daemon was asked." : "")}"
            );
        }

        return errors == 0 ? ExitCode.Done : ExitCode.Refused;
    }

    private static IEnumerable<string> Expand(string path) =>
        !Directory.Exists(path) ? [path]
        : Directory.GetFiles(path, "*.conf") is { Length: > 0 } files ? files.Order(StringComparer.Ordinal)
        : throw new IOException($"{path} has no *.conf file");

    private IEnumerable<ConsoleFinding> Missing(ParseResult parsed, IEnumerable<string> names)
    {
        var source = parsed.GetValue(inventory) ?? asking.TopologyPath(parsed, surroundings);
        IEnumerable<string> missing = [];
        if (parsed.GetValue(inventory) is not null)
        {
            missing = ConsoleInventory.Load(source, passwords: null).Select(console => console.Name).Except(names);
        }
        else if (
            File.Exists(source)
            || !string.IsNullOrEmpty(asking.NamedTopologyPath(parsed) ?? surroundings.TopologyVariable)
        )
        {
            var topology = TopologyLoader.LoadToAsk(source, "correct --topology, or give --inventory");
            missing = topology
                .Nodes.Select(node => node.Name)
                .Except(names.Select(name => topology.FindHost(name)?.Name ?? ""));
        }

        return missing.Select(name => new ConsoleFinding("missing", name, source, "no file has a console for it"));
    }

    private async Task<List<ConsoleFinding>> ProbeAsync(
        ParseResult parsed,
        string path,
        ConmanConf conf,
        CancellationToken stop
    )
    {
        using var probe = HostPort.TryParse($"{parsed.GetValue(server) ?? "127.0.0.1"}:{conf.Port}", out var address)
            ? new ConmandProbe(address, asking.Within(parsed))
            : throw RefusedException.Usage(
                "--server takes a host name or IPv4 address; the ports come from the files."
            );
        return await probe.RunAsync(path, conf, stop);
    }
}
