using System.Text.Json;
using ClusterRas.E2e.Fixture;

namespace ClusterRas.E2e.Jobs;

/// <summary>The scenarios of <c>./x e2e jobs</c>: what was running when a real kernel crashed, and what its scheduler was told.</summary>
internal static class JobSuite
{
    public const string MountCgroups = "mount -t cgroup2 none /sys/fs/cgroup";

    public static IReadOnlyList<Scenario> All => ScenarioLists.Beside(typeof(JobSuite));

    /// <summary>The peers run the controller, with the settings in schedulers.json.</summary>
    public static ClusterSpec With(string scheduler, Func<Cluster, Task> setupAsync) =>
        new()
        {
            SetupAsync = setupAsync,
            PeerOptions = (cluster, _) =>
                [$"--scheduler={scheduler}", $"--scheduler-config={cluster.Home}/schedulers.json"],
        };

    /// <summary>Shell commands that move the shell into a new cgroup of version 2.</summary>
    public static string Enter(string cgroup) =>
        $"mkdir -p /sys/fs/cgroup{cgroup}; echo $$ >/sys/fs/cgroup{cgroup}/cgroup.procs";

    /// <summary>Waits until the controller has the guest, and has nothing left to do.</summary>
    public static Task AwaitControllerAsync(Cluster cluster) =>
        Check.EventuallyAsync(async () =>
        {
            var status = JsonElement.Parse(
                await cluster.Rasctl.RunAsync("--node", "n1", "--json", "scheduler", "status")
            );
            Check.That(
                status.GetProperty("node").GetString() == "n1"
                    && status.GetProperty("known_count").GetInt32() > 0
                    && status.GetProperty("planned").GetArrayLength() == 0,
                $"the controller is not ready: {status}"
            );
        });

    /// <summary>Waits until <c>events show</c> has a line that matches each pattern, and prints those lines.</summary>
    public static async Task ExpectLinesAsync(Cluster cluster, Incident incident, params string[] patterns)
    {
        string[] found = [];
        await Check.EventuallyAsync(async () =>
        {
            var shown = await cluster.Rasctl.RunAsync("--node", "n1", "events", "show", $"{incident.Id}");
            found =
            [
                .. patterns.Select(pattern =>
                    System.Text.RegularExpressions.Regex.Match(shown, $"(?m)^  {pattern}$").Value
                ),
            ];
            Check.That(!found.Contains(""), $"expected /{string.Join("/ and /", patterns)}/ in:\n{shown}");
        });
        Array.ForEach(found, line => Console.WriteLine($"   {line}"));
    }

    public static async Task ExpectListedAsync(Cluster cluster, string job, string fate) =>
        Check.Contains(
            fate,
            await cluster.Rasctl.RunAsync("--node", "n1", "events", "list", "--job", job),
            $"the incidents of {job}"
        );
}
