using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.GroupTests;

namespace ClusterRas.Protocol.Tests;

/// <summary>Whatever waits, for however long, costs next to no work: a node that asked to be woken for it again and again would use its
/// processor up (S12).</summary>
public class QuietTests
{
    // Each comes and goes with its own beats, and some of these have each node say a little more than at rest.
    private const double MoreMax = 1.5;

    private static MiniCluster AtRest()
    {
        var cluster = Joined(5, 3);
        cluster.Run(5);
        return cluster;
    }

    private static int StepsInFiveSeconds(MiniCluster cluster)
    {
        var steps = 0;
        cluster.RunUntil(() => ++steps < 0, 5);
        return steps;
    }

    private static void IsQuiet(MiniCluster cluster, int atRest)
    {
        cluster.Run(2);
        var heartbeats = new List<(int Node, long Bytes)>();
        cluster.Stepped = (node, input, bytes) =>
        {
            if (input is Input.Arrived { Frame.Message: Message.Heartbeat })
            {
                heartbeats.Add((node, bytes));
            }
        };
        StepsInFiveSeconds(cluster).ShouldBeLessThan((int)(atRest * MoreMax));

        // A few are taken just when something else is due.
        foreach (var node in cluster.Running)
        {
            var bytes = heartbeats.Where(beat => beat.Node == node).Select(beat => beat.Bytes).Order().ToArray();
            bytes[bytes.Length * 9 / 10].ShouldBe(0, $"bytes for a heartbeat at node {node}");
        }
    }

    [Fact]
    public void Node_ThatIsAway()
    {
        var cluster = AtRest();
        var atRest = StepsInFiveSeconds(cluster);
        cluster.Stop((cluster.Master + 1) % 5);
        IsQuiet(cluster, atRest);
    }

    [Fact]
    public void Node_ThatIsReportedFailingAndDoesNot()
    {
        var cluster = AtRest();
        var atRest = StepsInFiveSeconds(cluster);
        var (master, victim) = (cluster.Master, (cluster.Master + 1) % 5);
        cluster.Give(master, new Input.Raised(cluster.Panic(victim, master), new DeviceRef(0, 1)));
        IsQuiet(cluster, atRest);
    }

    [Fact]
    public void Route_ThatSwallowsAll()
    {
        var cluster = AtRest();
        var atRest = StepsInFiveSeconds(cluster);
        cluster.CutRail(cluster.Master, (cluster.Master + 1) % 5, 0);
        IsQuiet(cluster, atRest);
    }

    [Fact]
    public void Disk_ThatTakesNothing()
    {
        var cluster = AtRest();
        var atRest = StepsInFiveSeconds(cluster);
        cluster.Stall((cluster.Master + 1) % 5);
        cluster.Give(cluster.Master, new Input.Raised(cluster.Panic(4, cluster.Master), new DeviceRef(0, 1)));
        IsQuiet(cluster, atRest);
    }

    [Fact]
    public void Handler_ThatDoesNotAnswer()
    {
        var cluster = AtRest();
        var atRest = StepsInFiveSeconds(cluster);
        var handler = new HandlerDeclaration("drain", [EventKind.Panic], TimeSpan.FromSeconds(20), true, false, false);
        cluster.Give(3, new Input.HandlersPresent([handler.Name]));
        cluster.Give(3, new Input.Asked(1, new EntryPayload.HandlerDeclared(handler)));
        cluster.Run(3);
        cluster.Give(3, new Input.Raised(cluster.Panic(4, 3), new DeviceRef(0, 1)));
        IsQuiet(cluster, atRest);
        cluster.Of<Effect.Release>().ShouldBeEmpty();
    }

    // Only what is not answered in time is said again.
    [Fact]
    public void Message_WhereAllRoutesAreSound_IsSaidOnceOnEach()
    {
        var cluster = AtRest();
        var handler = new HandlerDeclaration("drain", [EventKind.Panic], TimeSpan.FromSeconds(20), true, false, false);
        var (victim, here, there) = ((cluster.Master + 1) % 5, (cluster.Master + 2) % 5, (cluster.Master + 3) % 5);
        cluster.Give(here, new Input.HandlersPresent([handler.Name]));
        cluster.Effects.Clear();
        cluster.Give(there, new Input.Asked(1, new EntryPayload.HandlerDeclared(handler)));
        cluster.Run(1);
        cluster.Give(here, new Input.Raised(cluster.Panic(victim, here), new DeviceRef(0, 1)));
        cluster.Give(there, new Input.Raised(cluster.Panic(victim, there), new DeviceRef(0, 1)));
        cluster.RunUntil(() => cluster.Of<Effect.StartHandler>(here).Any()).ShouldBeTrue();
        var call = cluster.Of<Effect.StartHandler>(here).Single().Call;
        var done = new HandlerResult(handler.Name, HandlerOutcome.Done, 0, "");
        cluster.Give(here, new Input.HandlerAnswered(call.Incident, done));
        cluster.Run(5);

        var reported = cluster
            .Effects.Where(seen => seen.Effect is Effect.Send { Frame.Message: var message } && !IsTiming(message))
            .Select(seen => (seen.Node, Send: (Effect.Send)seen.Effect))
            .Select(sent => (sent.Node, sent.Send.Link, Undated(sent.Send.Frame.Message)))
            .ToArray();
        reported.Select(sent => sent.Item3.GetType()).Distinct().Count().ShouldBe(6);
        reported.ShouldBeUnique();

        static bool IsTiming(Message message) =>
            message
                is Message.Heartbeat
                    or Message.AppendEntries
                    or Message.AppendEntriesReply
                    or Message.Presence
                    or Message.LinkAck;

        static Message Undated(Message message) =>
            message is Message.Answering answer ? answer with { DecidedAt = default } : message;
    }

    [Fact]
    public void ReportsAndProposals_WhereNobodyLeads()
    {
        var cluster = AtRest();
        var atRest = StepsInFiveSeconds(cluster);
        foreach (var voter in Group(cluster).Take(3).ToArray())
        {
            cluster.Stop(voter);
        }

        var left = cluster.Running.First();
        cluster.Give(left, new Input.Raised(cluster.Panic(0, left), new DeviceRef(0, 1)));
        cluster.Give(left, new Input.Asked(1, new EntryPayload.HandoverAsked(null, new AuditDetails("anna", "", 0))));
        IsQuiet(cluster, atRest);
        cluster.Of<Effect.Granted>().ShouldBeEmpty();
    }
}
