using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>An HTTP client setting of a webhook channel, named as in Prometheus. Drives the reader and the schema.</summary>
internal sealed record NotificationHttpOption(
    string Name,
    string Description,
    string Example,
    params NotificationHttpOption[] Members
)
{
    public const string Headers = "http_headers";

    public static IReadOnlyList<string> HeaderSources { get; } = ["values", "secrets", "files"];

    public static IReadOnlyList<NotificationHttpOption> All { get; } =
    [
        new("webhook_file", "the path of a file with the webhook's URL", "\"chat.url\""),
        new(
            "basic_auth",
            "an object with a username and a password",
            """{ "username": "ras", "password_file": "pager.password" }""",
            new("username", "a user name", "\"ras\""),
            new("username_file", "the path of a file with the user name", "\"pager.user\""),
            new("password", "a password", "\"PASSWORD\""),
            new("password_file", "the path of a file with the password", "\"pager.password\"")
        ),
        new(
            "authorization",
            "an object that sets the Authorization header",
            """{ "credentials_file": "pager.token" }""",
            new("type", "an authentication scheme (default: Bearer)", "\"Bearer\""),
            new("credentials", "a token", "\"TOKEN\""),
            new("credentials_file", "the path of a file with the token", "\"pager.token\"")
        ),
        new(
            "tls_config",
            "an object with TLS settings",
            """{ "ca_file": "ca.pem" }""",
            new("ca_file", "the path of the PEM root certificates to trust", "\"ca.pem\""),
            new("cert_file", "the path of a PEM client certificate", "\"client.pem\""),
            new("key_file", "the path of the client certificate's PEM key", "\"client.key\""),
            new("server_name", "the host name in the server's certificate", "\"pager.example\""),
            new("insecure_skip_verify", "true to accept any server certificate (default: false)", "false")
        ),
        new(
            Headers,
            "an object that maps header names to lists of values, secrets or files",
            """{ "X-Scope-OrgID": { "values": ["lab"] } }"""
        ),
        new("proxy_url", "the http, https or socks5 URL of a proxy", "\"http://proxy.example:3128\""),
        new(
            "no_proxy",
            "comma-separated domains, addresses and CIDR ranges to reach directly",
            "\".example,10.0.0.0/8\""
        ),
        new("proxy_from_environment", "false to ignore http_proxy and https_proxy (default: true)", "false"),
    ];

    public bool IsFlag => Example == "false";

    public JsonMemberForm Form => new(Name, Description, Example, Required: false);
}
