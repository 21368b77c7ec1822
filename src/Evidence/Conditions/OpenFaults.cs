namespace ClusterRas.Evidence.Conditions;

/// <summary>The devices or parts behind one condition that have not recovered, each with the position of its last fault.</summary>
internal sealed class OpenFaults
{
    public const int Max = 1024;

    /// <summary>Stands for those beyond the limit. No subject has a space, so no recovery ends it.</summary>
    private const string Uncounted = "too many";

    private readonly Dictionary<string, long> positions = [];

    public bool IsEmpty => positions.Count == 0;

    public static string NameOf(string subject, string? part) => part is null ? subject : $"{subject} /{part}";

    /// <param name="position">Null: the fault is not from the kernel log, so it cannot be ordered with a recovery.</param>
    public void Add(string name, long? position) =>
        positions[positions.Count < Max || positions.ContainsKey(name) ? name : Uncounted] = position ?? long.MaxValue;

    /// <summary>A recovery that is read again after a restart must not end a later fault.</summary>
    public bool Remove(string name, long position) =>
        positions.TryGetValue(name, out var last) && last < position && positions.Remove(name);

    public Dictionary<string, long> Save() => new(positions);
}
