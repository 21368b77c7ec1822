namespace ClusterRas.Evidence.KernelLogs;

/// <summary>Finds which of up to 128 keywords a text contains, in one pass, by a hash of their first three characters.</summary>
/// <remarks>Under NativeAOT, SearchValues of strings took almost half of the classifier's time.</remarks>
internal sealed class KeywordIndex
{
    private const int Mask = (1 << 15) - 1;

    private readonly string[] keywords;

    // Chains of the keywords with one hash, numbered from 1.
    private readonly byte[] first = new byte[Mask + 1];
    private readonly byte[] next;

    public KeywordIndex(string[] keywords)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(keywords.Length, 128);
        (this.keywords, next) = (keywords, new byte[keywords.Length]);
        for (var index = 0; index < keywords.Length; index++)
        {
            var hash = keywords[index][..3].Aggregate(0, Roll) & Mask;
            (next[index], first[hash]) = (first[hash], (byte)(index + 1));
        }
    }

    /// <returns>Bit n is set if the text contains keyword n.</returns>
    public UInt128 Find(ReadOnlySpan<char> text)
    {
        var found = UInt128.Zero;
        for (int at; (at = NextCandidate(text, out var number)) >= 0; text = text[(at + 1)..])
        {
            for (; number > 0; number = next[number - 1])
            {
                if (text[at..].StartsWith(keywords[number - 1], StringComparison.Ordinal))
                {
                    found |= UInt128.One << (number - 1);
                }
            }
        }

        return found;
    }

    private static int Roll(int hash, char letter) => (hash << 5) ^ letter;

    private int NextCandidate(ReadOnlySpan<char> text, out int number)
    {
        var (table, hash) = (first, 0);
        for (var at = 0; at < text.Length; at++)
        {
            hash = Roll(hash, text[at]);
            if (table[hash & Mask] != 0 && at >= 2)
            {
                number = table[hash & Mask];
                return at - 2;
            }
        }

        number = 0;
        return -1;
    }
}
