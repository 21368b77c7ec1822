using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.RegularExpressions;
using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>Lists, annotates and holds jobs. Once their node is down, squeue no longer finds them there, and finished ones refuse changes.</summary>
internal sealed partial class SlurmJobs(Client squeue, Client scontrol) : IWorkloads
{
    // In a federation, squeue may otherwise list the jobs of sibling clusters, whose nodes can have the same names.
    private static readonly string[] Scope = ["--all", "--local", "--noheader"];

    private static readonly string[] Fields =
    [
        "JobID",
        "JobArrayID",
        "UserName",
        "State",
        "SubmitTime",
        "StartTime",
        "RestartCnt",
        "NodeList",
        "admin_comment",
        "Name",
        // Before 25.11, squeue complains on standard error, prints an empty field and succeeds.
        "SLUID",
    ];

    public async Task<ILookup<string, Tenant>> ListAsync(IReadOnlySet<string> nodes, CancellationToken stop)
    {
        // squeue fetches all jobs even when asked for one node.
        var jobs = await QueryAsync("--states=RUNNING,SUSPENDED,CONFIGURING,STOPPED,COMPLETING", stop);
        var found = new List<(string Node, Tenant Job)>();
        var byLowerCase = nodes.ToLookup(static node => node.ToLowerInvariant());

        // Slurm ends all components of a heterogeneous job when a node of any of them fails.
        foreach (var whole in jobs.GroupBy(static job => job.Address.Split('+')[0]))
        {
            var failed = whole.SelectMany(static job => job.Hosts).SelectMany(host => byLowerCase[host]).Distinct();
            found.AddRange(failed.SelectMany(_ => whole, static (node, job) => (node, (Tenant)job)));
        }

        return found.ToLookup(static one => one.Node, static one => one.Job);
    }

    public async Task<IReadOnlySet<string>> ListRunsAsync(CancellationToken stop)
    {
        var jobs = await QueryAsync("--states=RUNNING,SUSPENDED,STOPPED", stop);
        return jobs.Where(static job => !job.IsEnding).Select(static job => job.Run).ToHashSet();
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
        await Task.WhenAll(batch, AppendAsync());

        // A script cannot hold every text, and the site's own comment must stay as it is.
        async Task AppendAsync()
        {
            foreach (
                var same in updates[true].GroupBy(static one => $"{one.Theirs} {one.Ours}", static one => one.Address)
            )
            {
                string[] arguments = ["update", $"JobId={string.Join(',', same)}", $"AdminComment={same.Key}"];
                await scontrol(arguments, "", stop);
            }
        }
    }

    public async Task<bool> HoldAsync(Workload run, CancellationToken stop)
    {
        var job = run.Family()!.Id;
        try
        {
            var now = await QueryAsync($"--jobs={job}", stop);
            if (!now.Exists(one => one.Workload.Family()!.Id == job && one.Workload.Clipped().Continues(run)))
            {
                return false;
            }
        }
        catch (SchedulerException error) when (IsGone(error))
        {
            return false;
        }

        try
        {
            await scontrol(["hold", job], "", stop);
            return true;
        }
        catch (SchedulerException error) when (IsGone(error))
        {
            // Some tasks of an array have finished, and the others are held all the same.
            var priorities = await PrioritiesAsync(job, stop);
            if (priorities.Any(static priority => priority != "0"))
            {
                throw;
            }

            return priorities.Length > 0;
        }
    }

    private static Job Parse(string[] record)
    {
        if (
            record
            is not [
                var number,
                var name,
                var user,
                var state,
                var submit,
                var start,
                var restarts,
                var nodes,
                var comment,
                var title,
                var sluid,
            ]
        )
        {
            throw new SchedulerException("cannot read squeue's output");
        }

        var (id, hosts, isEnding) = (number.Trim(), SlurmConfiguration.Expand(nodes), state == "COMPLETING");
        var workload = new Workload(Workload.Job, id)
        {
            Name = name == id ? "" : name,
            Owner = user,
            Title = title,
            CgroupId = sluid,
            SubmittedUnixMs = Number(submit) * 1000L,

            // Slurm counts a requeue while the run is still ending.
            Restarts = Math.Max(0, (ushort)Number(restarts) - (isEnding ? 1 : 0)),
        };
        var job = new Job(workload, name, $"{id} {start}", comment == "(null)" ? "" : comment, hosts)
        {
            IsEnding = isEnding,
            CommentObstacle = ObstacleIn(comment),
        };
        return hosts.Count > 1 || job.IsComponent ? job with { SharedRun = job.Run } : job;
    }

    private static uint Number(string text) =>
        uint.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static bool IsGone(SchedulerException error) =>
        error.Message.Contains("already finished", StringComparison.Ordinal)
        || error.Message.Contains("Invalid job id", StringComparison.Ordinal);

    private static string? ObstacleIn(string comment)
    {
        if (comment.Contains('\uFFFD', StringComparison.Ordinal))
        {
            return "not UTF-8";
        }

        return IsJson(comment) ? "JSON" : null;
    }

    private static bool IsJson(string comment)
    {
        if (comment.AsSpan().TrimStart() is not ['{' or '[', ..])
        {
            return false;
        }

        try
        {
            JsonDocument.Parse(comment).Dispose();
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    // In scontrol's input, spaces need quotes, which then stay in the text. The cause has none of its own.
    private static string CommentOf(Step mark) =>
        $"ClusterRas=\"incident {mark.Incident} on {mark.Name}: {mark.Text}\"";

    [GeneratedRegex(" ?ClusterRas=\"incident [0-9]+ on [^\"]*\"")]
    private static partial Regex OurComment();

    private async Task<List<Job>> QueryAsync(string filter, CancellationToken stop)
    {
        // A job's name may hold any text, such as a line that looks like another job's.
        var separator = $"@{RandomNumberGenerator.GetHexString(16)}@";
        var format = string.Join(',', Fields.Select(field => $"{field}:0{separator}"));
        var output = await squeue([.. Scope, filter, $"--Format={format}"], "", stop);
        return [.. output.Split(separator).SkipLast(1).Chunk(Fields.Length).Select(Parse)];
    }

    private async Task<string[]> PrioritiesAsync(string job, CancellationToken stop)
    {
        try
        {
            string[] arguments = [.. Scope, "--states=PENDING", $"--jobs={job}", "--format=%Q"];
            var output = await squeue(arguments, "", stop);
            return output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        }
        catch (SchedulerException error) when (IsGone(error))
        {
            return [];
        }
    }

    /// <param name="Address">Such as 123_4. The plain number of an array's last task would mean the whole array.</param>
    private sealed record Job(Workload Workload, string Address, string Run, string Comment, List<string> Hosts)
        : Tenant(Workload)
    {
        /// <summary>It is part of a heterogeneous job.</summary>
        public bool IsComponent => Address.Contains('+', StringComparison.Ordinal);
    }
}
