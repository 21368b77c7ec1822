using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Refuses a topology change that would cost the embedded Raft its quorum.</summary>
internal sealed class VoterTopologyRules(ActiveTopology activeTopology, RaftMachine group, LinkTable links)
    : ITopologyRules
{
    public string? WhyNotNow() =>
        group.OpenChange is null ? null : "a voter change is in progress; try again in a second";

    public string? WhyNot(Topology next) => WhyNoVoterMayLeave(next) ?? WhyTooQuick(next);

    /// <summary>Refuses an election timeout that is too short for the measured round trips. No master could be elected to revert that
    /// change.</summary>
    private string? WhyTooQuick(Topology next)
    {
        var timeoutMs = next.Tuning[ClusterOption.ElectionMinMs];
        var far = group
            .Voters.Where(group.IsLive)
            .Select(voter => (voter.Node, Ms: links.LeastRoundTrip(voter.Node)?.TotalMilliseconds))
            .Where(voter => voter.Ms * 2 > timeoutMs)
            .ToArray();
        var nearCount = group.Voters.Count(group.IsLive) - far.Length;
        var isQuicker = timeoutMs < activeTopology.Topology.Tuning[ClusterOption.ElectionMinMs];
        return isQuicker && far.Length > 0 && nearCount <= group.Voters.Count / 2
            ? $"the election timeout would be {timeoutMs} ms, but the fastest round trip to {activeTopology.Name(far[0].Node)} took {(int?)far[0].Ms} ms; "
                + "electing a master needs a majority of voters to answer within half the timeout: choose a slower timing"
            : null;
    }

    /// <summary>Refuses to remove more voters while one from the previous topology change is still a voter.</summary>
    /// <remarks>A change that removes no further voter is always allowed: if all nodes of the topology have died, adding one may be the
    /// only way out.</remarks>
    private string? WhyNoVoterMayLeave(Topology next)
    {
        var leaving = group.Voters.Where(voter => next.FindNode(voter.Node) is null).ToArray();

        // These are already out of the current topology, but have not lost their votes yet.
        var late = leaving.Where(voter => !activeTopology.Has(voter.Node)).ToArray();
        if (late.Length == leaving.Length)
        {
            return null;
        }

        return late.Length > 0
            ? $"{activeTopology.Name(late[0].Node)} was removed by the last topology change but is still a voter; check rasctl status and try again"
            : WhyNoMajority(next);
    }

    /// <summary>The live voters that stay must be a majority of all that stay, so that there is a quorum after each single
    /// removal.</summary>
    private string? WhyNoMajority(Topology next)
    {
        var staying = group.Voters.Where(voter => next.FindNode(voter.Node) is not null).ToArray();
        var live = staying.Count(group.IsLive);
        if (live >= (staying.Length / 2) + 1)
        {
            return null;
        }

        var leaving = group
            .Voters.Where(voter => next.FindNode(voter.Node) is null)
            .Select(voter => activeTopology.Name(voter.Node));
        return $"only {live} of {staying.Length} remaining voters respond, which is not a majority; "
            + $"remove {string.Join(", ", leaving)} in several steps, or start the others first";
    }
}
