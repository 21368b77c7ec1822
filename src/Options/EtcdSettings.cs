using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>How to reach etcd.</summary>
/// <param name="Endpoints">At least one; all with the same scheme.</param>
public sealed record EtcdSettings(ImmutableArray<Uri> Endpoints)
{
    /// <summary>The key prefix if none is configured.</summary>
    public const string PrefixDefault = "/clusterras";

    private const int PrefixLengthMax = 200;

    private static readonly (string Option, string Needs)[] Dependencies =
    [
        ("etcd_cert", "etcd_key"),
        ("etcd_key", "etcd_cert"),
        ("etcd_user", "etcd_password_file"),
        ("etcd_password_file", "etcd_user"),
        .. EtcdOptions.All.Select(option => (option.Name, "etcd")),
    ];

    /// <summary>The key prefix, without a trailing slash.</summary>
    public string Prefix { get; init; } = PrefixDefault;

    /// <summary>Null: the system's trust store.</summary>
    public string? CaFile { get; init; }

    /// <summary>Null: no client certificate.</summary>
    public string? CertificateFile { get; init; }

    /// <summary>Set together with <see cref="CertificateFile"/>.</summary>
    public string? KeyFile { get; init; }

    /// <summary>Null: no password authentication.</summary>
    public string? User { get; init; }

    /// <summary>Set together with <see cref="User"/>.</summary>
    public string? PasswordFile { get; init; }

    /// <summary>Validates the values of <see cref="EtcdOptions"/>. Opens no file.</summary>
    /// <param name="values">An option's values by its name; empty: not set.</param>
    /// <param name="refuse">Receives an option's name, what is wrong with it, and what was expected.</param>
    /// <returns>Null: no valid endpoint is configured.</returns>
    public static EtcdSettings? Read(Func<string, IEnumerable<string>> values, Action<string, string, string> refuse)
    {
        string? Value(string name) => values(name).FirstOrDefault();
        void Invalid(string name, string fault) => refuse(name, fault, NodeOption.Of(name).Expected);

        foreach (var (option, needs) in Dependencies)
        {
            if (Value(option) is not null && Value(needs) is null)
            {
                refuse(option, $"is set without {needs}", $"{needs} ({NodeOption.Of(needs).CommandLine}) too");
            }
        }

        var endpoints = new List<Uri>();
        foreach (var text in values("etcd").SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries)))
        {
            if (text.Contains('@', StringComparison.Ordinal))
            {
                refuse("etcd", "has credentials in a URL", "them in etcd_user and etcd_password_file");
            }
            else if (
                Uri.TryCreate(text, UriKind.Absolute, out var url)
                && url is { Scheme: "http" or "https", PathAndQuery: "/", Fragment: "", Port: > 0 }
                && text.TrimEnd('/').EndsWith($":{url.Port}", StringComparison.Ordinal)
            )
            {
                endpoints.Add(url);
            }
            else
            {
                Invalid("etcd", $"has {Spelling.Shown(text)}");
            }
        }

        if (endpoints.Exists(url => url.Scheme != endpoints[0].Scheme))
        {
            Invalid("etcd", "mixes http and https");
        }
        else if (endpoints is [{ Scheme: "http" }, ..] && (Value("etcd_ca") ?? Value("etcd_cert")) is not null)
        {
            refuse("etcd", "uses http although certificates are set", "https URLs");
        }

        if (endpoints.Count > 0 && Value("record") is not null)
        {
            refuse("record", "is set together with etcd", "one of the two: only the embedded Raft can be recorded");
        }

        var prefix = Value("etcd_prefix") ?? PrefixDefault;
        if (
            prefix.Length is 0 or > PrefixLengthMax
            || !prefix.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '/' or '.' or '_' or '-')
        )
        {
            Invalid("etcd_prefix", $"is {Spelling.Shown(prefix)}");
        }

        if (Value("etcd_user") is { } user && (user.Length == 0 || user.Contains(':', StringComparison.Ordinal)))
        {
            Invalid("etcd_user", "is empty or contains a colon");
        }

        return endpoints.Count == 0
            ? null
            : new([.. endpoints.Distinct()])
            {
                Prefix = prefix.TrimEnd('/'),
                CaFile = Value("etcd_ca"),
                CertificateFile = Value("etcd_cert"),
                KeyFile = Value("etcd_key"),
                User = Value("etcd_user"),
                PasswordFile = Value("etcd_password_file"),
            };
    }
}
