namespace ClusterRas.Fabric;

/// <summary>The names of one event kind or close reason.</summary>
/// <param name="Number">Its number in the protocol and the API.</param>
/// <param name="Word">For programs, options and flags. It never changes.</param>
/// <param name="Text">For people.</param>
/// <param name="Console">In the console's JSON, metrics and traces. It never changes.</param>
/// <param name="Notification">In the summary of a notification.</param>
/// <param name="Verb">What the node did, in the title of an incident.</param>
public sealed record IncidentName(
    int Number,
    string Word,
    string Text,
    string Console,
    string Notification,
    string Verb = ""
);

/// <summary>The name tables that options, notifications and the fleet summary need. All others are in src/Views.</summary>
public static class IncidentNames
{
    public static readonly IncidentName[] Kinds =
    [
        new(1, "silent", "unresponsive", "silence", "unresponsive", "became unresponsive"),
        new(2, "poweroff", "power-off", "power-off request", "powering off", "was asked to power off"),
        new(3, "reboot", "reboot", "kernel reboot", "kernel reboot", "announced a reboot"),
        new(4, "panic", "panic", "panic", "kernel panic", "panicked"),
        new(5, "oom", "out of memory", "out of memory", "out of memory", "ran out of memory"),
        new(6, "memory", "memory fault", "memory fault", "memory fault", "had a memory fault"),
        new(7, "link", "link change", "link change", "interconnect port changed state", "had a link change"),
        new(8, "condition", "condition", "condition", "condition", "got a condition"),
        new(9, "scheduler", "scheduler", "scheduler", "out of service", "was taken out of service in the scheduler"),
    ];

    /// <summary>The kinds that a source can report, in the order of sysSentry's alarm ids.</summary>
    public static readonly IncidentName[] Reportable = [Kind(2)!, Kind(5)!, Kind(4)!, Kind(3)!, Kind(6)!, Kind(7)!];

    public static readonly IncidentName[] CloseReasons =
    [
        new(1, "rebooted", "rebooted", "rejoined with a new life", "back after a reboot"),
        new(2, "cancelled", "cancelled", "taken back by the node itself", "cancelled by the node"),
        new(3, "contradicted", "kept running", "contradicted: the same life goes on", "the node kept running"),
        new(4, "operator", "resolved by an operator", "closed by an operator", "closed by an operator"),
        new(5, "noted", "informational", "noted, nothing more to come", "the node stayed up"),
        new(6, "heard_again", "responding again", "heard again in the same life", "responding again without a reboot"),
    ];

    /// <summary>Null: no kind has this word.</summary>
    public static IncidentName? Kind(string word) => Array.Find(Kinds, row => row.Word == word);

    /// <summary>Null: only a newer release knows it.</summary>
    public static IncidentName? Kind(int number) => Array.Find(Kinds, row => row.Number == number);

    /// <summary>Null: only a newer release knows it.</summary>
    public static IncidentName? CloseReason(int number) => Array.Find(CloseReasons, row => row.Number == number);
}
