using ClusterRas.Wire.V1;

namespace ClusterRas.Views.Json;

/// <summary>The results of an operator's actions for programs.</summary>
public static class ActionJson
{
    public static string MuteEnded(ulong id, UnmuteReply reply) =>
        JsonLine.Of(json =>
        {
            json.WriteNumber("ended", id);
            if (reply.Hosts.Length > 0)
            {
                json.Word("hosts", reply.Hosts);
                json.Word("remaining", reply.Rest?.NodeName);
            }
        });

    public static string Of(ReleaseActionsReply reply) =>
        JsonLine.Of(json =>
        {
            json.WriteStartArray("released");
            foreach (var id in reply.Incidents)
            {
                json.WriteNumberValue(id);
            }

            json.WriteEndArray();
        });

    public static string Of(string node, bool isOff, DrainReply reply) =>
        JsonLine.Of(json =>
        {
            json.Word("node", node);
            json.WriteBoolean("draining", !isOff);
            json.WordList("voters", reply.VoterNodeNames);
            json.Word("master", reply.MasterNodeName);
            json.WriteNumber("term", reply.Term);
        });
}
