using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Asking;

/// <summary>Host lists on the command line. An invalid one is a usage error.</summary>
internal static class HostArgument
{
    /// <summary>The text, if it is a valid host list.</summary>
    public static string Checked(string text) => Read(text, static list => list.ToString());

    public static List<string> Expand(string text, int countMax) => Read(text, list => list.Expand(countMax));

    /// <summary>Names of servers, separated by commas, or a host list with ranges.</summary>
    public static string[] Servers(string text) =>
        HostList.IsRange(text)
            ? [.. Expand(text, Limits.NodeCountMax)]
            : text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static T Read<T>(string text, Func<HostList, T> use)
    {
        try
        {
            return use(HostList.Parse(text));
        }
        catch (FormatException error)
        {
            throw RefusedException.Usage($"invalid host list {Printable.Of(Spelling.Shown(text))}: {error.Message}.");
        }
    }
}
