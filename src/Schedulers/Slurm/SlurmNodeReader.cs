namespace ClusterRas.Schedulers;

/// <summary>Reads nodes with <c>scontrol show</c>. Those that are asked for together share one host list. Thread-safe.</summary>
internal sealed class SlurmNodeReader
{
    private readonly Client scontrol;
    private readonly SharedCall<string, ILookup<string, SlurmNode>> reading;

    public SlurmNodeReader(Client scontrol) => (this.scontrol, reading) = (scontrol, new(ReadAsync));

    public async Task<IReadOnlyList<SlurmNode>> ListAsync(CancellationToken stop) =>
        SlurmNode.Parse(await scontrol(["--all", "show", "nodes"], "", stop));

    /// <summary>As it is after this call began; null: Slurm has no such node.</summary>
    public async Task<SlurmNode?> ReadAsync(string name, CancellationToken stop) =>
        (await reading.JoinAsync(name, stop))[name].FirstOrDefault();

    public async Task<ILookup<string, SlurmNode>> ReadAsync(IReadOnlyList<string> names, CancellationToken stop)
    {
        IReadOnlyList<SlurmNode> nodes;
        try
        {
            nodes = SlurmNode.Parse(await scontrol(["--all", "show", "node", string.Join(',', names)], "", stop));
        }
        catch (SchedulerException error)
            when (names is [var name] && error.Message.EndsWith($"{name} not found", StringComparison.Ordinal))
        {
            nodes = [];
        }
        catch (SchedulerException error)
            when (names.Count > 1 && !error.Message.Contains("slurm_load_node", StringComparison.Ordinal))
        {
            // slurmctld has answered, but one missing node fails the whole command.
            nodes = await ListAsync(stop);
        }

        return nodes.ToLookup(static node => node.Name);
    }
}
