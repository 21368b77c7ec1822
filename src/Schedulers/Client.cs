namespace ClusterRas.Schedulers;

/// <summary>Runs a scheduler's command-line client, and returns its standard output.</summary>
/// <exception cref="SchedulerException">It did not exit with 0.</exception>
internal delegate Task<string> Client(IReadOnlyList<string> arguments, string input, CancellationToken stop);
