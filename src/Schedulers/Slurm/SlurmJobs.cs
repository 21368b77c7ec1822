using System.Security.Cryptography;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>Lists, annotates and holds jobs. Once their node is down, squeue no longer finds them there, and finished ones refuse changes.</summary>
internal sealed partial class SlurmJobs(Client squeue, Client scontrol) : IWorkloads
{
    private const int NodesPerJobMax = 1 << 20;

    private static readonly string[] Fields =
    [
        "JobID",
        "JobArrayID",
        "UserName",
        "StartTime",
        "NodeList",
        "admin_comment",
        "Name",
    ];

    public async Task<ILookup<string, Tenant>> ListAsync(IReadOnlySet<string> nodes, CancellationToken stop)
    {
        // A job's name may hold any text, such as a line that looks like another job's.
        var separator = $"@{RandomNumberGenerator.GetHexString(16)}@";
        var format = string.Join(',', Fields.Select(field => $"{field}:0{separator}"));

        // squeue fetches all jobs even when asked for one node.
        string[] arguments =
        [
            "--all",
            "--noheader",
            "--states=RUNNING,SUSPENDED,CONFIGURING,STOPPED",
            $"--Format={format}",
        ];
        var output = await squeue(arguments, "", stop).ConfigureAwait(false);
        var found = new List<(string Node, Tenant Job)>();
        var byLowerCase = nodes.ToLookup(static node => node.ToLowerInvariant());
        foreach (var record in output.Split(separator).SkipLast(1).Chunk(Fields.Length))
        {
            if (record is not [var number, var name, var user, var start, var list, var comment, var title])
            {
                throw new SchedulerException("cannot read squeue's output");
            }

            var (id, hosts) = (number.Trim(), Expand(list));
            var workload = new Workload(Workload.Job, id)
            {
                Name = name == id ? "" : name,
                Owner = user,
                Title = title,
            };
            var job = new Job(workload, name, comment == "(null)" ? "" : comment)
            {
                SharedRun = hosts.Count > 1 ? $"{id} {start}" : null,
            };
            found.AddRange(hosts.SelectMany(host => byLowerCase[host], (_, node) => (node, (Tenant)job)));
        }

        return found.ToLookup(static one => one.Node, static one => one.Job);
    }

    public async Task TellAsync(IReadOnlyList<(Step Mark, Tenant Tenant)> lost, CancellationToken stop)
    {
        var updates = lost.Select(static one =>
                (
                    ((Job)one.Tenant).Address,
                    Theirs: OurComment().Replace(((Job)one.Tenant).Comment, ""),
                    Ours: CommentOf(one.Mark)
                )
            )
            .ToLookup(static one => one.Theirs.Length > 0);
        var script = string.Concat(
            updates[false].Select(static one => $"update JobId={one.Address} AdminComment={one.Ours}\n")
        );
        var batch = script.Length > 0 ? scontrol([], script, stop) : Task.CompletedTask;
        await Task.WhenAll(batch, AppendAsync()).ConfigureAwait(false);

        // A script cannot hold every text, and the site's own comment must stay as it is.
        async Task AppendAsync()
        {
            foreach (
                var same in updates[true].GroupBy(static one => $"{one.Theirs} {one.Ours}", static one => one.Address)
            )
            {
                string[] arguments = ["update", $"JobId={string.Join(',', same)}", $"AdminComment={same.Key}"];
                await scontrol(arguments, "", stop).ConfigureAwait(false);
            }
        }
    }

    public async Task<bool> HoldAsync(string job, CancellationToken stop)
    {
        try
        {
            await scontrol(["hold", job], "", stop).ConfigureAwait(false);
            return true;
        }
        catch (SchedulerException error) when (IsGone(error))
        {
            // Some tasks of an array have finished, and the others are held all the same.
            var priorities = await PrioritiesAsync(job, stop).ConfigureAwait(false);
            if (priorities.Any(static priority => priority != "0"))
            {
                throw;
            }

            return priorities.Length > 0;
        }
    }

    private static bool IsGone(SchedulerException error) =>
        error.Message.Contains("already finished", StringComparison.Ordinal)
        || error.Message.Contains("Invalid job id", StringComparison.Ordinal);

    private static List<string> Expand(string hosts)
    {
        try
        {
            return HostList.Parse(hosts).Expand(NodesPerJobMax);
        }
        catch (FormatException)
        {
            // It is on no node that we could name.
            return [];
        }
    }

    // In scontrol's input, spaces need quotes, which then stay in the text. The cause has none of its own.
    private static string CommentOf(Step mark) =>
        $"ClusterRas=\"incident {mark.Incident} on {mark.Name}: {mark.Text}\"";

    [GeneratedRegex(" ?ClusterRas=\"incident [0-9]+ on [^\"]*\"")]
    private static partial Regex OurComment();

    private async Task<string[]> PrioritiesAsync(string job, CancellationToken stop)
    {
        try
        {
            string[] arguments = ["--all", "--noheader", "--states=PENDING", $"--jobs={job}", "--format=%Q"];
            var output = await squeue(arguments, "", stop).ConfigureAwait(false);
            return output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        }
        catch (SchedulerException error) when (IsGone(error))
        {
            return [];
        }
    }

    /// <param name="Address">Such as 123_4. The plain number of an array's last task would mean the whole array.</param>
    private sealed record Job(Workload Workload, string Address, string Comment) : Tenant(Workload);
}
