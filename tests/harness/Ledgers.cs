using System.Globalization;
using ClusterRas.Protocol;

namespace ClusterRas.Harness;

/// <summary>What the ledgers of all nodes tell, read from the nodes' own SQLite files while they run.</summary>
public static class Ledgers
{
    /// <summary>Holds every ledger against what was done.</summary>
    /// <param name="ledgers">Those of all nodes, none away.</param>
    /// <param name="present">Lives that go on.</param>
    /// <param name="panics">Lives that ended with a panic that some kernel was told of.</param>
    /// <param name="trulySilent">Lives that it was right to call silent.</param>
    public static LedgerVerdict Judge(
        IReadOnlyList<NodeLedger> ledgers,
        IReadOnlySet<BootName> present,
        IReadOnlySet<BootName> panics,
        IReadOnlySet<BootName> trulySilent
    )
    {
        var findings = new List<Finding>();
        var lost = new HashSet<BootName>();
        var doubled = new HashSet<BootName>();
        var falselySilent = new HashSet<BootName>();
        var essences = new List<(NodeLedger Ledger, HashSet<string> Rows)>();
        foreach (var ledger in ledgers)
        {
            // An operator orders a quarantine, so no kernel has reported it.
            var byBoot = ledger.Read().Where(row => !OutagePaging.IsByHand(row)).ToLookup(NameOf);
            foreach (var boot in panics)
            {
                var rows = byBoot[boot].ToList();
                var reported = rows.Count(row => row.Kind == EventKind.Panic);
                if (reported == 0)
                {
                    lost.Add(boot);
                    findings.Add(new("S3", $"the panic of {boot} is not in the ledger of {ledger.Name}"));
                }
                else if (reported > 1 || rows.GroupBy(row => row.SurvivedIncidents).Any(claim => claim.Count() > 1))
                {
                    doubled.Add(boot);
                    var ids = string.Join(
                        ", ",
                        rows.Select(row => $"#{row.Id.Index.Value} {row.Kind} claim {row.SurvivedIncidents}")
                    );
                    findings.Add(new("S6", $"the panic of {boot} is doubled in the ledger of {ledger.Name}: {ids}"));
                }
                else if (rows.Exists(row => row.IsOpen) && !present.Contains(boot))
                {
                    findings.Add(
                        new(
                            "L5",
                            $"the panic of {boot} is still open in the ledger of {ledger.Name}; its machine is back"
                        )
                    );
                }
            }

            foreach (var rows in byBoot.Where(rows => !panics.Contains(rows.Key)))
            {
                if (rows.Any(row => row.Kind != EventKind.Silent))
                {
                    findings.Add(new("S6", $"{ledger.Name} has an incident of {rows.Key} that nobody told"));
                }
                else if (!trulySilent.Contains(rows.Key))
                {
                    falselySilent.Add(rows.Key);
                }
            }

            essences.Add((ledger, [.. byBoot.SelectMany(rows => rows).Select(Essence)]));
        }

        findings.AddRange(Differences(essences));
        return new LedgerVerdict(lost.Count, doubled.Count, falselySilent, findings);
    }

    private static BootName NameOf(Incident row) =>
        new(row.Victim.Value + 1, row.Boot.Id.Value.ToString("x32", CultureInfo.InvariantCulture));

    private static string Essence(Incident row) =>
        $"#{row.Id.Index.Value} {row.Kind} of {NameOf(row)}: {(row.IsOpen ? "open" : "closed " + row.Closed)}";

    // What most of them have is held to be right.
    private static IEnumerable<Finding> Differences(List<(NodeLedger Ledger, HashSet<string> Rows)> essences)
    {
        var counts = essences.SelectMany(e => e.Rows).CountBy(row => row).ToDictionary();
        foreach (var (ledger, rows) in essences)
        {
            var missing = counts
                .Where(c => c.Value > essences.Count / 2 && !rows.Contains(c.Key))
                .Select(c => c.Key)
                .ToList();
            var extra = rows.Where(row => counts[row] <= essences.Count / 2).ToList();
            if (missing.Count + extra.Count > 0)
            {
                var what = string.Join(
                    "; ",
                    missing.Take(3).Select(m => "lacks " + m).Concat(extra.Take(3).Select(e => "alone has " + e))
                );
                yield return new("L3", $"the ledger of {ledger.Name} differs from most: {what}");
            }
        }
    }
}
