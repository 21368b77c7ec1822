using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Views;

namespace ClusterRas.Console.View;

/// <summary>The overview's search. A node must match every word.</summary>
internal static class SiteSearch
{
    private const int WordsMax = 8;

    /// <exception cref="FormatException">There are too many words, or a host list is invalid.</exception>
    public static Predicate<SiteNode> Parse(string search, NodeStatus status)
    {
        var words = search.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words.Length > WordsMax)
        {
            throw new FormatException($"a search has at most {WordsMax} words");
        }

        var tests = Array.ConvertAll(words, word => Test(word, status));
        return node => Array.TrueForAll(tests, test => test(node));
    }

    private static Predicate<SiteNode> Test(string word, NodeStatus status)
    {
        if (word.Split('=', 2) is [var key, var value])
        {
            return node => node.Label(key) == value;
        }

        if (word.AsSpan().ContainsAny('[', ','))
        {
            var hosts = HostList.Parse(word);
            return node => hosts.Contains(node.Name);
        }

        if (Array.FindAll(Enum.GetValues<NodeHeat>(), heat => Is(heat.ToString())) is [var wanted])
        {
            return node => node.Heat == wanted;
        }

        var states = Array.FindAll(
            Enum.GetValues<NodeState>(),
            state => Is(state.Name()) || Is(EnumNames.Keyword(state))
        );
        return node =>
            states.Contains(node.State)
            || IsIn(node.Name)
            || node.Labels.Any(label => IsIn(label.Value))
            || IsIn(NodeQuery.KernelOf(status, node.Id))
            || status
                .Book.Conditions.ActiveOf(node.Id)
                .Any(record => IsIn(record.Condition.Type) || IsIn(record.Condition.Subject));

        bool Is(string name) => name.Equals(word, StringComparison.OrdinalIgnoreCase);

        bool IsIn(string text) => text.Contains(word, StringComparison.OrdinalIgnoreCase);
    }
}
