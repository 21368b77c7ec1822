using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Serial;

/// <summary>Debian's conmand and ipmi_sim on the switch. Either one holds the guest's serial port.</summary>
internal static class ConsoleServers
{
    public const int SerialPort = 9103;
    public const string BmcPassword = "s3cret;&pw";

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

    public static async Task StartBmcAsync(Cluster cluster)
    {
        await File.WriteAllTextAsync(
            $"{cluster.Home}/lan.conf",
            $"""
            name "bmc"
            set_working_mc 0x20
            startlan 1
            addr {Address} 623
            priv_limit admin
            allowed_auths_admin md5
            guid 0123456789abcdef0123456789abcdef
            endlan
            sol "telnet:127.0.0.1:{SerialPort}" 115200
            user 2 true "ops" "{BmcPassword}" admin 10 md5

            """
        );
        await File.WriteAllTextAsync(
            $"{cluster.Home}/bmc.emu",
            "mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 1 1 1 0x9f 1 1\nmc_enable 0x20\n"
        );
        await File.WriteAllTextAsync(
            $"{cluster.Home}/sol.conf",
            $"CONSOLE name=\"{Guest.Name}\" dev=\"ipmi:{Address}\" ipmiopts=\"U:ops,C:3\"\n"
        );
        await StorePasswordAsync(cluster, BmcPassword);
        cluster.StartServer(
            "ipmi_sim",
            "env",
            "-C",
            cluster.Home,
            "ipmi_sim",
            "-c",
            "lan.conf",
            "-f",
            "bmc.emu",
            "-s",
            ".",
            "-n"
        );
    }

    public static Task StorePasswordAsync(Cluster cluster, string password) =>
        File.WriteAllTextAsync($"{cluster.Home}/conman.pswd", $".* : ops : {password}\n");
}
