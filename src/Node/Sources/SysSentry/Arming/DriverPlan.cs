using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using ClusterRas.Sentry.Settings;

namespace ClusterRas.Node.Sources;

/// <summary>Works out what the drivers' files should hold.</summary>
/// <param name="BootCounter">The boot counter, carried in the last three digits of the timeouts.</param>
/// <param name="Kinds">The kinds that rasd reports.</param>
internal sealed record DriverPlan(Topology Topology, NodeId Node, int BootCounter, IReadOnlySet<EventKind> Kinds)
{
    private static readonly (DriverFile File, EventKind Kind)[] Switches =
    [
        (DriverFile.Panic, EventKind.Panic),
        (DriverFile.Reboot, EventKind.KernelReboot),
        (DriverFile.PowerOff, EventKind.PowerOff),
        (DriverFile.Oom, EventKind.OutOfMemory),
        (DriverFile.MemoryFault, EventKind.MemoryFault),
        (DriverFile.Link, EventKind.LinkChange),
        (DriverFile.LocalRas, EventKind.LinkChange),
    ];

    private static readonly DriverFile[] Timeouts = [DriverFile.PanicTimeout, DriverFile.RebootTimeout];
    private static readonly DriverFile[] Addresses =
    [
        DriverFile.Cna,
        DriverFile.Eid,
        DriverFile.ClientInfo,
        DriverFile.ServerCna,
    ];

    /// <summary>The jetty that rasd has open; null if it does not use URMA.</summary>
    public JettyId? OwnJetty { get; init; }

    /// <summary>An xalarmd switches local events on and off as subscribers come and go.</summary>
    public bool SharesSwitches { get; init; }

    /// <summary>rasd cannot open the drivers' device, so nobody would ack.</summary>
    public bool LacksDevice { get; init; }

    /// <summary>The values that follow from the topology and the node's options.</summary>
    public Dictionary<DriverFile, string> Configured()
    {
        var node = Topology.FindNode(Node);
        var values = Switches
            .Where(one => !SharesSwitches || one.Kind is EventKind.Panic or EventKind.KernelReboot)
            .ToDictionary(one => one.File, one => node is not null && Kinds.Contains(one.Kind) ? "on" : "off");

        // Only the heartbeat links a peer that was away when the list was written.
        values[DriverFile.Heartbeat] = node is not null && Topology.Ub.Jetty is not null ? "on" : "off";
        if (node is null)
        {
            return values;
        }

        var timeouts = Topology.TimeoutsOf(node);
        values[DriverFile.PanicTimeout] = $"{timeouts.PanicMs ?? BlockingTimeouts.MsDefault}";
        values[DriverFile.RebootTimeout] = $"{timeouts.KernelRebootMs ?? BlockingTimeouts.MsDefault}";
        if (node.Dies[0].HasEid)
        {
            values[DriverFile.Eid] = string.Join(';', node.Dies.Select(die => die.Eid));
        }

        if (Topology.Ub.Jetty is { } jetty)
        {
            values[DriverFile.ClientInfo] = $"{SettingsScript.ServerEids(Topology, node)} {jetty}";
        }

        if (node.Cna is { } cna)
        {
            values[DriverFile.Cna] = $"{cna}";
            values[DriverFile.ServerCna] = SettingsScript.ServerCnas(Topology, node);
        }

        return values;
    }

    /// <summary>The values to write: the configured ones under the saved ones, with the boot counter in the timeouts.</summary>
    public Dictionary<DriverFile, string> Wanted(IReadOnlyDictionary<DriverFile, string> saved)
    {
        var values = Configured();
        foreach (var (file, value) in saved)
        {
            values[file] = value;
        }

        foreach (var file in Timeouts)
        {
            if (Seconds(values.GetValueOrDefault(file)) is > 0 and var seconds)
            {
                values[file] =
                    $"{new ArmedTimeout(Math.Min(seconds, (Limits.WindowMsMax - BootCounter) / 1000), BootCounter).Ms}";
            }
        }

        return values;
    }

    /// <summary>Why the peer list must not be written; null if it may be.</summary>
    public string? PeerListConflict(IReadOnlyDictionary<DriverFile, string> wanted)
    {
        if (wanted.GetValueOrDefault(DriverFile.ClientInfo)?.Split(' ') is not [var lists, var jetty])
        {
            return null;
        }

        var heads = string.Join(';', lists.Split(';').Select(list => list.Split(',')[0]));
        return jetty == $"{OwnJetty}"
                ? $"rasd itself has jetty {jetty} open; give the kernel another, or change rasd_jetty in the topology and restart rasd"
            : !wanted.GetValueOrDefault(DriverFile.Eid, "").StartsWith(heads, StringComparison.Ordinal)
                ? "each server_eid list must start with this node's eid; set --server_eid to match --eid"
            : null;
    }

    /// <summary>Settings that the drivers accept, and with which events may be lost.</summary>
    public IEnumerable<string> Warnings(IReadOnlyDictionary<DriverFile, string> wanted)
    {
        var configured = Configured();
        foreach (
            var file in Addresses.Where(file =>
                configured.TryGetValue(file, out var value) && !Equivalent(file, value, wanted[file])
            )
        )
        {
            yield return $"{file.Path} was set to a value that differs from the topology; rasctl set --reset follows the topology again";
        }

        foreach (
            var (file, _) in Switches.Where(one =>
                wanted.GetValueOrDefault(one.File) == "on" && !Kinds.Contains(one.Kind)
            )
        )
        {
            yield return $"{file.Path} is on, but rasd drops that kind; add it to the events option";
        }

        foreach (var (file, timeout) in Switches.Select(one => one.File).Zip(Timeouts))
        {
            if (wanted[file] == "on" && WhySilent(wanted, timeout) is { } why)
            {
                yield return why;
            }
        }
    }

    /// <summary>Why the kernel would send nothing although its switch is on; null if it would send.</summary>
    public static string? WhySilent(IReadOnlyDictionary<DriverFile, string> values, DriverFile timeout)
    {
        return !Has(DriverFile.Cna) || !Has(DriverFile.Eid)
                ? "the kernel reports no panic or reboot without a CNA and an eid; give this node both in the topology"
            : !Uses(DriverFile.Urma, DriverFile.ClientInfo) && !Uses(DriverFile.Uvb, DriverFile.ServerCna)
                ? "the kernel has no peers on an enabled transport; add a jetty or the peers' CNAs to the topology"
            : Seconds(values.GetValueOrDefault(timeout)) == 0
                ? $"{timeout.Path} is under 1000 ms, so the kernel never sends; raise it"
            : null;

        bool Has(DriverFile file) => values.GetValueOrDefault(file, "").Length > 0;
        bool Uses(DriverFile transport, DriverFile peers) => values.GetValueOrDefault(transport) != "off" && Has(peers);
    }

    /// <summary>Whether two values differ in no more than the order of peers.</summary>
    public static bool Equivalent(DriverFile file, string one, string other)
    {
        return Key(one) == Key(other);

        string Key(string value) =>
            file == DriverFile.ServerCna ? Sorted(value.Split(';'))
            : file == DriverFile.ClientInfo
                ? string.Join(
                    ';',
                    value.Split(';', ' ').Select(list => list.Split(',')).Select(eids => eids[0] + Sorted(eids))
                )
            : value;

        static string Sorted(string[] items) => string.Join(',', items.Order(StringComparer.Ordinal));
    }

    private static int Seconds(string? ms) =>
        int.TryParse(ms, CultureInfo.InvariantCulture, out var value) ? value / 1000 : 0;
}
