namespace ClusterRas.Harness.Benchmarks;

/// <summary>A Markdown table with one column per configuration or period.</summary>
public sealed class Table
{
    private readonly OrderedDictionary<string, List<string>> rows = [];

    /// <summary>Appends a cell to a row. The first row is the heading.</summary>
    public void Add(string row, string cell)
    {
        rows.TryAdd(row, []);
        rows[row].Add(cell);
    }

    public void Print()
    {
        foreach (var (index, (name, cells)) in rows.Index())
        {
            Console.WriteLine($"| {name} | {string.Join(" | ", cells)} |");
            if (index == 0)
            {
                Console.WriteLine($"|{string.Concat(Enumerable.Repeat("---|", cells.Count + 1))}");
            }
        }

        Console.WriteLine();
    }
}
