using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>Output of a serial console.</summary>
/// <param name="Cursor">For the next request; leave it out while it is 0.</param>
/// <param name="Gap">The text does not continue at the requested cursor.</param>
/// <param name="Location">Where it is read.</param>
/// <param name="Problem">Why it is not live.</param>
public sealed record SerialOutputJson(string Text, long Cursor, bool Gap, string? Location, string? Problem) : IReply
{
    public static SerialOutputJson Of(ConsoleText read) =>
        new(read.Text, read.Cursor, read.Gap, read.Location.OrNull(), read.Problem.OrNull());
}

/// <summary>What rasctl power status prints.</summary>
/// <param name="Power">on, off or unknown.</param>
/// <param name="ConfirmedOff">The BMC said off just now, the node has an open failure, and nothing contradicts that.</param>
/// <param name="Reason">Why it is not confirmed off.</param>
/// <param name="Unverified">The BMC is not known to be the node's.</param>
public sealed record PowerJson(string Node, string Power, bool ConfirmedOff, string Reason, string Bmc, bool Unverified)
    : IReply
{
    public static PowerJson Of(string node, PowerReading read) =>
        new(
            Node: node,
            Power: StateOf(read),
            ConfirmedOff: read.ConfirmedOff,
            Reason: read.Reason,
            Bmc: read.Bmc,
            Unverified: read.Unverified
        );

    public static string StateOf(PowerReading read) =>
        !read.HasOn ? "unknown"
        : read.On ? "on"
        : "off";
}
