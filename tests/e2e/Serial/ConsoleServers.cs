using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Serial;

/// <summary>Debian's conmand and ipmi_sim on the switch. Either one holds the guest's serial port.</summary>
internal static class ConsoleServers
{
    public const int SerialPort = 9103;
    public const string BmcPassword = SimulatedBmc.Password;

    public static string Address => Network.Address(Network.Router, 0);

    public static async Task StartConmandAsync(Cluster cluster)
    {
        await File.WriteAllTextAsync(
            $"{cluster.Home}/conman.conf",
            $"""
            SERVER loopback=off tcpwrappers=off logdir="{cluster.Home}" pidfile="{cluster.Home}/conmand.pid"
            GLOBAL log="%N.log" logopts="timestamp"
            CONSOLE name="{Guest.Name}" dev="127.0.0.1:{SerialPort}"

            """
        );
        var log = cluster.StartServer("conmand", "/usr/sbin/conmand", "-F", "-c", $"{cluster.Home}/conman.conf");
        await cluster.Guest.WaitAsync(log, "connected to");
    }

    public static Task SignalConmandAsync(Cluster cluster, string signal) =>
        Child.RunAsync("sh", "-ec", $"kill -{signal} $(cat \"$0\")", $"{cluster.Home}/conmand.pid");

    public static async Task RestartConmandAsync(Cluster cluster)
    {
        await SignalConmandAsync(cluster, "TERM");
        await Check.EventuallyAsync(async () =>
            Check.Equal("", await Child.RunAsync("ss", "-Htl", "sport = 7890"), "conmand's listener")
        );
        await StartConmandAsync(cluster);
    }

    public static SimulatedBmc BmcOf(Cluster cluster) => new(cluster.Home, Address, 623);

    public static string[] BmcOptions(Cluster cluster) =>
        [$"--sol-consoles={cluster.Home}/sol.conf", $"--sol-passwords={cluster.Home}/conman.pswd"];

    public static async Task StartBmcAsync(Cluster cluster)
    {
        var bmc = BmcOf(cluster);
        cluster.StartServer("ipmi_sim", bmc.Prepare(SerialPort));
        await StorePasswordAsync(cluster, BmcPassword);
        await File.WriteAllTextAsync($"{cluster.Home}/sol.conf", bmc.ConsoleLine(Guest.Name));
    }

    public static Task StorePasswordAsync(Cluster cluster, string password) =>
        File.WriteAllTextAsync($"{cluster.Home}/conman.pswd", $".* : ops : {password}\n");
}
