using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Local;

/// <summary>The words by which operators switch event kinds on.</summary>
public static class EventKindNames
{
    /// <summary>All of them, in the order of the alarm ids.</summary>
    public static readonly (string Word, EventKind Kind)[] All =
    [
        .. IncidentNames.Reportable.Select(row => (row.Word, (EventKind)row.Number)),
    ];

    /// <summary>Also accepts "silent" and "condition", which no source reports.</summary>
    public static bool TryParseIncidentKind(string word, out EventKind kind)
    {
        kind = (EventKind)(IncidentNames.Kind(word)?.Number ?? 0);
        return kind != EventKind.None;
    }
}
