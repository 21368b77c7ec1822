using System.Collections.Immutable;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Reads a channel's HTTP client settings. Errors never quote a value, which may be a secret.</summary>
internal sealed class NotificationHttpReader(JsonMembers channel, ProblemList problems)
{
    private static readonly string[] ReservedHeaders =
    [
        "Authorization",
        "Host",
        "Connection",
        "Transfer-Encoding",
        "Idempotency-Key",
        "Clusterras-Attempt",
        "Allow",
        "Expires",
        "Last-Modified",
    ];

    // By member name, which is unique across the sections.
    private readonly Dictionary<string, int> offsets = [];
    private readonly Dictionary<string, Said<string>> values = [];
    private readonly List<HeaderSetting> headers = [];

    public ChannelHttpSetting Read(Said<string>? tokenFile)
    {
        if (tokenFile is not null)
        {
            offsets["token_file"] = tokenFile.At.Offset;
        }

        ReadMembers(channel, NotificationHttpOption.All);
        AtMostOne("token_file", "basic_auth", "authorization");
        AtMostOne("username", "username_file");
        AtMostOne("password", "password_file");
        AtMostOne("credentials", "credentials_file");
        Requires("basic_auth", "username", "username_file");
        Requires("authorization", "credentials", "credentials_file");
        Requires("cert_file", "key_file");
        Requires("key_file", "cert_file");
        return new ChannelHttpSetting(values.ToImmutableDictionary(), [.. headers]);
    }

    private static bool IsToken(string text) =>
        text.Length > 0
        && text.All(letter =>
            char.IsAsciiLetterOrDigit(letter) || "!#$%&'*+-.^_`|~".Contains(letter, StringComparison.Ordinal)
        );

    private static bool IsValid(string name, string text) =>
        !text.Any(char.IsControl)
        && name switch
        {
            "password" or "no_proxy" => true,
            "type" => IsToken(text),
            "server_name" => Uri.CheckHostName(text) is UriHostNameType.Dns or UriHostNameType.IPv4,
            "proxy_url" => Uri.TryCreate(text, UriKind.Absolute, out var url)
                && url is { Scheme: "http" or "https" or "socks5" or "socks5h", Host.Length: > 0 },
            _ => text.Length > 0,
        };

    private void ReadMembers(JsonMembers owner, IEnumerable<NotificationHttpOption> options)
    {
        foreach (var option in options)
        {
            if (owner.Get<JsonTree>(option.Form) is not { } value)
            {
                continue;
            }

            var isText = option is { IsFlag: false, Members: [], Name: not NotificationHttpOption.Headers };
            offsets[option.Name] = value.Offset;
            switch (value)
            {
                case JsonTree.Object map when option.Name == NotificationHttpOption.Headers:
                    ReadHeaders(map, option);
                    break;
                case JsonTree.Object section when option.Members.Length > 0:
                    ReadMembers(
                        new JsonMembers(
                            section,
                            $"{channel.Owner}: {option.Name}",
                            [.. option.Members.Select(member => member.Form)],
                            problems
                        ),
                        option.Members
                    );
                    break;
                case JsonTree.Literal { Raw: "true" or "false" } flag when option.IsFlag:
                    values[option.Name] = new Said<string>(flag.Raw, problems.At(flag.Offset));
                    break;
                case JsonTree.Text text when isText && IsValid(option.Name, text.Value):
                    values[option.Name] = new Said<string>(text.Value, problems.At(text.Offset));
                    break;
                default:
                    Invalid(value.Offset, option);
                    if (!isText)
                    {
                        // Or its members would also be reported as missing.
                        offsets.Remove(option.Name);
                    }

                    break;
            }
        }
    }

    private void ReadHeaders(JsonTree.Object map, NotificationHttpOption option)
    {
        foreach (var header in map.Members)
        {
            if (!IsToken(header.Name) || header.Value is not JsonTree.Object { Members.Count: > 0 } sources)
            {
                Invalid(header.Offset, option);
                continue;
            }

            if (
                ReservedHeaders.Contains(header.Name, StringComparer.OrdinalIgnoreCase)
                || header.Name.StartsWith("Content-", StringComparison.OrdinalIgnoreCase)
            )
            {
                Refuse(
                    header.Offset,
                    $"the header {header.Name} is reserved",
                    "a custom header",
                    "remove it; credentials belong in authorization or basic_auth"
                );
                continue;
            }

            foreach (var source in sources.Members)
            {
                if (
                    NotificationHttpOption.HeaderSources.Contains(source.Name)
                    && source.Value is JsonTree.Array list
                    && list.Items.All(item => item is JsonTree.Text text && IsValid(source.Name, text.Value))
                )
                {
                    headers.AddRange(
                        list.Items.Cast<JsonTree.Text>()
                            .Select(text => new HeaderSetting(header.Name, text.Value, source.Name == "files"))
                    );
                }
                else
                {
                    Invalid(source.Offset, option);
                }
            }
        }
    }

    private void AtMostOne(params string[] names)
    {
        if (Array.FindAll(names, offsets.ContainsKey) is [var first, var second, ..])
        {
            Refuse(offsets[second], $"both {first} and {second} are set", "only one of them", "remove one");
        }
    }

    private void Requires(string name, params string[] anyOf)
    {
        if (offsets.TryGetValue(name, out var offset) && !anyOf.Any(offsets.ContainsKey))
        {
            Refuse(offset, $"{name} is set without {anyOf[0]}", string.Join(" or ", anyOf), "add it");
        }
    }

    private void Invalid(int offset, NotificationHttpOption option) =>
        Refuse(offset, $"{option.Name} is invalid", option.Description, $"write it like {option.Example}");

    private void Refuse(int offset, string found, string expected, string advice) =>
        problems.Add(offset, TopologyProblemCode.Option, $"{channel.Owner}: {found}", expected, advice);
}
