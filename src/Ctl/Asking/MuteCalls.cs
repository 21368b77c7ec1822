using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Asking;

/// <summary>The calls that <c>rasctl mute</c> and <c>rasctl maintenance</c> share.</summary>
internal static class MuteCalls
{
    private const string Advice = "check the active mutes: rasctl mute list";

    /// <param name="mute">Without a host list it covers every node, which the caller must have confirmed.</param>
    public static async Task<Mute> MuteAsync(this ReachedNode asked, Mute mute, CancellationToken stop)
    {
        var request = new MuteRequest { Mute = mute, AllNodes = mute.NodeName.Length == 0 };
        var reply = await asked.CommandAsync((server, call) => server.Cluster.MuteAsync(request, call), Advice, stop);
        return reply.Mute;
    }

    public static Task<UnmuteReply> UnmuteAsync(
        this ReachedNode asked,
        UnmuteRequest request,
        CancellationToken stop
    ) => asked.CommandAsync((server, call) => server.Cluster.UnmuteAsync(request, call), Advice, stop);

    public static Task<ListMutesReply> ListMutesAsync(this ReachedNode asked, CancellationToken stop) =>
        asked.ReadAsync(asked.Cluster.ListMutesAsync, new ListMutesRequest(), ReachedNode.CheckCluster, stop);
}
