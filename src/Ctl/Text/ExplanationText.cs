using ClusterRas.Options;

namespace ClusterRas.Ctl.Text;

/// <summary>Options for people.</summary>
internal static class ExplanationText
{
    public static void Write(Page page, Explanation one)
    {
        page.Line($"{one.Name}: {one.What}");
        page.Line($"  where    {Location(one)}; {(one.IsOfTheCluster ? "the same on all nodes" : "per node")}");
        page.Line($"  default  {one.Default}{(one.Unit.Length > 0 ? $" {one.Unit}" : "")}");
        page.Line($"  range    {one.Range}");
        foreach (var relation in one.Relations)
        {
            page.Line($"  requires {relation}");
        }

        foreach (var outside in one.Outside)
        {
            page.Line($"  note     {outside}");
        }
    }

    // Where is also a JSON value, which keeps its first release's wording.
    private static string Location(Explanation one) =>
        (one.IsOfTheCluster ? "topology file:" : "rasd.json, or") + one.Where.Split(':', 2)[^1].TrimEnd();

    public static void WriteAll(Page page, IReadOnlyList<Explanation> all)
    {
        foreach (var isOfTheCluster in new[] { true, false })
        {
            page.Line(isOfTheCluster ? "Cluster options (topology file):" : "Node options (rasd.json or rasd flags):");
            var sheet = new Sheet("OPTION", "DEFAULT", "RANGE");
            foreach (var one in all.Where(one => one.IsOfTheCluster == isOfTheCluster))
            {
                sheet.Add(one.Name, one.Default, one.Range);
            }

            page.Table(sheet);
            page.Line();
        }

        page.Line("For details, run: rasctl config explain NAME");
    }
}
