using ClusterRas.Storage.Archive;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage;

/// <summary>What a backup or server with a sound ledger lacks of the cluster's data.</summary>
public sealed class MissingData
{
    private const int TextsNamed = 3;

    /// <summary>Reasons that name no records, such as a server that was behind.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>The digests of attachment texts.</summary>
    public HashSet<string> Texts { get; } = [];

    /// <summary>Periods of the archive.</summary>
    public List<V1.ArchiveGap> Gaps { get; } = [];

    /// <summary>Rows of the archive, which a restore skips.</summary>
    public List<V1.DamagedRow> Damaged { get; } = [];

    /// <summary>The digests of attachment texts that do not match them, which a restore skips too.</summary>
    public HashSet<string> DamagedTexts { get; } = [];

    public bool IsEmpty => Problems.Count + Texts.Count + Gaps.Count + Damaged.Count + DamagedTexts.Count == 0;

    /// <summary>Decodes every row and text of a backup.</summary>
    /// <param name="path">A verified backup.</param>
    /// <param name="isLedgerOnly">It need not have the archive and the texts.</param>
    public static MissingData OfBackup(string path, bool isLedgerOnly = false) =>
        BackupExtras.Read(path, extras => Of(extras, isLedgerOnly))
        ?? (
            isLedgerOnly
                ? new()
                : new() { Problems = { "it has only the ledger, without the archive and attachment texts" } }
        );

    /// <summary>Adds the gaps in which incidents may be missing. Those of a quorum recovery do not count: no server has more.</summary>
    /// <param name="summary">Null: there is no archive.</param>
    public void AddArchive(V1.HistorySummary? summary)
    {
        if (summary is null)
        {
            Problems.Add("it has no archive");
            return;
        }

        if (summary.Problem.Length > 0)
        {
            Problems.Add($"the server could not update its archive ({summary.Problem.TrimEnd('.')})");
        }

        Gaps.AddRange(ArchiveGaps.Missed(summary.Archive ?? new()).Where(static gap => gap.UntilUnixMs > 0));
        Damaged.AddRange(summary.Archive?.Damaged ?? []);
    }

    /// <summary>Adds the rows that the part's source has left out, and those that cannot be decoded. It changes the part.</summary>
    public void AddDamaged(V1.HistoryPart part) => Damaged.AddRange(RowDecoder.Sift(part).Damaged);

    public bool HasDamageBeyond(MissingData other) =>
        Damaged.Select(DamagedRows.Key).Except(other.Damaged.Select(DamagedRows.Key)).Any()
        || !DamagedTexts.IsSubsetOf(other.DamagedTexts);

    /// <summary>Whether this lacks only texts, rows and periods that <paramref name="other"/> lacks too.</summary>
    public bool IsWithin(MissingData other) =>
        Problems.Count == 0
        && Texts.IsSubsetOf(other.Texts)
        && Gaps.TrueForAll(other.Gaps.Contains)
        && !HasDamageBeyond(other);

    /// <summary>One clause for each thing that is missing.</summary>
    public IEnumerable<string> Describe() =>
        Problems
            .Concat(Gaps.Select(Describe))
            .Concat(Damaged.Count > 0 ? [$"its archive has {DamagedRows.Describe(Damaged)}"] : [])
            .Concat(
                DamagedTexts.Count > 0
                    ? [$"{DamagedTexts.Count} of its attachment texts cannot be read ({Name(DamagedTexts)})"]
                    : []
            )
            .Concat(Texts.Count > 0 ? [$"it lacks {Texts.Count} of the attachment texts ({Name(Texts)})"] : []);

    public override string ToString() => string.Join("; ", Describe());

    private static string Name(HashSet<string> digests) =>
        $"SHA-256 {string.Join(", ", digests.Order(StringComparer.Ordinal).Take(TextsNamed))}"
        + (digests.Count > TextsNamed ? " and more" : "");

    private static string Describe(V1.ArchiveGap gap) =>
        gap.FromUnixMs > 0
            ? $"its archive has a gap from {Time(gap.FromUnixMs)} to {Time(gap.UntilUnixMs)}"
            : $"its archive has a gap before {Time(gap.UntilUnixMs)}";

    private static string Time(long unixMs) => $"{DateTimeOffset.FromUnixTimeMilliseconds(unixMs):u}";

    private static MissingData Of(BackupExtras extras, bool isLedgerOnly)
    {
        var missing = new MissingData();
        missing.Problems.AddRange(extras.Problems());
        if (!isLedgerOnly)
        {
            missing.AddArchive(extras.History().FirstOrDefault()?.Summary);
            foreach (var part in extras.History())
            {
                missing.AddDamaged(part);
            }

            missing.DamagedTexts.UnionWith(
                extras.Texts().Where(static one => one.Text is null).Select(static one => one.Digest)
            );
            missing.Texts.UnionWith(extras.Digests(areMissing: true));
        }

        return missing;
    }
}
