using ClusterRas.Protocol;

namespace ClusterRas.Storage;

/// <summary>The name of an entry in the ledger's <c>kind</c> columns. Existing ledgers have it, so it stays when the C# type is renamed.</summary>
internal static class StoredKind
{
    public static string Of(EntryPayload payload) =>
        payload switch
        {
            EntryPayload.Bootstrapped => "Founded",
            EntryPayload.TopologyChanged => "MapChanged",
            _ => payload.GetType().Name,
        };
}
