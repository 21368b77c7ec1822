using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Node.Commands;
using ClusterRas.Protocol;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>Implements the RPCs that read and apply the topology.</summary>
internal sealed class TopologyOperations(
    NodeOptions options,
    StatusFeed feed,
    ClusterClient cluster,
    CommandExecutor commands
)
{
    /// <summary>Limits the problems in a reply. rasctl validates the file too, and lists them all.</summary>
    private const int ProblemsMax = 20;

    public async Task<V1.GetTopologyReply> ReadAsync()
    {
        var (status, isCurrent) = await feed.TryReadCurrentAsync(cluster, CancellationToken.None);
        var change = status.State.TopologyRecord.Change;
        return new V1.GetTopologyReply
        {
            Text = TopologyFile.Write(status.TopologyStatus.Topology),
            MapVersion = (ulong)status.TopologyStatus.Version,
            Unconfirmed = !isCurrent,
            EarlierDigests = { change?.Version == status.TopologyStatus.Version ? change.Ancestors : [] },
            RemovedMembers =
            {
                status.TopologyStatus.Former.Select(one => new V1.FormerNode
                {
                    Node = (uint)one.Node.Value,
                    Name = one.Name,
                }),
            },
        };
    }

    /// <summary>Proposes the topology and waits until it is active on this node. A refusal changes nothing.</summary>
    public async Task<V1.ApplyTopologyReply> ApplyAsync(V1.ApplyTopologyRequest request, CommandCall call)
    {
        var next = Read(request.Text);
        var text = TopologyFile.Write(next);
        var proposal = new EntryPayload.TopologyChanged(0, [ParentOf(request.ParentDigest)], text, [], call.Audit);
        var outcome = await commands.RunAsync(call, Prepare);
        var version = (outcome.Change?.Payload as EntryPayload.TopologyChanged)?.Version;
        return new()
        {
            MapVersion = (ulong)(version ?? outcome.After.TopologyStatus.Version),
            TopologyDigest = next.Digest.ToString(),
        };

        CommandPlan Prepare(NodeStatus status) =>
            WhyNot(status.TopologyStatus.Topology, next, text) is { } why ? throw Refused(why) : proposal;
    }

    /// <summary>
    /// Checks what the master cannot: whether the proposal is too large to reach it, and whether this node could restart with its own
    /// listen options.
    /// </summary>
    private string? WhyNot(Topology present, Topology next, string text)
    {
        if (text.Length > TopologyRecord.TextLengthMax)
        {
            return $"the topology has {text.Length} characters; the limit is {TopologyRecord.TextLengthMax}";
        }

        var added = string.Join("; ", ProblemsHere(next).Except(ProblemsHere(present)));
        return added.Length > 0 ? $"rasd could not restart with this topology: {added}" : null;
    }

    private List<string> ProblemsHere(Topology topology)
    {
        var problems = new List<string>();
        if (topology.FindNode(options.Node.Id) is { } self)
        {
            _ = options.Listening.For(self, problems);
        }

        return problems;
    }

    private static Topology Read(string text)
    {
        var limits = new TopologyReadOptions { NodeCountMax = Limits.NodeCountMax };
        switch (TopologyFile.Read(Encoding.UTF8.GetBytes(text), "map", limits))
        {
            case TopologyReading.Accepted accepted:
                return accepted.Topology;
            case TopologyReading.Refused refused:
                throw new RpcException(
                    new Status(
                        StatusCode.InvalidArgument,
                        string.Join('\n', refused.Problems.Take(ProblemsMax).Select(problem => problem.ToString()))
                    )
                );
            default:
                throw new InvalidOperationException("a topology is accepted or refused");
        }
    }

    private static string ParentOf(string digest) =>
        digest.Length == 64 && digest.All(char.IsAsciiHexDigitLower)
            ? digest
            : throw new RpcException(
                new Status(
                    StatusCode.InvalidArgument,
                    $"parent_digest has {digest.Length} characters; expected the 64 hex digits of the current topology's digest"
                )
            );

    private static RpcException Refused(string why) => new(new Status(StatusCode.FailedPrecondition, why));
}
