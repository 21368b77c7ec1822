using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Inventory;

/// <summary>Recognizes the format of a file of hosts, and reads it or says that it is not supported.</summary>
internal static class HostFile
{
    public static List<InventoryEntry> Read(SourceText source, bool ipv6IsEid, ProblemList problems)
    {
        var hosts = ReadFormat(source, ipv6IsEid, problems);
        if (!problems.HasErrors)
        {
            HostNaming.NoteDoubtful(hosts, problems);
        }

        return hosts;
    }

    private static List<InventoryEntry> ReadFormat(SourceText source, bool ipv6IsEid, ProblemList problems)
    {
        if (!source.Bytes.Contains((byte)0) && AnsibleInventory.Read(source, problems) is { } hosts)
        {
            return hosts;
        }

        if (ForeignFormats.Refuse(source, problems))
        {
            return [];
        }

        var list = new HostLines(ipv6IsEid, problems);
        var isNamedGenders = Path.GetFileName(source.Path).StartsWith("genders", StringComparison.Ordinal);
        return (isNamedGenders ? Genders() : null)
            ?? HostTable.Read(source, list, problems)
            ?? Genders()
            ?? list.Read(source);

        List<InventoryEntry>? Genders() => GendersFile.Read([.. HostLines.Lines(source)], isNamedGenders, problems);
    }
}
