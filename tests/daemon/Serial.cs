namespace ClusterRas.Daemon.Tests;

/// <summary>
/// Classes that run with no other test beside them: they start five or more nodes, load the CPU, share state within
/// this process, or fail if a node is paused for a second (no election, nobody declared silent, a short window).
/// </summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class Serial;
