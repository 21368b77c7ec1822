using System.CommandLine;
using ClusterRas.Ctl.Text;
using ClusterRas.Etcd;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Commands;

/// <summary>The flags of a command that talks to etcd: those of rasd, over the values in a node file.</summary>
internal sealed class EtcdFlags
{
    private readonly Option<string?> config = new("--config")
    {
        HelpName = "FILE",
        Description = $"A node file with the etcd options. Default, without --etcd: {NodeFile.PathDefault}",
    };

    private readonly Dictionary<string, Option<string[]>> flags = EtcdOptions.All.ToDictionary(
        option => option.Name,
        option => new Option<string[]>(option.Flag)
        {
            HelpName = option.CommandLine.Split(' ')[1],
            Description = char.ToUpperInvariant(option.What[0]) + option.What.Split(';')[0][1..],
            Arity = option.Kind == NodeOptionKind.Texts ? ArgumentArity.OneOrMore : ArgumentArity.ExactlyOne,
            CustomParser = result => [.. result.Tokens.Select(token => token.Value)],
        }
    );

    public void AddTo(Command command)
    {
        command.Add(config);
        foreach (var flag in flags.Values)
        {
            command.Add(flag);
        }
    }

    /// <exception cref="RefusedException">No endpoint is configured, or an option or file is unusable.</exception>
    public EtcdSettings Read(ParseResult parsed)
    {
        string[] Given(string name) => flags.TryGetValue(name, out var flag) ? parsed.GetValue(flag) ?? [] : [];

        var path =
            parsed.GetValue(config)
            ?? (Given("etcd").Length == 0 && File.Exists(NodeFile.PathDefault) ? NodeFile.PathDefault : null);
        var file = path is null ? null : ReadFile(path);
        IEnumerable<string> Values(string name) =>
            Given(name).Length > 0 || file is null
                ? Given(name)
                : file
                    .Values.GetValueOrDefault(name, [])
                    .Select(one =>
                        NodeOption.Of(name).Kind == NodeOptionKind.Path
                            ? Path.Combine(Path.GetDirectoryName(path) ?? "", one.Value)
                            : one.Value
                    );

        var settings =
            EtcdSettings.Read(
                Values,
                (name, fault, expected) =>
                    throw Usage(
                        $"{(Given(name).Length > 0 ? flags[name].Name : $"{path}: {name}")} {fault}; expected {expected}"
                    )
            ) ?? throw Usage("no etcd endpoint: pass --etcd URL, or --config with a node file that sets etcd");
        return EtcdCredentials.Problem(settings) is { } problem ? throw Usage(problem) : settings;
    }

    private static NodeFile ReadFile(string path)
    {
        if (InputFile.Refusal(path, out var bytes) is { } refusal)
        {
            throw Usage($"cannot read \"{path}\": {refusal}");
        }

        var (file, problems) = NodeFileReader.Read(bytes, path);
        return problems is [var first, ..] ? throw Usage(first.ToString()) : file;
    }

    private static RefusedException Usage(string message) => RefusedException.Usage(Printable.Of(message));
}
