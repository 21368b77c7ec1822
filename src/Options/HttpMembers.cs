using System.Collections.Immutable;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;
using static ClusterRas.Options.JsonTypes;

namespace ClusterRas.Options;

/// <summary>The HTTP client settings of a webhook channel, named as in Prometheus.</summary>
internal static class HttpMembers
{
    private static readonly string[] HeaderSources = ["values", "secrets", "files"];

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

    public static readonly JsonMember<string> WebhookFile = Line(
        "webhook_file",
        "the path of a file with the webhook's URL",
        "chat.url"
    );

    private static readonly JsonMember<string> TokenFile = new(
        "token_file",
        "a file with a bearer token for the webhook",
        Text("the path of a file with a bearer token", "/etc/clusterras/pager.token", ".")
    );

    private static readonly JsonMember[] Username =
    [
        Line("username", "a user name", "ras"),
        Line("username_file", "the path of a file with the user name", "pager.user"),
    ];

    private static readonly JsonMember[] Password =
    [
        Line("password", "a password", "PASSWORD", _ => true),
        Line("password_file", "the path of a file with the password", "pager.password"),
    ];

    private static readonly JsonMember[] Credentials =
    [
        Line("credentials", "a token", "TOKEN"),
        Line("credentials_file", "the path of a file with the token", "pager.token"),
    ];

    private static readonly JsonMember Certificate = Line(
        "cert_file",
        "the path of a PEM client certificate",
        "client.pem"
    );
    private static readonly JsonMember Key = Line(
        "key_file",
        "the path of the client certificate's PEM key",
        "client.key"
    );

    private static readonly JsonMember<MemberValues> BasicAuth = Section(
        "basic_auth",
        "an object with a username and a password",
        """{ "username": "ras", "password_file": "pager.password" }""",
        [.. Username, .. Password],
        auth =>
        {
            auth.ExactlyOne(Username);
            auth.AtMostOne(Password);
        }
    );

    private static readonly JsonMember<MemberValues> Authorization = Section(
        "authorization",
        "an object that sets the Authorization header",
        """{ "credentials_file": "pager.token" }""",
        [Line("type", "an authentication scheme (default: Bearer)", "Bearer", IsToken), .. Credentials],
        auth => auth.ExactlyOne(Credentials)
    );

    private static readonly JsonMember<MemberValues> Tls = Section(
        "tls_config",
        "an object with TLS settings",
        """{ "ca_file": "ca.pem" }""",
        [
            Line("ca_file", "the path of the PEM root certificates to trust", "ca.pem"),
            Certificate,
            Key,
            Line("server_name", "the host name in the server's certificate", "pager.example", IsHost),
            Switch("insecure_skip_verify", "true to accept any server certificate (default: false)"),
        ],
        tls =>
        {
            if (tls.Has(Certificate) != tls.Has(Key))
            {
                tls.Refuse(Certificate, "is set without key_file", "key_file", "add it");
                tls.Refuse(Key, "is set without cert_file", "cert_file", "add it");
            }
        }
    );

    private static readonly JsonMember<ImmutableArray<HeaderSetting>> Headers = new(
        "http_headers",
        "custom headers",
        new(
            "an object that maps header names to lists of values, secrets or files",
            """{ "X-Scope-OrgID": { "values": ["lab"] } }""",
            HeadersSchema,
            input => input.Parse<ImmutableArray<HeaderSetting>>(() => [.. ReadHeaders(input)])
        ),
        fallback: [],
        isSecret: true
    );

    /// <summary>All but <see cref="WebhookFile"/>.</summary>
    public static JsonMember[] All { get; } =
    [
        TokenFile,
        BasicAuth,
        Authorization,
        Tls,
        Headers,
        Line("proxy_url", "the http, https or socks5 URL of a proxy", "http://proxy.example:3128", IsProxy),
        Line(
            "no_proxy",
            "comma-separated domains, addresses and CIDR ranges to reach directly",
            ".example,10.0.0.0/8",
            _ => true
        ),
        Switch("proxy_from_environment", "false to ignore http_proxy and https_proxy (default: true)"),
    ];

    /// <summary>An empty path counts as none.</summary>
    public static Located<string>? TokenFileOf(MemberValues channel) =>
        channel.Find(TokenFile) is { Value.Length: > 0 } path ? path : null;

    public static void Check(MemberValues channel) =>
        channel.AtMostOne(
            TokenFileOf(channel) is null ? [BasicAuth, Authorization] : [TokenFile, BasicAuth, Authorization]
        );

    public static ChannelHttpSetting Build(MemberValues channel)
    {
        MemberValues?[] objects = [channel, channel.Get(BasicAuth), channel.Get(Authorization), channel.Get(Tls)];
        return new(objects.SelectMany(one => one?.Texts ?? []).ToImmutableDictionary(), channel.Get(Headers));
    }

    /// <param name="isValid">Null: any text that is not empty. Control characters are never valid.</param>
    private static JsonMember<string> Line(
        string name,
        string what,
        string example,
        Func<string, bool>? isValid = null
    ) =>
        new(
            name,
            what,
            Text(what, example).Where(text => !text.Any(char.IsControl)).Where(isValid ?? IsLine),
            isSecret: true
        );

    private static JsonMember<string> Switch(string name, string what) =>
        new(name, what, Flag.Select(isOn => isOn ? "true" : "false"), isSecret: true);

    private static JsonMember<MemberValues> Section(
        string name,
        string what,
        string example,
        JsonMember[] members,
        Action<MemberValues> check
    ) => new(name, what, ObjectOf(name, members, check) with { Example = example }, isSecret: true);

    private static bool IsLine(string text) => text.Length > 0 && !text.Any(char.IsControl);

    private static bool IsHost(string text) => Uri.CheckHostName(text) is UriHostNameType.Dns or UriHostNameType.IPv4;

    private static bool IsProxy(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { Scheme: "http" or "https" or "socks5" or "socks5h", Host.Length: > 0 };

    private static bool IsToken(string text) =>
        text.Length > 0
        && text.All(letter =>
            char.IsAsciiLetterOrDigit(letter) || "!#$%&'*+-.^_`|~".Contains(letter, StringComparison.Ordinal)
        );

    private static JsonObject HeadersSchema() =>
        new()
        {
            ["type"] = "object",
            ["additionalProperties"] = SchemaParts.ObjectOf(
                "one header",
                [],
                [.. HeaderSources.Select(name => (name, SchemaParts.ListOf("", NonEmptyText.Schema(), 0, null)))]
            ),
        };

    // Not declared members, because a header and its sources may repeat.
    private static IEnumerable<HeaderSetting> ReadHeaders(JsonInput input)
    {
        foreach (var header in (input.Tree as JsonTree.Object ?? throw new BadValueException()).Members)
        {
            var at = input with { Tree = header.Value };
            if (!IsToken(header.Name) || header.Value is not JsonTree.Object { Members.Count: > 0 } sources)
            {
                at.Refuse(new());
                continue;
            }

            if (
                ReservedHeaders.Contains(header.Name, StringComparer.OrdinalIgnoreCase)
                || header.Name.StartsWith("Content-", StringComparison.OrdinalIgnoreCase)
            )
            {
                const string advice = "remove it; credentials belong in authorization or basic_auth";
                at.Refuse(new($"has the reserved header {header.Name}", "a custom header") { Advice = advice });
                continue;
            }

            foreach (var source in sources.Members)
            {
                if (
                    !HeaderSources.Contains(source.Name)
                    || source.Value is not JsonTree.Array list
                    || !list.Items.All(item => item is JsonTree.Text text && IsLine(text.Value))
                )
                {
                    (input with { Tree = source.Value }).Refuse(new());
                    continue;
                }

                foreach (var text in list.Items.Cast<JsonTree.Text>())
                {
                    yield return new(header.Name, text.Value, IsFile: source.Name == "files");
                }
            }
        }
    }
}
