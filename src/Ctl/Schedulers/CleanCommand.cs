using System.CommandLine;
using ClusterRas.Ctl.Text;
using ClusterRas.Schedulers;

namespace ClusterRas.Ctl.Schedulers;

/// <summary><c>rasctl scheduler clean</c>. It talks to Kubernetes only, because it runs when the servers are gone.</summary>
internal static class CleanCommand
{
    public static Command Create(Surroundings surroundings)
    {
        var scheduler = new Argument<string>("SCHEDULER") { Description = "The scheduler to clean: kubernetes." };
        scheduler.AcceptOnlyFromAmong("kubernetes");
        var dryRun = new Option<bool>("--dry-run") { Description = "List what would be removed, and change nothing." };
        var command = new Command(
            "clean",
            "Remove ClusterRas's taints, labels and conditions from all Nodes, after an uninstall.\n"
                + "Failed and unhealthy nodes then get pods again. It uses $KUBECONFIG, /etc/clusterras/kubeconfig or the pod's ServiceAccount."
        )
        {
            scheduler,
            dryRun,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                try
                {
                    await RunAsync(surroundings.Out, parsed.GetValue(dryRun), stop);
                    return ExitCode.Done;
                }
                catch (SchedulerException error)
                {
                    throw RefusedException.No(Printable.Of(error.Message), error);
                }
            }
        );
        return command;
    }

    private static async Task RunAsync(TextWriter output, bool isDryRun, CancellationToken stop)
    {
        using var cleanup = new KubernetesCleanup();
        if (!isDryRun)
        {
            await cleanup.RunAsync((node, traces) => Write(node, $"removed {traces}"), stop);
        }
        else if (await cleanup.FindAsync(stop) is [_, ..] found)
        {
            foreach (var (node, traces) in found)
            {
                Write(node, $"would remove {traces}");
            }

            return;
        }

        await output.WriteLineAsync("No Node has a taint, label or condition of ClusterRas.", CancellationToken.None);

        void Write(string node, string change) => output.WriteLine($"{Printable.Of(node)}: {change}");
    }
}
