using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Verification;

/// <summary>What the SMBIOS UUIDs of all nodes say about a node and a BMC's system GUID.</summary>
/// <param name="Uuid">The node's UUID if it tells the machine from all others, else empty.</param>
/// <param name="Owner">The name of the other node whose UUID the GUID is; null: none.</param>
/// <param name="Doubt">Why the GUID is not known to be the node's; null: it is.</param>
public sealed record UuidMatch(string Uuid, string? Owner, string? Doubt);

/// <summary>The SMBIOS UUIDs of the nodes' current boots. Immutable.</summary>
internal sealed class SystemUuids
{
    // Firmware defaults that many boards keep.
    private static readonly string[] Placeholders =
    [
        "00000000000000000000000000000000",
        "ffffffffffffffffffffffffffffffff",
        "fefefefefefefefefefefefefefefefe",
        "03000200040005000006000700080009",
        "123456781234567890abcddeefaabbcc",
        "4c4c454400002010802080c04f202020",
        "00112233445566778899aabbccddeeff",
    ];

    private readonly Dictionary<NodeId, string> byNode = [];
    private readonly ILookup<string, (NodeId Id, string Name)> byUuid;

    public SystemUuids(IEnumerable<(NodeId Id, string Name, string Uuid)> nodes)
    {
        var known = nodes.Select(static node => node with { Uuid = Normalize(node.Uuid) }).ToList();
        known.ForEach(node => byNode[node.Id] = node.Uuid);
        byUuid = known.ToLookup(static node => node.Uuid, static node => (node.Id, node.Name));
    }

    public static SystemUuids Of(ClusterView view) =>
        new(view.Nodes.Nodes.Select(node => (node.Id, node.Name, Of(view.State, node.Id) ?? "")));

    /// <summary>Null: the node's current boot is not described yet. Empty: it has no UUID.</summary>
    public static string? Of(ClusterState state, NodeId node) =>
        state.NodeBoots.GetValueOrDefault(node) is { } boots && state.Boots.Of(node, boots.Current.Id) is { } boot
            ? Normalize(boot.Details.SystemUuid)
            : null;

    /// <summary>32 hex digits in lower case; empty: the text is no UUID.</summary>
    public static string Normalize(string text) => Guid.TryParse(text, out var uuid) ? uuid.ToString("N") : "";

    /// <summary>Like <see cref="Normalize"/>, for a BMC's answer. One that is starting gives only zeros or ones, which is none.</summary>
    public static string GuidOf(string text) =>
        Normalize(text) is var guid && guid.Trim('0') != "" && guid.Trim('f') != "" ? guid : "";

    /// <summary>The nodes whose UUID the GUID is.</summary>
    public List<(NodeId Id, string Name)> HoldersOf(string guid) =>
        IsPlaceholder(guid) ? [] : [.. ByteOrders(guid).SelectMany(order => byUuid[order]).Distinct()];

    /// <param name="guid">As <see cref="Normalize"/> gives it.</param>
    public UuidMatch Match(NodeId node, string guid)
    {
        var uuid = byNode.GetValueOrDefault(node, "");
        var holders = HoldersOf(guid);
        var owner = holders is [var only] && only.Id != node ? only.Name : null;
        if (IsPlaceholder(uuid))
        {
            return new("", owner, $"the node reports {(uuid == "" ? "no" : "a placeholder as its")} SMBIOS UUID");
        }

        if (
            byUuid[uuid].Where(other => other.Id != node).Select(static other => other.Name).FirstOrDefault() is
            { } twin
        )
        {
            return new("", owner, $"the node has the same SMBIOS UUID as {twin}");
        }

        if (holders is [var holder] && holder.Id == node)
        {
            return new(uuid, null, null);
        }

        var doubt = IsPlaceholder(guid)
            ? "the BMC reports no system GUID of its own"
            : $"its system GUID {guid} is not the node's SMBIOS UUID {uuid}";
        return new(uuid, owner, doubt);
    }

    public static bool IsPlaceholder(string uuid) => uuid == "" || ByteOrders(uuid).Any(Placeholders.Contains);

    /// <summary>IPMI reverses all bytes and SMBIOS the first three fields. BMCs do either, both or neither.</summary>
    public static string[] ByteOrders(string uuid)
    {
        var bytes = Convert.FromHexString(uuid);
        byte[] reversed = [.. Enumerable.Reverse(bytes)];
        byte[] swappedThenReversed = [.. Enumerable.Reverse(new Guid(bytes).ToByteArray(bigEndian: true))];
        return
        [
            uuid,
            new Guid(bytes).ToString("N"),
            Convert.ToHexStringLower(reversed),
            new Guid(reversed).ToString("N"),
            Convert.ToHexStringLower(swappedThenReversed),
        ];
    }
}
