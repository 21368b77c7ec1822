using System.Text.Json;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Schedulers;

namespace ClusterRas.Node.Tests.Schedulers;

public sealed class SchedulerStateTests
{
    [Fact]
    public void KubernetesNode_ThatIsNotReady_IsOut_AndMayReturnByItself()
    {
        var target = Node(
            "n1",
            """{"conditions": [{"type": "Ready", "status": "Unknown", "message": "Kubelet stopped"}]}"""
        );

        var state = Planner
            .Make(new(100, 1_000_000, [new("n1", Presence.Running)]), [target], new())
            .Observed["n1"]
            .State;

        state.ShouldBe(new(SchedulerHold.Foreign, "not ready", OutageWait.Reboot, "Kubelet stopped"));
    }

    [Fact]
    public void Node_AboveTheDrainCap_WaitsForTheBudget_InService()
    {
        ClusterNode Faulty(string name) =>
            new(name, Presence.Running) { Conditions = [new(5, "oops", "oops: x", true)] };

        var plan = Planner.Make(
            new(100, 1_000_000, [Faulty("n1"), Faulty("n2")]),
            [Node("n1", "{}"), Node("n2", "{}")],
            new()
        );

        var state = plan.Observed.ShouldHaveSingleItem().Value.State;
        (state.IsOut, state.WaitsFor).ShouldBe((false, OutageWait.Budget));
    }

    private static KubernetesNode Node(string name, string status) =>
        KubernetesNode.Parse(
            JsonElement.Parse($$"""{"metadata": {"name": "{{name}}", "resourceVersion": "1"}, "status": {{status}} }""")
        );
}
