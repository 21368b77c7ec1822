using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.Doctor;

/// <summary>A network manager, and how a crash kernel can wait for it.</summary>
/// <param name="Unit">Null: udev starts it in every boot.</param>
/// <param name="WaitUnit">The name, without its suffix, of its own unit that delays network-online.target.</param>
/// <param name="WaitForAny">Ends when one link is up, or after 30 s.</param>
/// <param name="WaitForAll">Ends when all links are up, or after 60 s.</param>
internal sealed partial record NetworkService(
    string Name,
    string? Unit,
    string WaitUnit,
    string WaitForAny,
    string WaitForAll
)
{
    private const string NetworkdWait = "/lib/systemd/systemd-networkd-wait-online";
    private const string AddressWait =
        "/usr/bin/timeout 30 sh -c 'until ip -o address show up scope global | grep -q .; do sleep 1; done'";

    public static readonly NetworkService Networkd = new(
        "systemd-networkd",
        "systemd-networkd.service",
        "systemd-networkd-wait-online",
        $"{NetworkdWait} --any --timeout=30",
        $"{NetworkdWait} --timeout=60"
    );

    public static readonly NetworkService NetworkManager = new(
        "NetworkManager",
        "NetworkManager.service",
        "NetworkManager-wait-online",
        "/usr/bin/nm-online --quiet --timeout=30",
        "/usr/bin/nm-online --quiet --wait-for-startup --timeout=60"
    );

    public static readonly NetworkService Ifupdown = new(
        "ifupdown",
        "networking.service",
        "ifupdown-wait-online",
        AddressWait,
        "/usr/bin/timeout 60 systemctl start networking.service"
    );

    // It only watches: systemd would kill a DHCP client that ifup started from here.
    public static readonly NetworkService Hotplug = new(
        "ifupdown (allow-hotplug)",
        null,
        Ifupdown.WaitUnit,
        AddressWait,
        "/usr/bin/timeout 60 sh -c 'for name in $$(ifquery --list --allow=hotplug); do until ip -o address show dev $$name scope global | grep -q .; do sleep 1; done; done'"
    );

    public static NetworkService[] All => [Networkd, NetworkManager, Ifupdown, Hotplug];

    /// <summary>Those that configure an interface in a normal boot. Being installed is not enough.</summary>
    public static List<NetworkService> InUse(HostFiles files, UnitFiles units)
    {
        List<NetworkService> found = [];
        if ((Networkd.Runs(units) && HasNetworkFile(files)) || (units.CanStart(Networkd.Unit!) && AwaitsNetplan(files)))
        {
            found.Add(Networkd);
        }

        if (NetworkManager.Runs(units))
        {
            found.Add(NetworkManager);
        }

        // Most Debian systems enable networking.service, often for the loopback alone.
        var classes = InterfacesFile.Classes(files);
        var isSwitchedOff = ConfiguresNothing().IsMatch(files.Text("/etc/default/networking") ?? "");
        if (classes.Contains("auto") && Ifupdown.Runs(units) && !isSwitchedOff)
        {
            found.Add(Ifupdown);
        }

        if (classes.Contains("hotplug") && units.CanStart("ifup@.service"))
        {
            found.Add(Hotplug);
        }

        return found;
    }

    public bool Runs(UnitFiles units) => Unit is not null && units.Runs(Unit);

    /// <summary>The unit is its wait-online unit, or an instance of that for one interface.</summary>
    public bool IsWaitUnit(string unit) => unit.Split('@', '.')[0] == WaitUnit;

    // systemd's own 80-*.network files are for containers and tunnels.
    private static bool HasNetworkFile(HostFiles files)
    {
        string[] prefixes = ["/etc", "/run", "/usr/local/lib", "/usr/lib", "/lib"];
        return prefixes
            .SelectMany(prefix => files.List($"{prefix}/systemd/network", "*.network"))
            .Where(path => !path.Contains("/lib/systemd/network/80-", StringComparison.Ordinal))
            .Any(path => !StartsNoLink().IsMatch(ReadIfAllowed(files, path)));
    }

    // Files with secrets are private to root.
    private static string ReadIfAllowed(HostFiles files, string path)
    {
        try
        {
            return File.ReadAllText(files.Resolve(path));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>In an image, netplan's generator has not yet enabled and configured systemd-networkd.</summary>
    private static bool AwaitsNetplan(HostFiles files)
    {
        if (files.Exists(UnitFiles.Generated))
        {
            return false;
        }

        var yaml = string.Join('\n', files.List("/etc/netplan", "*.yaml").Select(files.Text));
        return NetplanDevices().IsMatch(yaml) && !NetplanRendersElsewhere().IsMatch(yaml);
    }

    [GeneratedRegex(@"^\s*CONFIGURE_INTERFACES=[""']?no\b", RegexOptions.Multiline)]
    private static partial Regex ConfiguresNothing();

    [GeneratedRegex(
        @"^\s*(ActivationPolicy\s*=\s*(manual|down|always-down)|Unmanaged\s*=\s*(yes|true))\b",
        RegexOptions.Multiline
    )]
    private static partial Regex StartsNoLink();

    [GeneratedRegex(@"^[^#\n]*\b(ethernets|bonds|bridges|vlans)""?:", RegexOptions.Multiline)]
    private static partial Regex NetplanDevices();

    [GeneratedRegex(@"^[^#\n]*\brenderer\W+NetworkManager", RegexOptions.Multiline)]
    private static partial Regex NetplanRendersElsewhere();
}
