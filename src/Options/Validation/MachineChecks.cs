using System.Collections.Immutable;
using System.Runtime.InteropServices;
using System.Text;
using ClusterRas.Fabric;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Options;

/// <summary>The second stage of validation: what depends on the machine. rasd refuses its problems; rasctl config check shows them as notes.</summary>
public static class MachineChecks
{
    private const int WriteOk = 2;

    /// <summary>Adds to the problems of the settings, and returns what it has read.</summary>
    public static (Guid BootId, ImmutableArray<ImmutableArray<byte>> Keys) Run(RasdSettings settings)
    {
        var values = settings.Values;
        if (values.IsFileIntact)
        {
            CheckHostName(settings);
        }

        if (File.Exists(settings.DataFolder))
        {
            values.RefuseHere(
                settings.IsAgent ? AgentFile.Data.Declaration : CoreOptions.Data.Declaration,
                $"\"{settings.DataFolder}\" is a file"
            );
        }

        if (!settings.Input.IsReload && Path.Exists(values.Get(CoreOptions.Record)))
        {
            values.RefuseHere(CoreOptions.Record, $"\"{values.Get(CoreOptions.Record)}\" already exists");
        }

        if (!Directory.Exists(values.Get(CoreOptions.SentryRoot)))
        {
            values.RefuseHere(CoreOptions.SentryRoot, $"\"{values.Get(CoreOptions.SentryRoot)}\" is not a directory");
        }

        foreach (var (name, program) in settings.Handlers.Select(one => (one.Name.Value, one.Command[0])))
        {
            if (!File.Exists(program.Value))
            {
                values.Add(
                    program.At,
                    CheckOnNode,
                    $"handler {name}: no program {program.Value}",
                    "the path of an executable file"
                );
            }
        }

        return (ReadBootId(values), settings.IsAgent ? [] : ReadKeys(values));
    }

    /// <summary>The same for a checker that loads no certificates: it only looks whether they, and the programs of checks and collectors, exist.</summary>
    public static void Preview(RasdSettings settings)
    {
        _ = Run(settings);
        var values = settings.Values;
        NodeOption[] files =
        [
            CoreOptions.Tls,
            .. EtcdOptions.All.Where(option => option.Kind == NodeOptionKind.Path),
            AgentFile.Ca,
        ];
        var programs = values
            .Items(ConditionOptions.ChecksOption)
            .Select(one => one.Text with { Value = one.Value.Command[0] })
            .Concat(
                values
                    .Items(ConditionOptions.CollectorsOption)
                    .Select(one => one.Text with { Value = one.Value.Command[0] })
            );
        foreach (var path in files.Select(values.TextOf).OfType<Located<string>>().Concat(programs))
        {
            if (!Path.Exists(path.Value))
            {
                values.Add(path.At, CheckOnNode, $"not found on this machine: {path.Value}", "it to exist on the node");
            }
        }
    }

    /// <summary>For <c>rasd --check</c>: what a starting server finds when it creates its data directory and its recording.</summary>
    public static void CheckNewFiles(RasdSettings settings)
    {
        if (settings.DataFolder is not { } folder || File.Exists(folder))
        {
            return;
        }

        var data = Path.GetFullPath(folder);
        Check(CoreOptions.Data, data);
        if (settings.Values.Get(CoreOptions.Record) is { } record)
        {
            Check(CoreOptions.Record, Path.GetDirectoryName(Path.GetFullPath(record)) ?? "/");
        }

        void Check(NodeOption option, string directory)
        {
            // rasd creates the data directory and its parents, and no others.
            while (!Path.Exists(directory) && $"{data}/".StartsWith($"{directory}/", StringComparison.Ordinal))
            {
                directory = Path.GetDirectoryName(directory) ?? "/";
            }

            if (!Directory.Exists(directory) || Access(Encoding.UTF8.GetBytes(directory + '\0'), WriteOk) != 0)
            {
                settings.Values.RefuseHere(option, $"cannot be written in {directory}", "a writable directory there");
            }
        }
    }

    [DllImport("libc", EntryPoint = "access")]
    private static extern int Access(byte[] path, int mode);

    private static void CheckHostName(RasdSettings settings)
    {
        var values = settings.Values;
        if (settings is { HostName: { } host, Topology: { } topology, Node: null } && !values.IsSet(CoreOptions.Node))
        {
            values.RefuseHere(
                CoreOptions.Node,
                $"is not set, and this machine's name \"{host}\" is not in {settings.TopologyPath}",
                $"one of {string.Join(", ", topology.Nodes.Select(node => node.Name))}"
            );
        }

        if (
            settings is { IsAgent: true, HostName: { } own }
            && !values.IsSet(AgentFile.Name)
            && !DnsLabel.IsValid(HostName.FirstLabel(own))
        )
        {
            values.RefuseHere(
                AgentFile.Name,
                $"is not set, and this machine's name {Spelling.Shown(own)} is not usable"
            );
        }
    }

    private static Guid ReadBootId(OptionValues values)
    {
        var path = values.Get(CoreOptions.BootIdFile);
        var refusal = InputFile.Refusal(path, out var content);

        if (!Guid.TryParseExact(Encoding.ASCII.GetString(content).Trim(), "D", out var id))
        {
            values.RefuseHere(
                CoreOptions.BootIdFile,
                refusal is null ? $"\"{path}\" holds no boot id" : $"\"{path}\" cannot be read: {refusal}"
            );
        }

        return id;
    }

    private static ImmutableArray<ImmutableArray<byte>> ReadKeys(OptionValues values)
    {
        const string Usual = ClusterKeyFile.PathDefault;
        if ((values.Get(CoreOptions.ClusterKey) ?? (Path.Exists(Usual) ? Usual : null)) is { } path)
        {
            var (keys, error) = ClusterKeyFile.Read(path);
            if (error is not null)
            {
                values.RefuseHere(CoreOptions.ClusterKey, $"is not usable: {error}", "a cluster key");
            }

            return keys;
        }

        var source = values.Get(CoreOptions.Sources)?.FirstOrDefault(name => name is "module" or "kdump");
        if (source is not null || values.IsSet(CoreOptions.Tls))
        {
            values.RefuseHere(
                source is null ? CoreOptions.Tls.Declaration : CoreOptions.Sources.Declaration,
                $"{source} needs a cluster key".TrimStart(),
                $"--cluster-key, or {Usual}: run \"rasctl key create {Usual}\" once and copy the file to every node"
            );
        }

        return [];
    }
}
