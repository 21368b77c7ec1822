using System.Collections.Immutable;
using System.CommandLine;
using ClusterRas.Ctl.Text;
using ClusterRas.Etcd;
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
        AddFlagsTo(command);
    }

    /// <summary>Without <c>--config</c>, for <see cref="ReadFlags"/>.</summary>
    public void AddFlagsTo(Command command)
    {
        foreach (var flag in flags.Values)
        {
            command.Add(flag);
        }
    }

    /// <exception cref="RefusedException">No endpoint is configured, or an option or file is unusable.</exception>
    public EtcdSettings Read(ParseResult parsed)
    {
        var usesDefault =
            Given(parsed)[EtcdOptions.EtcdUrls.Declaration.Name].IsEmpty && File.Exists(NodeFile.PathDefault);
        var path = parsed.GetValue(config) ?? (usesDefault ? NodeFile.PathDefault : null);
        return Read(parsed, path)
            ?? throw Usage("no etcd endpoint: pass --etcd URL, or --config with a node file that sets etcd");
    }

    /// <summary>Reads no node file. Null: no flag is given.</summary>
    /// <exception cref="RefusedException">An option or file is unusable.</exception>
    public EtcdSettings? ReadFlags(ParseResult parsed) => Read(parsed, path: null);

    private ImmutableDictionary<string, ImmutableArray<string>> Given(ParseResult parsed) =>
        flags.ToImmutableDictionary(flag => flag.Key, flag => (parsed.GetValue(flag.Value) ?? []).ToImmutableArray());

    private EtcdSettings? Read(ParseResult parsed, string? path)
    {
        var values = new OptionValues(
            [.. EtcdOptions.All, CoreOptions.Record],
            new(IsAgent: false, path) { Flags = Given(parsed) }
        );
        var settings = EtcdSettings.Read(values);
        if (values.Problems is [var first, ..])
        {
            throw Usage(RasdSettings.Describe(first));
        }

        return settings is not null && EtcdCredentials.Problem(settings) is { } problem
            ? throw Usage(problem)
            : settings;
    }

    private static RefusedException Usage(string message) => RefusedException.Usage(Printable.Of(message));
}
