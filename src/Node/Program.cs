using System.CommandLine;
using ClusterRas.Local;
using ClusterRas.Node;
using ClusterRas.Storage;

if (args is ["agent", ..])
{
    return AgentProgram.Run(args);
}

var root = new RootCommand(
    "The ClusterRas daemon: reports this node's panics, reboots and other events to the cluster."
);
var commandLine = new NodeCommandLine(root);
var restore = new Option<string?>("--restore")
{
    HelpName = "BACKUP",
    Description = "Restore this node's ledger from a backup, give it a new disk id, and exit.",
};
var check = new Option<bool>("--check") { Description = "Check the options and the topology, and exit." };
root.Add(restore);
root.Add(check);
root.Add(AgentProgram.Describe());
root.SetAction(async parsed =>
{
    var (options, problems) = NodeOptionsReader.Read(commandLine.Read(parsed), parsed.GetValue(check));
    if (options is null)
    {
        foreach (var problem in problems)
        {
            await Console.Error.WriteLineAsync($"rasd: {problem}");
        }

        return 2;
    }

    if (parsed.GetValue(check))
    {
        foreach (var warning in options.TopologyWarnings)
        {
            await Console.Error.WriteLineAsync($"rasd: {warning}");
        }

        return 0;
    }

    return parsed.GetValue(restore) is { } copy ? await RestoreAsync(options, copy) : await Daemon.RunAsync(options);
});

return await NodeCommandLine.RunAsync(root, args);

static async Task<int> RestoreAsync(NodeOptions options, string copy)
{
    try
    {
        var (state, contents, warning) = BackupRestore.Run(copy, options);
        if (warning is not null)
        {
            await Console.Error.WriteLineAsync($"rasd: {warning}");
        }

        await Console.Out.WriteLineAsync(
            contents is null
                ? "The backup has only the ledger, without the archive and attachment text."
                : $"Restored the archive and {contents.TextCount} attachment texts."
                    + (contents.MissingTextCount > 0 ? $" The backup lacks {contents.MissingTextCount} more." : "")
        );
        await Console.Out.WriteLineAsync(
            $"Restored the ledger of cluster {state.HardState.Cluster} on {options.Node.Name}, with disk id {state.Disk}: start rasd"
        );
        return 0;
    }
    catch (LedgerException error)
    {
        await Console.Error.WriteLineAsync($"rasd: {error.Message}");
        return 1;
    }
}
