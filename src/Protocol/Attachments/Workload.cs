using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>A Slurm job, a pod or a systemd unit. Its texts are untrusted; empty ones are unknown.</summary>
/// <param name="Kind"><see cref="Job"/>, <see cref="Pod"/> or <see cref="Unit"/>.</param>
/// <param name="Id">As its cgroup has it: the job's number, the pod's UID or the unit's name.</param>
public sealed partial record Workload(string Kind, string Id)
{
    /// <summary>A Slurm job.</summary>
    public const string Job = "job";

    /// <summary>A Kubernetes pod.</summary>
    public const string Pod = "pod";

    /// <summary>A systemd service or scope.</summary>
    public const string Unit = "unit";

    private const int TitleLengthMax = 32;

    /// <summary>What its user calls it, if that is not <see cref="Id"/>: 123_4 for a task of an array, or NAMESPACE/POD.</summary>
    public string Name { get; init; } = "";

    /// <summary>A job's user, or a pod's controller, such as StatefulSet/db.</summary>
    public string Owner { get; init; } = "";

    /// <summary>A job's own name.</summary>
    public string Title { get; init; } = "";

    /// <summary>
    /// What its cgroup may have instead of <see cref="Id"/>: a job's SLUID (Slurm's unique job id), or the UID under which a static pod
    /// runs.
    /// </summary>
    public string CgroupId { get; init; } = "";

    /// <summary>A job's SubmitTime, which each requeue resets; 0: Slurm has not listed it.</summary>
    public long SubmittedUnixMs { get; init; }

    /// <summary>How often a job was requeued before this run.</summary>
    public int Restarts { get; init; }

    /// <summary><c>job 123_4 "train" of alice</c>.</summary>
    public string Text =>
        $"{Kind} {(Name.Length > 0 ? Name : Id)}"
        + (Title.Length > 0 ? $" \"{Title}\"" : "")
        + (Owner.Length > 0 ? $" of {Owner}" : "");

    /// <summary>
    /// What identifies related runs on other nodes: a job's array or heterogeneous job, a pod's controller, or a system service. Null
    /// if there is no such thing, as for a login session.
    /// </summary>
    public Workload? Family() =>
        Kind switch
        {
            Job => new(Job, Name.Length > 0 ? Name.Split('_', '+')[0] : Id),
            Pod => Owner.Length > 0 ? new(Pod, $"{Name.Split('/')[0]}/{Owner}") : null,
            _ => Id.EndsWith(".service", StringComparison.Ordinal) && !Id.StartsWith("user@", StringComparison.Ordinal)
                ? this
                : null,
        };

    /// <summary>Whether this is a later run or another part of the earlier job, and not a new job that reuses its number.</summary>
    public bool Continues(Workload earlier)
    {
        // A sibling is another task of the same array, or another component of the same heterogeneous job.
        var isSibling = Id != earlier.Id;
        var existedThen =
            SubmittedUnixMs == earlier.SubmittedUnixMs || (isSibling && SubmittedUnixMs < earlier.SubmittedUnixMs);
        var wasRequeued = Restarts > (isSibling ? 0 : earlier.Restarts);

        // Each component of a heterogeneous job can have its own name.
        var mayDiffer = isSibling && Name.Contains('+', StringComparison.Ordinal);
        return Owner == earlier.Owner && (mayDiffer || Title == earlier.Title) && (existedThen || wasRequeued);
    }

    /// <summary>A copy whose texts fit into a log entry and read back from it unchanged.</summary>
    public Workload Clipped() =>
        this with
        {
            Id = Cut(Id),
            Name = Cut(Name),
            Owner = Cut(Owner),
            Title = Cut(Title, TitleLengthMax),
            CgroupId = Cut(CgroupId),
        };

    /// <summary>The owner of a cgroup of version 1 or 2; null: there is none.</summary>
    /// <remarks>The outermost job or pod counts, because it can give any name to the cgroups inside its own. It wins over a unit around it,
    /// such as containerd.service. Without a job or pod, the outermost unit counts.</remarks>
    public static Workload? OfCgroup(string path)
    {
        // Users can create cgroups under user.slice, so one there that looks like a job's or a pod's is not believed.
        if (
            !path.StartsWith("/user.slice/", StringComparison.Ordinal)
            && Scheduled().Match(path) is { Success: true } found
        )
        {
            return found.Groups["job"] is { Success: true } job
                ? new(Job, job.Value)
                : new(Pod, found.Groups["pod"].Value.Replace('_', '-'));
        }

        return SystemdUnit().Match(path) is { Success: true } unit ? new(Unit, unit.Groups[1].Value) : null;
    }

    /// <summary>
    /// Whether a user could mean this workload by the text: a job, its array or heterogeneous job, a pod with or without its namespace,
    /// a UID or a unit.
    /// </summary>
    public bool IsCalled(string text) => Aliases().Contains(text);

    /// <summary>Every text for which <see cref="IsCalled"/> is true.</summary>
    public IEnumerable<string> Aliases()
    {
        var shortName = Kind switch
        {
            Job => Name.Split('_', '+')[0],
            Pod => Name.Split('/')[^1],
            _ => "",
        };
        string[] all = [Id, Name, CgroupId, shortName];
        return all.Where(static text => text.Length > 0);
    }

    // The cut may split a surrogate pair. The round trip through UTF-8 replaces the leftover half, as writing it to the log would.
    private static string Cut(string text, int lengthMax = FreeText.LengthMax) =>
        Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text.Length <= lengthMax ? text : text[..lengthMax]));

    // Since Slurm 26.05 a job's cgroup may be named by its SLUID.
    [GeneratedRegex(
        """
            ^(?:/[^/]+)*?/(?:
              (?:slurm(?:_[^/]+)?/uid_[0-9]+ | [^/]*slurmstepd\.scope) / (?:job_(?<job>[0-9]{1,10}) | (?<job>s[0-9A-Z]{13})) (?:/|\z)
              | (?:kubepods/(?:besteffort/|burstable/)? | (?:[^/]*-)?kubepods-(?:besteffort-|burstable-)?)
                pod(?<pod>[0-9a-f][-_0-9a-f]{31,35}) (?:\.slice|/|\z)
            )
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Scheduled();

    [GeneratedRegex(@"^(?:/[^/]+\.slice)*/([^/]+\.(?:service|scope))(?:/|\z)")]
    private static partial Regex SystemdUnit();
}
