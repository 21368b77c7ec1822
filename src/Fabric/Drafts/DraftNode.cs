namespace ClusterRas.Fabric.Drafts;

/// <summary>A node of a topology that has not been validated yet.</summary>
/// <param name="owner">Its name in error messages, such as <c>node "n03"</c>.</param>
/// <param name="at">Where it begins in the source text.</param>
public sealed class DraftNode(string owner, Place at)
{
    public string Owner { get; } = owner;

    public Place At { get; } = at;

    /// <summary>From 0.</summary>
    public Located<int>? Id { get; set; }

    /// <summary>Kept even if it is invalid, so that references to it can be checked. See <see cref="HasName"/>.</summary>
    public Located<string>? Name { get; set; }

    /// <summary>True: the name is a DNS label.</summary>
    public bool HasName => Name is { } name && DnsLabel.IsValid(name.Value);

    /// <summary>0 to 16,777,214.</summary>
    public Located<Cna>? Cna { get; set; }

    public Located<string>? Rack { get; set; }

    /// <summary>Overrides of the cluster's timeouts.</summary>
    public DraftTimeouts Timeouts { get; } = new();

    /// <summary>Where its DIEs are listed; null: nowhere.</summary>
    public Place? DiesAt { get; set; }

    /// <summary>In order; die0 first.</summary>
    public List<DraftDie> Dies { get; } = [];

    /// <summary>The peer lists in its sysSentry settings; null if the source has none.</summary>
    public DraftPeers? Peers { get; set; }
}

/// <summary>One DIE of a draft node.</summary>
/// <param name="node">The node's name in error messages, such as <c>node "n03"</c>.</param>
/// <param name="place">The DIE's index in the node, from 0.</param>
public sealed class DraftDie(string node, int place)
{
    public string NodeOwner { get; } = node;

    /// <summary>Its name in error messages, such as <c>node "n03" die0</c>.</summary>
    public string Owner { get; } =
        string.Create(System.Globalization.CultureInfo.InvariantCulture, $"{node} die{place}");

    /// <summary>In full form, not zero.</summary>
    public Located<Eid>? Eid { get; set; }

    /// <summary>True if no eid was given, as opposed to an invalid one.</summary>
    public bool IsAddressOnly { get; set; }

    /// <summary>The gRPC address. A default one is derived from the eid and has the eid's source location.</summary>
    public Located<HostPort>? Grpc { get; set; }

    /// <summary>True: <see cref="Grpc"/> was not given.</summary>
    public bool IsGrpcDefault { get; set; }

    /// <summary>What it is plugged into.</summary>
    public Located<string>? Switch { get; set; }
}
