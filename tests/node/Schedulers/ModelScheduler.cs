using ClusterRas.Schedulers;

namespace ClusterRas.Node.Tests.Schedulers;

/// <summary>One node of a model scheduler, which the real adapter drives through commands or requests.</summary>
internal abstract class ModelNode(string name)
{
    public string Name => name;

    public abstract bool TakesWork { get; }

    /// <summary>"incident", "condition", or null.</summary>
    public abstract string? Mark { get; }

    /// <summary>An administrator has taken it out of service, and has not undone that.</summary>
    public bool IsHeld { get; protected set; }

    public bool HasRebootOrder { get; protected set; }

    public bool HasJob { get; set; }

    /// <summary>Something that an administrator or the scheduler itself does.</summary>
    public abstract string Disturb(Random random);

    /// <summary>Jobs end, and reboots that were ordered take place.</summary>
    public abstract void Settle();
}

internal abstract class ModelScheduler
{
    public abstract IReadOnlyList<ModelNode> Nodes { get; }

    /// <summary>Returns what the client would print.</summary>
    public abstract string Run(IReadOnlyList<string> arguments, string input);

    /// <summary>An administrator's command line.</summary>
    public void RunByHand(string command) => Run(command.Split(' ')[1..], "");

    public abstract IScheduler Adapt(Client client);
}
