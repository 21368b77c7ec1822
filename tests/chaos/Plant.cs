using System.Globalization;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Storage.Archive;
using ClusterRas.Storage.Sqlite;

namespace ClusterRas.Chaos;

/// <summary>Tampers with one ledger, to see that the verdicts would notice.</summary>
internal sealed record Plant(string Kind, Machine Machine, BootName Boot)
{
    /// <summary>A panic is taken out of a ledger.</summary>
    public const string LoseOne = "lose-one";

    /// <summary>A panic is written into a ledger a second time.</summary>
    public const string DoubleOne = "double-one";

    /// <summary>Does it, in a ledger and to a panic that are drawn.</summary>
    public static Plant Do(string kind, IReadOnlyList<Machine> machines, IReadOnlySet<BootName> panics, Prng prng)
    {
        var plant = new Plant(
            kind,
            machines[(int)prng.Below(machines.Count)],
            panics.OrderBy(boot => boot.Boot, StringComparer.Ordinal).ElementAt((int)prng.Below(panics.Count))
        );
        var id = new NodeLedger(plant.Machine.Name, plant.Machine.DataPath)
            .Read()
            .First(incident => incident.Boot.Id.Value == LedgerSchema.ReadId(plant.Boot.Boot))
            .Id.Index.Value;
        var where = string.Create(CultureInfo.InvariantCulture, $"WHERE log_index = {id}");
        using var ledger = SqliteConnection.Open(
            new LedgerFiles(plant.Machine.DataPath).Database,
            create: false,
            TimeSpan.FromSeconds(5)
        );
        ledger.Execute(
            kind == LoseOne
                ? $"DELETE FROM entries {where}; DELETE FROM snapshot_entries {where}"
                : $"INSERT INTO snapshot_entries SELECT log_index + 1000000, term, kind, payload FROM entries {where} "
                    + $"UNION ALL SELECT log_index + 1000000, term, kind, payload FROM snapshot_entries {where}"
        );
        if (kind == LoseOne)
        {
            using var archive = SqliteConnection.Open(
                ArchiveFile.PathIn(plant.Machine.DataPath),
                create: false,
                TimeSpan.FromSeconds(5)
            );
            new IncidentTable(archive, new(archive)).Delete(id);
        }

        return plant;
    }

    /// <summary>The verdicts name this promise, this ledger and this life.</summary>
    public bool IsReportedBy(IEnumerable<Finding> findings) =>
        findings.Any(f =>
            f.Invariant == (Kind == LoseOne ? "S3" : "S6")
            && f.Text.Contains($"ledger of {Machine.Name}", StringComparison.Ordinal)
            && f.Text.Contains(Boot.ToString(), StringComparison.Ordinal)
        );
}
