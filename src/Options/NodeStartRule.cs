using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Says, on any machine, why <c>rasd --config FILE</c> would refuse a well-formed node file.</summary>
/// <remarks>What rasd refuses everywhere is an error or warning. What depends on the node's files or resolver is a note.</remarks>
public sealed class NodeStartRule
{
    private NodeStartRule() { }

    /// <summary>The problems beyond those of <see cref="NodeFileRule"/>.</summary>
    /// <param name="file">As read from <paramref name="source"/>.</param>
    /// <param name="topology">Null if it is not available here.</param>
    public static ImmutableArray<TopologyProblem> Check(NodeFile file, SourceText source, Topology? topology)
    {
        var input = new OptionInput(IsAgent: false, source.Path) { Content = source.Bytes.ToArray() };
        var settings = RasdSettings.Read(topology is null ? input : input with { Topology = (topology, "topology") });
        MachineChecks.Preview(settings);
        var known = settings.Topology is { } used ? NodeFileRule.Check(file, used, settings.TopologyPath!) : [];
        return [.. settings.Values.Problems.Except(known).OrderBy(one => (one.Path, one.Line, one.Column))];
    }
}
