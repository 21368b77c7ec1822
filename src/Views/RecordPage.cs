namespace ClusterRas.Views;

/// <summary>One page of incidents or audit entries, newest first.</summary>
/// <param name="Warnings">Why some may be missing from the period that it covers.</param>
public sealed record RecordPage<T>(IReadOnlyList<T> Items, bool HasMore, IReadOnlyList<string> Warnings);
