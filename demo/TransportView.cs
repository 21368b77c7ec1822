using System.Text.Json;

namespace ClusterRas.Demo;

/// <summary>What carries one link: <c>rasctl --node N --json status --links</c>.</summary>
/// <param name="Transport">The wire in use, those beside it, and after a semicolon why no better one; empty: there is one wire only.</param>
internal sealed record TransportView(string Peer, int Die, string Transport)
{
    /// <summary>Reads what rasctl printed.</summary>
    public static TransportView Read(JsonElement json) =>
        new(json.GetProperty("peer").ToString(), json.GetProperty("die").GetInt32(), JsonText.WordOf(json, "wire"));

    /// <summary>The wire in use alone. A node that was given one wire says nothing of it, and these all have gRPC.</summary>
    public string InUse => Transport.Length == 0 ? "grpc" : Transport.Split(" +", 2)[0].Split(';', 2)[0];
}
