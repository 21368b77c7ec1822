using ClusterRas.EtcdE2e;

(string Name, bool Quick, Func<Lab, Task> RunAsync, string Summary)[] scenarios =
[
    ("master-killed", true, MasterScenarios.KilledAsync, "a panic is acked while the master is replaced"),
    ("master-paused", true, MasterScenarios.PausedAsync, "a deposed master resumes and commits nothing stale"),
    ("two-nodes", false, MasterScenarios.TwoNodesAsync, "each of two nodes acks the panic of its master"),
    ("fifteen-of-sixteen", true, MasterScenarios.FifteenAsync, "15 of 16 nodes panic at once and all are acked"),
    (
        "partition",
        false,
        MasterScenarios.PartitionAsync,
        "an isolated master yields; a node alive in etcd is not silent"
    ),
    (
        "commands",
        false,
        MasterScenarios.CommandsAsync,
        "transfer, drain, outages, topology changes; voter commands refuse"
    ),
    ("etcd-leader-killed", false, OutageScenarios.LeaderAsync, "etcd's leader is killed, and then a member hangs"),
    ("etcd-away", true, OutageScenarios.AwayAsync, "no ack without etcd; the outbox is delivered afterwards"),
    ("unknown-outcome", true, OutageScenarios.UnknownOutcomeAsync, "etcd commits, but its answer is lost"),
    ("quota", false, OutageScenarios.QuotaAsync, "another client fills etcd's quota"),
    ("compaction", true, DataScenarios.CompactionAsync, "snapshots, compacted history and low request limits"),
    ("migration", true, DataScenarios.MigrationAsync, "an embedded cluster moves to etcd with its incidents"),
    ("data-loss", false, DataScenarios.DataLossAsync, "a rolled-back, damaged or foreign log is refused"),
    ("ledger-lost", false, DataScenarios.LedgerLostAsync, "lost ledgers reload from etcd, or wait if it is empty"),
    ("tls-auth", true, SecurityScenario.RunAsync, "mutual TLS, passwords, lost tokens and wrong credentials"),
];

if (args is ["--list"])
{
    foreach (var scenario in scenarios)
    {
        Console.WriteLine($"{scenario.Name, -21}{(scenario.Quick ? "quick" : ""), -7}{scenario.Summary}");
    }

    return 0;
}

// The fixture reconfigures the network it runs in, so that must never be the host's.
if (args is not [var name, var home] || Environment.ProcessId != 1)
{
    await Console.Error.WriteLineAsync("start this program with ./x e2e etcd, which gives it private namespaces");
    return 2;
}

// The calling script holds standard input open for as long as it lives.
new Thread(() =>
{
    Console.In.ReadToEnd();
    Environment.Exit(130);
})
{
    IsBackground = true,
}.Start();

// The end of the namespaces ends every process that a scenario has started.
try
{
    var lab = new Lab(home);
    await scenarios.Single(scenario => scenario.Name == name).RunAsync(lab).WaitAsync(TimeSpan.FromMinutes(8));
    await lab.VerifyAsync();
    return 0;
}
catch (Exception error)
{
    Console.WriteLine(error);
    return 1;
}
