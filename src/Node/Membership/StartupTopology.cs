using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>What a start makes of the file and of the ledger's map (docs/internals/adr/0017-live-map.md).</summary>
internal static class StartupTopology
{
    /// <summary>After a boot an adapter may have its address some seconds later than rasd begins: by DHCP, in a bond, or while IPv6 looks for
    /// another owner.</summary>
    private static readonly TimeSpan AddressComesWithin = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(100);

    /// <summary>Where to listen: by the map in force, unless the file is none that the ledger knows; it may be a newer one, with a new
    /// place for this very machine.</summary>
    /// <remarks>By the file, too, where this machine has the file's address and not the map's: the move was taken back while the node was
    /// off, and it dials from where it listens, so it would never learn that. The map's address may only be late, so it is waited for first;
    /// no other start waits.</remarks>
    /// <param name="isHere">This machine has the address, now: <see cref="IsHere"/>.</param>
    /// <param name="isStoppedWithin">Waits so long, or until this process is to end: then true.</param>
    public static ImmutableArray<HostPort> Listen(
        ILogger log,
        NodeOptions options,
        TopologyFileStatus fileStatus,
        TopologyStatus topologyStatus,
        Func<HostPort, bool> isHere,
        Func<TimeSpan, bool> isStoppedWithin
    )
    {
        if (options.ListensAlready is { } same)
        {
            return same;
        }

        if (fileStatus != TopologyFileStatus.Outdated)
        {
            return options.Listen;
        }

        var listen = AllowedPlaces(log, options, topologyStatus);
        var places = PlacesHere(listen, options.Listen, isHere);
        if (places.SequenceEqual(listen))
        {
            return listen;
        }

        log.TopologyPlaceAwaited(
            string.Join(", ", listen.Except(places)),
            topologyStatus.Version,
            AddressComesWithin.TotalSeconds
        );
        for (var left = AddressComesWithin; left > TimeSpan.Zero && !isStoppedWithin(LookEvery); left -= LookEvery)
        {
            places = PlacesHere(listen, options.Listen, isHere);
            if (places.SequenceEqual(listen))
            {
                return listen;
            }
        }

        foreach (var (byTopology, place) in listen.Zip(places).Where(die => die.First != die.Second))
        {
            log.TopologyPlaceMissing(byTopology, topologyStatus.Version, place, options.TopologyPath);
        }

        return places;
    }

    /// <summary>Says in the log which map is in force, where that is not the file's.</summary>
    public static void Tell(
        ILogger log,
        NodeOptions options,
        TopologyFileStatus fileStatus,
        TopologyStatus topologyStatus
    )
    {
        var digest = topologyStatus.Topology.Digest.ToString()[..12];
        if (fileStatus == TopologyFileStatus.Outdated)
        {
            log.TopologyFileOutdated(options.TopologyPath, topologyStatus.Version, digest);
        }
        else if (fileStatus == TopologyFileStatus.Unknown)
        {
            log.TopologyFileUnknown(options.TopologyPath, topologyStatus.Version, digest);
        }
        else if (fileStatus == TopologyFileStatus.Removed)
        {
            log.NotInTopology(options.Node.Name, topologyStatus.Version);
        }
        else if (fileStatus == TopologyFileStatus.Leaving)
        {
            log.TopologyLeaving(options.Node.Name, topologyStatus.Version);
        }
    }

    /// <summary>This machine has the address, now.</summary>
    public static bool IsHere(HostPort place)
    {
        var address = IPAddress.Parse(place.Host);
        using var trial = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            trial.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    /// <summary>The map's places, and the file's for those where it may not listen: a node that does not start hears no kernel, and cannot be
    /// given a better map.</summary>
    private static ImmutableArray<HostPort> AllowedPlaces(
        ILogger log,
        NodeOptions options,
        TopologyStatus topologyStatus
    )
    {
        var (node, problems) = (topologyStatus.Topology[options.Node.Id], new List<string>());
        var byTopology = options.Listening.For(node, problems);
        if (problems.Count == 0)
        {
            return byTopology;
        }

        log.TopologyPlaceRefused(topologyStatus.Version, string.Join("; ", problems), options.TopologyPath);
        var places = byTopology
            .Select((place, die) => options.Listening.WhyNot(node, place) is null ? place : options.Listen[die])
            .Distinct()
            .ToImmutableArray();
        return places.Length == byTopology.Length ? places : options.Listen;
    }

    /// <summary>The map's places, and the file's where this machine has only that; but none that another DIE has: nobody can listen there twice.</summary>
    private static ImmutableArray<HostPort> PlacesHere(
        ImmutableArray<HostPort> byTopology,
        ImmutableArray<HostPort> byFile,
        Func<HostPort, bool> isHere
    )
    {
        var places = byTopology;
        for (var die = 0; die < byTopology.Length; die++)
        {
            if (!places.Contains(byFile[die]) && !isHere(byTopology[die]) && isHere(byFile[die]))
            {
                places = places.SetItem(die, byFile[die]);
            }
        }

        return places;
    }
}
