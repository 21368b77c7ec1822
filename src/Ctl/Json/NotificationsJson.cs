using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Ctl.Json;

internal sealed record EndedMaintenanceJson(
    IEnumerable<MuteJson> Ended,
    IEnumerable<MuteJson> Mutes,
    IEnumerable<MuteJson> Covering
) : ICtlReply
{
    public static EndedMaintenanceJson Of(
        IEnumerable<Mute> ended,
        IEnumerable<Mute> kept,
        IEnumerable<Mute> covering
    ) => new(ended.Select(MuteJson.Of), kept.Select(MuteJson.Of), covering.Select(MuteJson.Of));
}

internal sealed record ChannelTestJson(
    string Node,
    string Channel,
    bool Delivered,
    string Detail,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Response
) : ICtlReply
{
    public static ChannelTestJson Of(string node, string channel, TestChannelReply reply) =>
        new(node, channel, reply.Delivered, reply.Detail, reply.Response.OrNull());
}
