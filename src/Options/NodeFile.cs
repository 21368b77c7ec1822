using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>What the file of a node or an agent sets.</summary>
/// <param name="Values">By option name. An item is a string, or a <see cref="ListenSetting"/>, <see cref="HandlerSetting"/>, <see cref="CheckSetting"/> or <see cref="CollectorSetting"/>.</param>
public sealed record NodeFile(ImmutableDictionary<string, ImmutableArray<Located<object>>> Values)
{
    /// <summary>Where it is looked for where the command line names none.</summary>
    public const string PathDefault = "/etc/clusterras/rasd.json";

    /// <summary>An option's values as they are written, for programs that edit the file.</summary>
    public IEnumerable<string> TextsOf(NodeOption option) =>
        Values.GetValueOrDefault(option.Name, []).Select(one => one.Value).OfType<string>();
}

/// <summary>Where one DIE listens.</summary>
/// <param name="Die">0 or 1.</param>
/// <param name="Address">An address of this machine.</param>
public sealed record ListenSetting(Located<int> Die, Located<HostPort> Address);

/// <summary>A program that is started for events.</summary>
/// <param name="Name">A DNS label.</param>
/// <param name="Events">Words of <see cref="NodeOption.EventWords"/>, at least one.</param>
/// <param name="DeadlineMs">1 to 3,600,000.</param>
/// <param name="IsRequired">True: the ack waits for it.</param>
/// <param name="IsIdempotent">True: it may be started again for one incident.</param>
/// <param name="NeedsSilence">True: it is started only when the victim is silent.</param>
/// <param name="Command">The program and its arguments; no shell.</param>
public sealed record HandlerSetting(
    Located<string> Name,
    ImmutableArray<string> Events,
    Located<int> DeadlineMs,
    bool IsRequired,
    bool IsIdempotent,
    bool NeedsSilence,
    ImmutableArray<Located<string>> Command
);
