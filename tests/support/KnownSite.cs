using System.Collections.Immutable;
using System.Globalization;
using ClusterRas.Protocol;

namespace ClusterRas.Tests;

/// <summary>Three servers and the agents cn1 to cnN, built from log entries. An agent is up and armed unless a test says otherwise.</summary>
public sealed class KnownSite
{
    private readonly int agentCount;

    public KnownSite(int agentCount)
    {
        this.agentCount = agentCount;
        Known.Log(new EntryPayload.FeatureLevelRaised(FeatureLevels.Supported));
        foreach (var number in Enumerable.Range(1, agentCount))
        {
            HostPort.TryParse($"10.1.{number / 256}.{number % 256}:7400", out var address).ShouldBeTrue();
            var name = string.Create(CultureInfo.InvariantCulture, $"cn{number}");
            Known.Log(new EntryPayload.AgentRegistered(Agent(number), name, [address], "1"));
            Known.Join(Agent(number).Value + 1);
        }
    }

    public Known Known { get; } = new(3);

    public SortedDictionary<int, AgentState> Missed { get; } = [];

    public Dictionary<int, PanicReportingState> Reporting { get; } = [];

    public Dictionary<int, CapturePaths> Paths { get; } = [];

    public static NodeId Agent(int number) => new(Limits.NodeCountMax - 1 + number);

    public static EquatableArray<NodeId> Agents(int first, int last) =>
        [.. Enumerable.Range(first, last - first + 1).Select(Agent)];

    /// <summary>Returns the incident's id.</summary>
    public long Panic(int number) =>
        Known.Open(
            Agent(number).Value + 1,
            EventKind.Panic,
            Known.Report(1, Agent(number).Value + 1, EventKind.Panic, (ulong)number)
        );

    public NodeStatus Status()
    {
        var status = Known.Status();
        var states = Enumerable
            .Range(1, agentCount)
            .Select(number =>
                KeyValuePair.Create(Agent(number), Reporting.GetValueOrDefault(number, PanicReportingState.Armed))
            );
        return status with
        {
            Nodes = new(Known.Topology, [], status.State.Agents),
            AgentsSeen = new(
                status.CommitIndex,
                [.. Missed.Select(one => new AgentContact(Agent(one.Key), one.Value, null))]
            ),
            PanicReporting = PanicReportingStatus.None with
            {
                Agents = PanicReportingStatus.None.Agents.AddRange(states),
                AgentPaths = Paths.ToImmutableDictionary(one => Agent(one.Key), one => one.Value),
            },
        };
    }
}
