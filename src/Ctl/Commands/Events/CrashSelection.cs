using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary>The incidents of one crash that an export takes.</summary>
/// <param name="Chosen">Newest first.</param>
/// <param name="Summary">Such as "3 of 9 incidents with the signature ab12, on 3 of 4 nodes".</param>
internal sealed record CrashSelection(string Signature, List<Incident> Chosen, string Summary, bool IsComplete)
{
    /// <summary>The newest so many incidents are chosen from.</summary>
    public const int CountMax = 1000;

    /// <summary>Takes the newest incident of each node, then the second newest of each, and so on.</summary>
    /// <param name="start">The signature or its first digits.</param>
    public static async Task<CrashSelection> FindAsync(
        ReachedNode node,
        string start,
        int count,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        var reply = await EventsListCommand.ListAsync(node, new() { Signature = start }, CountMax, stop);
        surroundings.Warn(reply.Warnings);
        var signatures = reply.Incidents.Select(one => one.Signature.ToLowerInvariant()).Distinct().ToList();
        if (signatures is not [var signature])
        {
            throw signatures.Count == 0
                ? RefusedException.No(
                    $"no incident has the signature {start}.\n  list them with: rasctl events crashes"
                )
                : RefusedException.Usage(
                    $"{signatures.Count} signatures start with {start}, such as {Printable.Of(string.Join(" and ", signatures.Take(2)))}; give more digits."
                );
        }

        var byNode = reply.Incidents.GroupBy(one => one.Victim).ToList();
        var chosen = byNode
            .SelectMany(incidents => incidents.Index())
            .OrderBy(one => one.Index)
            .Take(count)
            .Select(one => one.Item)
            .OrderByDescending(one => one.Id)
            .ToList();
        var more = reply.More ? " or more" : "";
        var summary =
            $"{chosen.Count} of {reply.Incidents.Count}{more} incidents with the signature {Printable.Of(signature)}, "
            + $"on {Math.Min(count, byNode.Count)} of {byNode.Count}{more} nodes";

        // It becomes a file name, and comes from a node.
        var name = signature.All(char.IsAsciiHexDigit) ? signature : start;
        return new(name, chosen, summary, !reply.More && chosen.Count == reply.Incidents.Count);
    }
}
