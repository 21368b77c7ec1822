using System.CommandLine;

namespace ClusterRas.Ctl.Reference;

/// <summary>The top of <c>rasctl --help</c>: the commands by task, daily ones first.</summary>
internal static class CommandGroups
{
    /// <summary>Each command is in one group, which a test checks.</summary>
    public static (string Title, string[] Commands)[] All { get; } =
    [
        ("See what is wrong", ["status", "health", "events", "nodes", "top", "stats", "audit", "command", "fleet"]),
        ("Plan work and silence notifications", ["maintenance", "mute", "issues", "drain", "transfer"]),
        ("Investigate a node", ["console", "power", "sysrq", "classify", "logs", "scheduler"]),
        ("Check that a crash would be caught", ["doctor", "drill", "notify", "kdump"]),
        ("Set up and change the cluster", ["init", "topology", "config", "pki", "token", "key", "handlers", "cluster"]),
        ("Back up and recover", ["ledger", "recover"]),
        ("Report events, and configure sysSentry's drivers", ["report", "get", "set"]),
        ("About rasctl", ["version", "completion", "man"]),
    ];

    public static void Write(TextWriter output, Command root)
    {
        output.WriteLine($"{root.Description}\n\nUsage:\n  rasctl COMMAND [options]\n  rasctl COMMAND --help");
        foreach (var (title, names) in All)
        {
            output.WriteLine($"\n{title}:");
            foreach (var command in names.Select(name => root.Subcommands.First(child => child.Name == name)))
            {
                var words = string.Join(", ", command.Aliases.Prepend(command.Name));
                output.WriteLine($"  {words, -19}{command.Description?.Split('\n')[0]}");
            }
        }

        output.WriteLine("\nOptions:");
        foreach (var (syntax, description) in new CommandReference(root).Parameters)
        {
            output.WriteLine($"  {syntax, -21}{description}");
        }

        output.WriteLine();
    }
}
