using System.Diagnostics;
using ClusterRas.E2e.Fixture;
using ClusterRas.E2e.Panic;

namespace ClusterRas.E2e.Jobs;

/// <summary>Kubernetes' real API server, controllers and scheduler. The kubelets are stand-ins: the test makes the pod's cgroup in the guest.</summary>
internal static class KubernetesScenarios
{
    public static IReadOnlyList<Scenario> All =>
        [
            new("kubernetes", "a pod's system call crashes the kernel, and its StatefulSet replaces it", RunAsync)
            {
                Guest = new() { HostPackages = ["etcd-server", "openssl", "jq"], NeedsKubernetes = true },
                Cluster = JobSuite.With("kubernetes", StartServersAsync),
                EndsCluster = true,
            },
        ];

    private static async Task StartServersAsync(Cluster cluster)
    {
        await File.WriteAllTextAsync(Path.Combine(cluster.Home, "schedulers.json"), """{"evict": true}""");
        Environment.SetEnvironmentVariable("KUBECONFIG", Path.Combine(cluster.Home, "clusterras.kubeconfig"));
        Environment.SetEnvironmentVariable("HOME", cluster.Home);
        var script = Path.Combine(Programs.Root, "tests/e2e/Jobs/control-plane");
        var log = cluster.StartServer(
            "kubernetes",
            "env",
            "-C",
            cluster.Home,
            script,
            Network.Address(Network.Router, 0)
        );
        await Check.UntilAsync(() => log.Find("^ready$") is not null, "Kubernetes");
    }

    private static async Task<Outcome> RunAsync(Cluster cluster)
    {
        await PanicSuite.ReadyAsync(cluster);
        await JobSuite.AwaitControllerAsync(cluster);
        var uid = await KubeAsync("get", "pod", "db-0", "--output=jsonpath={.metadata.uid}");
        var cgroup =
            $"/kubepods.slice/kubepods-besteffort.slice/kubepods-besteffort-pod{uid.Replace('-', '_')}.slice/cri-containerd-{new string('a', 64)}.scope";
        var pods = cluster.StartServer(
            "pods",
            "kubectl",
            $"--kubeconfig={cluster.Home}/admin.kubeconfig",
            "get",
            "pods",
            "--watch",
            """--output=jsonpath={.metadata.name} {.spec.nodeName}{"\n"}"""
        );
        await Check.UntilAsync(() => pods.Find("^db-0 n3$") is not null, "the watch of pods");
        File.Delete(Path.Combine(cluster.Home, "n3.alive"));
        var crash = Trigger.Null with
        {
            Command = $"{JobSuite.MountCgroups}; {JobSuite.Enter(cgroup)}; {Trigger.Null.Command}",
        };
        var outcome = await crash.RunAsync(cluster);

        var incident = outcome.Incident;
        await Check.UntilAsync(() => pods.Find("^db-0 n2$") is not null, "the replacement");
        var replaced = DateTimeOffset.UtcNow - Stopwatch.GetElapsedTime(pods.ArrivalOf("^db-0 n2$"));
        var took = replaced - DateTimeOffset.FromUnixTimeMilliseconds(incident.OpenedUnixMs!.Value);
        Console.WriteLine(
            $"     panic to the replacement pod, with the proof of death: {took.TotalSeconds:0.0} s (stand-in kubelets)"
        );
        await Check.UntilAsync(
            () => cluster.PeerLog(1).Find("out of service.*deleted 2 of its pods") is not null,
            "the eviction"
        );
        await JobSuite.ExpectLinesAsync(
            cluster,
            incident,
            @"running +pod default/db-0 of StatefulSet/db: modprobe \(pid \d+, uid 0\)",
            "lost +2 pods: pod default/cache-0 of StatefulSet/cache, pod default/db-0 of StatefulSet/db"
        );
        await JobSuite.ExpectListedAsync(cluster, "db-0", "was running on the crashing CPU");
        await JobSuite.ExpectListedAsync(cluster, "default/cache-0", "lost with the node");
        await Check.EventuallyAsync(async () =>
            Check.Contains(
                $"ClusterRas incident {incident.Id} on n3: panic",
                await KubeAsync("get", "events", $"--field-selector=involvedObject.uid={uid},reason=NodeCrashed"),
                "the pod's Event"
            )
        );
        return outcome;

        Task<string> KubeAsync(params string[] arguments) =>
            Child.RunAsync(["kubectl", $"--kubeconfig={cluster.Home}/admin.kubeconfig", .. arguments]);
    }
}
