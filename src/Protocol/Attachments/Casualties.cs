using System.Text;

namespace ClusterRas.Protocol;

/// <summary>The jobs or pods that a scheduler had on a node when it failed.</summary>
/// <param name="Count">How many there were in all.</param>
/// <param name="NewCount">
/// The count without jobs that were already lost with another node, and without pods that run nowhere else, such as a DaemonSet's.
/// </param>
/// <param name="Listed">The first of them, within <see cref="ListedMax"/> and <see cref="TextBytesMax"/>.</param>
public sealed record Casualties(int Count, int NewCount, EquatableArray<Workload> Listed)
{
    /// <summary>Most workloads that are listed.</summary>
    public const int ListedMax = 128;

    /// <summary>Most UTF-8 bytes of their texts together.</summary>
    public const int TextBytesMax = 16 * 1024;

    /// <summary>
    /// The workload of the <see cref="RunningTask"/>, if the scheduler had it on the node but it cannot be found in <see cref="Listed"/>,
    /// for example because the job was already ending.
    /// </summary>
    public Workload? Running { get; init; }

    /// <summary>Lists as many as fit.</summary>
    public static Casualties Of(IReadOnlyList<Workload> all, int newCount)
    {
        var bytes = 0;
        var listed = all.Take(ListedMax)
            .Select(static one => one.Clipped())
            .TakeWhile(one =>
                (bytes += Encoding.UTF8.GetByteCount(one.Id + one.Name + one.Owner + one.Title + one.CgroupId))
                <= TextBytesMax
            );
        return new(all.Count, newCount, [.. listed]);
    }

    /// <summary>Null: no scheduler has listed them.</summary>
    public static Casualties? Of(Incident incident) =>
        incident
            .Attachments.Select(static record => record.Attachment.Casualties)
            .LastOrDefault(static one => one is not null);

    /// <summary>The node's only lost job, if squeue gave no SLUID (Slurm's unique job id, which can name the job's cgroup) for it.</summary>
    public Workload? OnlyJobWithoutSluid() =>
        this is { Count: 1, Listed: [{ Kind: Workload.Job, CgroupId: "" } only] } ? only : null;

    /// <summary>See <see cref="Attachment.OnNode"/>; null: no scheduler has listed them.</summary>
    public static Casualties? OnNodeOf(Incident incident) =>
        incident
            .Attachments.Select(static record => record.Attachment.OnNode)
            .LastOrDefault(static one => one is not null);

    /// <summary><c>3 jobs: job 7 of alice, job 8 of bob and 1 more</c>; empty: there were none.</summary>
    public string Text(int shownMax)
    {
        if (Listed.Count == 0)
        {
            return "";
        }

        var shown = Listed.Take(shownMax).Select(static one => one.Text).ToList();
        var more = Count > shown.Count ? $" and {Count - shown.Count} more" : "";
        return Count == 1 ? shown[0] : $"{Count} {Listed[0].Kind}s: {string.Join(", ", shown)}{more}";
    }
}
