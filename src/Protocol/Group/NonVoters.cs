using ClusterRas.Fabric;

namespace ClusterRas.Protocol;

/// <summary>Whether a node is willing to vote. It announces this in its hello.</summary>
public enum VotePreference
{
    /// <summary>An older release, or not connected yet. It may vote, but its votes may not survive a reboot, so it displaces no fallback voter.</summary>
    Unknown = 0,

    /// <summary>It may vote.</summary>
    Voter = 1,

    /// <summary>Its votes would not survive a reboot, so it votes only while no <see cref="Voter"/> can.</summary>
    Fallback = 2,

    /// <summary>It is never made a voter.</summary>
    Never = 3,
}

/// <summary>Which preferences keep a node out of the control group at present (G9).</summary>
/// <param name="ExcludesFallback">A node whose votes survive a reboot is available, so no fallback voter is needed.</param>
/// <param name="ExcludesNever">
/// A node that is willing to vote is available. If none is, the first voters stay against their preference, because Raft needs a voter.
/// </param>
internal readonly record struct NonVoters(bool ExcludesFallback, bool ExcludesNever)
{
    /// <param name="available">The nodes that vote or could be promoted now.</param>
    public static NonVoters Among(IEnumerable<NodeId> available, Func<NodeId, VotePreference> preferenceOf)
    {
        var excludesNever = false;
        foreach (var preference in available.Select(preferenceOf))
        {
            if (preference == VotePreference.Voter)
            {
                return new(true, true);
            }

            excludesNever |= preference != VotePreference.Never;
        }

        return new(false, excludesNever);
    }

    /// <summary>A voter with this preference is to be removed.</summary>
    public bool Removes(VotePreference preference) =>
        preference == VotePreference.Never ? ExcludesNever : Bars(preference);

    /// <summary>A node with this preference is not promoted.</summary>
    public bool Bars(VotePreference preference) =>
        preference == VotePreference.Never || (preference == VotePreference.Fallback && ExcludesFallback);
}
