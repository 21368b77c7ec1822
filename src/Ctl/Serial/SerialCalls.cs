using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Serial;

/// <summary>What the serial console commands share.</summary>
internal static class SerialCalls
{
    public const string Advice = "see docs/serial-consoles.md";

    /// <summary>Tries the target last, because it may be hung or about to crash.</summary>
    public static Task<ReachedNode> ReachAsync(
        AskPlan plan,
        string target,
        Surroundings surroundings,
        CancellationToken stop
    ) =>
        Reach.AnyAsync(
            plan with
            {
                Doors = [.. plan.Doors.OrderBy(door => door.NodeName == target)],
            },
            surroundings,
            stop
        );

    public static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Safe for a terminal, with its tabs.</summary>
    public static string Shown(string line) => string.Join('\t', line.Split('\t').Select(Printable.Of));

    public static MemberView MemberOf(Status status, string name) =>
        status.Members.FirstOrDefault(member => member.NodeName == name)
        ?? throw RefusedException.No(
            $"the topology has no node \"{Printable.Of(name)}\"\n  rasctl status lists the nodes"
        );
}
