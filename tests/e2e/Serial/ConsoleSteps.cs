using System.Text.RegularExpressions;
using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Serial;

/// <summary>Steps that the console scenarios share. Commands go to n1.</summary>
internal static class ConsoleSteps
{
    /// <summary>Runs rasctl in a shell. Returns both outputs and a last line "exit N", with ESC as ^[.</summary>
    public static Task<string> RasctlAsync(this Cluster cluster, string arguments, string input = "true") =>
        Child.RunAsync(
            "sh",
            "-c",
            $"{{ {input} | \"$0\" --topology \"$1\" --node n1 --timeout 60000 {arguments} 2>&1; echo exit $?; }} | cat -v",
            Programs.Rasctl,
            cluster.TopologyPath
        );

    public static async Task ExpectAsync(this Cluster cluster, string arguments, string pattern, int exitCode = 0) =>
        Matches(await cluster.RasctlAsync(arguments), $"{pattern}.*exit {exitCode}$");

    public static Task ExpectSoonAsync(this Cluster cluster, string arguments, string pattern) =>
        Check.EventuallyAsync(() => cluster.ExpectAsync(arguments, pattern));

    public static void Matches(string text, string pattern) =>
        Check.That(
            Regex.IsMatch(text, pattern, RegexOptions.Singleline),
            $"expected /{pattern}/ in: {text[^Math.Min(text.Length, 4000)..]}"
        );

    public static void Lacks(string text, string part) =>
        Check.That(!text.Contains(part, StringComparison.Ordinal), $"unexpected \"{part}\" in: {text}");

    /// <summary>Starts util-linux's getty, as systemd does on a serial console.</summary>
    public static Task StartGettyAsync(this Cluster cluster) => cluster.Guest.StartGettyAsync();

    /// <summary>Waits until a peer has recorded that the guest's "BMC" or "console" is verified, the console with an echo.</summary>
    public static Task WaitVerifiedAsync(this Cluster cluster, string what) =>
        Check.UntilAsync(
            () => cluster.Peers.Any(node => cluster.PeerLog(node).Find(Verified(what)) is not null),
            $"the verification of the guest's {what}"
        );

    public static string Verified(string what) => $"The {what} of {Guest.Name} is verified: (?!.*does not echo)";

    public static async Task StartGettyAsync(this Guest guest)
    {
        await guest.RunAsync("setsid agetty -L 115200 ttyS0 vt100 >/dev/null 2>&1 & echo $! >/run/getty.pid");
        await Check.EventuallyAsync(async () =>
        {
            // Ends the line, which the fixture's log waits for.
            await guest.RunAsync("echo >/dev/ttyS0");
            Check.That(guest.Console.Find("login:") is not null, "no login prompt");
        });
    }

    /// <summary>Keeps the port open without an echo. A closed port takes no input, not even a break.</summary>
    public static Task HoldPortAsync(this Cluster cluster) =>
        cluster.Guest.RunAsync("exec 3</dev/ttyS0; stty -echo <&3; sleep 9999 >/dev/null 2>&1 &");

    public static Task ExpectCauseAsync(this Cluster cluster, Incident incident, string cause) =>
        cluster.ExpectSoonAsync(
            $"events show {incident.Id} --json",
            $"\"cause\":\"[^\"]*{cause}[^\"]*\",\"cause_source\""
        );
}
