using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.ConmanFiles;

/// <summary>conman.pswd: lines of <c>HOST-REGEX : USER : PASSWORD [: KEY]</c>, where the first match wins.</summary>
public sealed partial class ConmanPasswords
{
    /// <summary>Where conman's scripts look for it.</summary>
    public const string DefaultPath = "/etc/conman.pswd";

    // Lines that name one host are indexed, so that a line per host needs no quadratic search.
    private readonly Dictionary<string, List<Entry>> literals = [];
    private readonly List<Entry> patterns = [];
    private readonly List<ConmanProblem> problems = [];

    private ConmanPasswords() { }

    /// <summary>The lines that were skipped.</summary>
    public IReadOnlyList<ConmanProblem> Problems => problems;

    /// <summary>Reads a file of at most 16 MiB.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static ConmanPasswords Load(string path) => Parse(ConmanText.Read(path));

    /// <summary>Parses the text of a file; never throws.</summary>
    public static ConmanPasswords Parse(string text)
    {
        var file = new ConmanPasswords();
        using var reader = new StringReader(text);
        for (var number = 1; reader.ReadLine() is { } line; number++)
        {
            if (line.Trim() is not ([] or ['#', ..]))
            {
                file.Add(number, line.Split(':', StringSplitOptions.TrimEntries));
            }
        }

        return file;
    }

    /// <summary>The first login for a host; null: none.</summary>
    /// <param name="user">Null or empty: any user.</param>
    public BmcLogin? Find(string host, string? user = null)
    {
        var literal = literals.GetValueOrDefault(host)?.Find(IsUser);
        var pattern = patterns.Find(entry =>
            (literal is null || entry.Line < literal.Line) && IsUser(entry) && Matches(entry.Pattern, host)
        );
        return (pattern ?? literal)?.Login;

        bool IsUser(Entry entry) => string.IsNullOrEmpty(user) || entry.Login.User == user;
    }

    private static bool Matches(Regex? pattern, string host)
    {
        try
        {
            return pattern?.IsMatch(host) ?? true;
        }
        catch (RegexMatchTimeoutException)
        {
            return false;
        }
    }

    private void Add(int line, string[] fields)
    {
        if (fields.Length is not (3 or 4))
        {
            problems.Add(
                new(line, IsError: true, "expected HOST-REGEX : USER : PASSWORD [: KEY], with no other colon")
            );
            return;
        }

        var host = fields[0];
        var entry = new Entry(line, new(fields[1], fields[2], fields.ElementAtOrDefault(3) ?? ""), null);
        if (Literal().IsMatch(host))
        {
            host = host.Replace("\\", "", StringComparison.Ordinal);
            literals.TryAdd(host, []);
            literals[host].Add(entry);
            return;
        }

        try
        {
            // Anchored without a group, as conman's scripts do. An empty pattern matches every host.
            patterns.Add(
                host.Length == 0
                    ? entry
                    : entry with
                    {
                        Pattern = new Regex($"^{host}$", RegexOptions.None, TimeSpan.FromSeconds(1)),
                    }
            );
        }
        catch (ArgumentException)
        {
            problems.Add(new(line, IsError: true, "the host is not a valid regular expression"));
        }
    }

    // Escaped dots, or an IPv4 address, whose dots nobody means as wildcards.
    [GeneratedRegex(@"^(([A-Za-z0-9_-]|\\\.)+|[0-9]+(\.[0-9]+){3})\z")]
    private static partial Regex Literal();

    private sealed record Entry(int Line, BmcLogin Login, Regex? Pattern);
}
