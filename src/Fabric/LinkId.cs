namespace ClusterRas.Fabric;

/// <summary>The transports that a link may use, in the default order of preference.</summary>
public enum TransportKind
{
    /// <summary>URMA jetties of the UnifiedBus, through liburma.</summary>
    Urma,

    /// <summary>UVB windows of the UnifiedBus.</summary>
    Uvb,

    /// <summary>gRPC over HTTP/2.</summary>
    Grpc,
}

/// <summary>Identifies a link to a peer. Links on different rails are independent.</summary>
public readonly record struct LinkId(NodeId Peer, Die Die, TransportKind Transport) : IComparable<LinkId>
{
    /// <inheritdoc />
    public int CompareTo(LinkId other)
    {
        var byPeer = Peer.CompareTo(other.Peer);
        if (byPeer != 0)
        {
            return byPeer;
        }

        var byDie = Die.CompareTo(other.Die);
        // Compare as integers, because Enum.CompareTo would box on every link lookup.
        return byDie != 0 ? byDie : ((int)Transport).CompareTo((int)other.Transport);
    }

    /// <summary>As in logs: <c>#3/die0/grpc</c>.</summary>
    public override string ToString() =>
        $"{Peer}/{Die}/{Transport switch { TransportKind.Urma => "urma", TransportKind.Uvb => "uvb", _ => "grpc" }}";
}
