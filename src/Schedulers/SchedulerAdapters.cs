namespace ClusterRas.Schedulers;

/// <summary>The adapters of one scheduler, which share its connection.</summary>
public sealed class SchedulerAdapters : IDisposable
{
    private readonly KubernetesApi? api;

    /// <param name="name">slurm or kubernetes.</param>
    public SchedulerAdapters(string name)
    {
        if (name == "slurm")
        {
            Client scontrol = new Tool("scontrol").RunAsync;
            Nodes = new SlurmScheduler(scontrol, TimeProvider.System);
            Workloads = new SlurmJobs(new Tool("squeue").RunAsync, scontrol);
        }
        else
        {
            api = new();
            Nodes = new KubernetesScheduler(api, TimeProvider.System);
            Workloads = new KubernetesPods(api);
        }
    }

    public IScheduler Nodes { get; }

    public IWorkloads Workloads { get; }

    public void Dispose()
    {
        Nodes.Forget();
        api?.Dispose();
    }
}
