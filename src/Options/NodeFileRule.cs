using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Holds the file of a node against the cluster's map.</summary>
internal static class NodeFileRule
{
    /// <summary>An own sender's answer leaves so long before its window ends.</summary>
    public const int MarginMs = 150;

    /// <summary>Every problem between the two.</summary>
    /// <param name="values">The file and the flags.</param>
    /// <param name="handlers">Those whose deadlines to check.</param>
    /// <param name="topology">Of the cluster.</param>
    /// <param name="topologyPath">Its name, for problems.</param>
    public static ImmutableArray<TopologyProblem> Check(
        OptionValues values,
        IEnumerable<HandlerSetting> handlers,
        Topology topology,
        string topologyPath
    )
    {
        var problems = new ProblemList();
        var located = values.TextOf(CoreOptions.Node);
        var node = located is null ? null : topology.FindHost(located.Value);
        if (located is not null && node is null)
        {
            var guess = Spelling.Closest(located.Value, topology.Nodes.Select(known => known.Name));
            problems.Add(
                located.At,
                TopologyProblemCode.Option,
                $"node {Spelling.Shown(located.Value)} is not in {topologyPath}",
                $"one of {string.Join(", ", topology.Nodes.Select(known => known.Name))}",
                guess is null ? "use a node name from the topology" : $"did you mean \"{guess}\"?"
            );
        }

        foreach (var listen in values.Get(CoreOptions.Listen).Where(listen => listen.Die.Value >= topology.DieCount))
        {
            problems.Add(
                listen.Die.At,
                TopologyProblemCode.Option,
                $"listen names die {listen.Die.Value}, but the nodes in {topologyPath} have only die 0",
                "a DIE from the topology",
                "remove it"
            );
        }

        var windows = node is null ? topology.Ub.Timeouts : topology.TimeoutsOf(node);
        foreach (var handler in handlers.Where(handler => handler.IsRequired))
        {
            var window = handler.Events.Min(word => WindowOf(word, windows));
            if (handler.DeadlineMs.Value > window - MarginMs)
            {
                problems.Add(
                    handler.DeadlineMs.At,
                    TopologyProblemCode.HandlerDeadline,
                    FormattableString.Invariant(
                        $"handler {Spelling.Shown(handler.Name.Value)}: deadline_ms is {handler.DeadlineMs.Value}, and the shortest window of its events is {window} ms"
                    ),
                    FormattableString.Invariant(
                        $"{window - MarginMs} ms at most: the ack is sent {MarginMs} ms before the window ends"
                    ),
                    "shorten it, or raise timeouts in the topology"
                );
            }
        }

        return problems.InOrderOfText();
    }

    private static int WindowOf(string word, BlockingTimeouts windows) =>
        word switch
        {
            "panic" => windows.PanicMs ?? BlockingTimeouts.MsDefault,
            "reboot" => windows.KernelRebootMs ?? BlockingTimeouts.MsDefault,
            // Nobody waits for these.
            "memory" or "link" or "silent" or "condition" => int.MaxValue,
            _ => BlockingTimeouts.MsDefault,
        };
}
