using System.Globalization;

namespace ClusterRas.Options;

/// <summary>A process whose crash is a condition of its node.</summary>
/// <param name="Uid">An account that counts besides the system accounts.</param>
public sealed record WatchedProcess(string Name, uint? Uid)
{
    /// <summary>The name as the kernel keeps it.</summary>
    public string Comm => Name[..Math.Min(Name.Length, 15)];

    /// <summary>Parses NAME[:UID]; null: it is malformed.</summary>
    public static WatchedProcess? Parse(string text) =>
        text.Split(':') switch
        {
            [var name, ..] when name.Length is 0 or > 64 || name.Any(c => c is <= ' ' or > '~' or '/' or ',') => null,
            [var name] => new(name, null),
            [var name, var account]
                when uint.TryParse(account, NumberStyles.None, CultureInfo.InvariantCulture, out var uid) => new(
                name,
                uid
            ),
            _ => null,
        };
}
