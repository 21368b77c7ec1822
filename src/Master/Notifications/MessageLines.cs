using ClusterRas.Processes;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>The plain text that follows a notification's summary, for people.</summary>
internal static class MessageLines
{
    private const int NodesListed = 64;
    private const int CrashesListed = 5;
    private const int NotesListed = 3;

    /// <summary>Outside text never starts a line, and holds no control characters.</summary>
    public static IEnumerable<string> Of(Notification one) => Lines(one).Select(InertText.OneLine);

    private static IEnumerable<string> Lines(Notification one)
    {
        foreach (var line in one.Audit?.Lines ?? [])
        {
            yield return line;
        }

        foreach (var line in one.Group.Count == 0 ? Notes(one) : [])
        {
            yield return line;
        }

        if (one.Nodes is { Count: > 1 } nodes)
        {
            yield return $"nodes: {List(nodes, NodesListed)}";
        }

        if (one.Group.Count > 0)
        {
            foreach (var line in Crashes(one.Group))
            {
                yield return line;
            }

            if (one.VictimMessage.Length + one.Details.Cause.Length > 0)
            {
                yield return $"on {one.Node} (incident {one.Incident}):";
            }
        }

        foreach (var line in Details(one))
        {
            yield return line;
        }

        if (one.IsRedacted)
        {
            yield return $"kernel text, processes, jobs and notes are left out; see rasctl events show {one.Incident}";
        }

        if (one.Link.Length > 0)
        {
            yield return one.Link;
        }

        if (one.Witnesses.Count > 0 && one.Group.Count == 0)
        {
            yield return $"reported by {string.Join(", ", one.Witnesses)}; master {one.Master}";
        }

        if (one.Attempt > 1)
        {
            yield return $"attempt {one.Attempt}: possible duplicate";
        }
    }

    private static IEnumerable<string> Notes(Notification one)
    {
        var (owner, notes) = (one.Details.Owner, one.Details.Notes);
        if (owner.Length > 0)
        {
            yield return $"owner: {owner}";
        }

        if (one.Ticket.Length > 0)
        {
            yield return $"ticket: {one.Ticket}";
        }

        if (notes.Count > NotesListed)
        {
            yield return $"{notes.Count} notes; for all of them, see rasctl events show {one.Incident}";
        }

        foreach (var note in notes.TakeLast(NotesListed))
        {
            yield return $"note: {note}";
        }
    }

    /// <summary>So that one crash does not hide a different one in the same group.</summary>
    private static IEnumerable<string> Crashes(IReadOnlyList<Notification> group)
    {
        var crashes = group
            .Where(static one => one.Kind == EventKind.Panic || one.Details.Signature.Length > 0)
            .GroupBy(static one => one.Details.Signature.Length > 0 ? one.Details.Signature : one.Details.Cause)
            .OrderByDescending(static same => same.Count())
            .ToList();
        if (crashes.Count == 0 || crashes[0].Count() == group.Count)
        {
            yield break;
        }

        foreach (var same in crashes.Take(CrashesListed))
        {
            var cause = same.First().Details;
            var unnamed = cause.Signature.Length > 0 ? $"signature {cause.Signature}" : "an unknown cause";
            yield return $"{same.Count()} with {(cause.Cause.Length > 0 ? CauseOf(cause) : unnamed)}: {List([.. same.Select(static one => one.Node).Distinct()], 3)}";
        }

        if (crashes.Count > CrashesListed)
        {
            yield return $"{crashes.Skip(CrashesListed).Sum(static same => same.Count())} with other causes";
        }
    }

    private static IEnumerable<string> Details(Notification one)
    {
        var details = one.Details;
        (string Label, string Value)[] lines =
        [
            ("> ", one.VictimMessage),
            ("cause: ", details.Cause == one.VictimMessage ? "" : CauseOf(details)),
            ("top frames: ", string.Join(", ", details.Frames)),
            (one.Kind == EventKind.OutOfMemory ? "killed: " : "was running: ", details.Running),
            ("repeat suspect: ", details.RepeatSuspect),
            ("lost: ", details.Lost),
            ("kernel: ", details.Kernel),
            (
                details.IsRegression ? "regression of: " : "known issue: ",
                $"{details.KnownIssue} {details.KnownIssueLink}".Trim()
            ),
            ("seen: ", Recurrence(details)),
            (
                "dump: ",
                details.DumpPath.Length == 0 ? "" : $"{details.DumpPath} on {details.DumpNode} ({details.DumpState})"
            ),
        ];
        return lines.Where(static line => line.Value.Length > 0).Select(static line => line.Label + line.Value);
    }

    private static string CauseOf(CrashDetails details) =>
        details.IsUnauthenticated ? $"{details.Cause} (unauthenticated source)" : details.Cause;

    private static string Recurrence(CrashDetails details) =>
        details switch
        {
            { Occurrences: 0 } => "",
            { Occurrences: 1 } => $"for the first time (signature {details.Signature})",
            _ =>
                $"{details.Occurrences} times, on {details.OccurrenceNodes} {(details.OccurrenceNodes == 1 ? "node" : "nodes")} (signature {details.Signature})",
        };

    private static string List(IReadOnlyList<string> names, int max) =>
        string.Join(", ", names.Take(max)) + (names.Count > max ? $" and {names.Count - max} more" : "");
}
