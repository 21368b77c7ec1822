using System.Text;
using k8s;
using k8s.KubeConfigModels;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace ClusterRas.Schedulers;

/// <summary>Reads a kubeconfig with the client library, and gives it the meaning that it has for kubectl.</summary>
internal sealed class KubeconfigFile
{
    private readonly string folder;
    private readonly K8SConfiguration parsed;
    private readonly YamlNode document;

    private KubeconfigFile(string path, byte[] content)
    {
        folder = Path.GetDirectoryName(Path.GetFullPath(path))!;
        parsed = KubernetesClientConfiguration.LoadKubeConfig(new MemoryStream(content)) ?? new();
        var yaml = new YamlStream();
        yaml.Load(new MergingParser(new Parser(new StreamReader(new MemoryStream(content)))));
        document = yaml.Documents.FirstOrDefault()?.RootNode ?? new YamlMappingNode();
    }

    /// <exception cref="SchedulerException">It is missing or empty.</exception>
    /// <exception cref="FormatException">It is invalid.</exception>
    /// <exception cref="IOException">A file that it names cannot be read.</exception>
    public static Kubeconfig Read(string path)
    {
        if (!File.Exists(path) || File.ReadAllBytes(path) is not [_, ..] content)
        {
            throw new SchedulerException($"cannot read {path}; put a kubeconfig there, or name one in KUBECONFIG");
        }

        try
        {
            return new KubeconfigFile(path, content).CurrentContext();
        }
        catch (YamlException error)
        {
            // The parser's message may quote a secret.
            throw new FormatException($"line {error.Start.Line} is invalid or not supported");
        }
        catch (InvalidOperationException)
        {
            throw new FormatException("it is not valid YAML");
        }
    }

    private static string? Given(string? text) => string.IsNullOrEmpty(text) ? null : text;

    private static YamlNode? Child(YamlNode? owner, string key) =>
        owner is YamlMappingNode map && map.Children.TryGetValue(key, out var value) ? value : null;

    private static string? Text(YamlNode? owner, string key) =>
        Child(owner, key) is YamlScalarNode { Value: not ("null" or "~") } scalar ? Given(scalar.Value) : null;

    private Kubeconfig CurrentContext()
    {
        var name = Given(parsed.CurrentContext) ?? throw new FormatException("it has no current-context");
        var context = parsed.Contexts?.Find(one => one?.Name == name)?.ContextDetails
            ?? throw new FormatException($"it has no context \"{name}\"");
        var endpoint = EndpointOf(context.Cluster);

        // Like kubectl, never send a credential without TLS.
        if (Given(context.User) is null || endpoint.Server.Scheme != Uri.UriSchemeHttps)
        {
            return new(endpoint);
        }

        var user = parsed.Users?.Find(one => one?.Name == context.User)
            ?? throw new FormatException($"it has no user \"{context.User}\"");
        return WithUser(endpoint, user.UserCredentials ?? new(), Entry("user", context.User));
    }

    private ApiEndpoint EndpointOf(string name)
    {
        var cluster = parsed.Clusters?.Find(one => one?.Name == name)?.ClusterEndpoint;
        var server = Given(cluster?.Server)
            ?? throw new FormatException($"it has no server for the cluster \"{name}\"");
        var url = new Uri(server.Contains("://", StringComparison.Ordinal) ? server : $"https://{server}");
        return url.Scheme is not ("http" or "https")
            ? throw new FormatException("its server must be an https URL")
            : new(url)
            {
                Authorities = Pem(cluster!.CertificateAuthorityData, cluster.CertificateAuthority),
                TlsServerName = Given(cluster.TlsServerName),
                SkipsVerification = cluster.SkipTlsVerify,
                Proxy = Text(Entry("cluster", name), "proxy-url"),
            };
    }

    private Kubeconfig WithUser(ApiEndpoint endpoint, UserCredentials user, YamlNode? entry)
    {
        if (user.AuthProvider is not null)
        {
            throw new FormatException("auth-provider is not supported; use an exec credential plugin");
        }

        // .NET joins the values of a header with commas, which the server would take for one group.
        if (user.ImpersonateGroups?.Count() > 1 || user.ImpersonateUserExtra?.Count > 0)
        {
            throw new FormatException("as-user-extra and several as-groups are not supported");
        }

        var credential = new ApiCredential
        {
            Token = Text(entry, "tokenFile") is { } file ? ReadFile(file).Trim() : Given(user.Token),
            Basic = Given(user.UserName) is null ? null : $"{user.UserName}:{user.Password}",
            Certificate = Pem(user.ClientCertificateData, user.ClientCertificate),
            Key = Pem(user.ClientKeyData, user.ClientKey),
        };
        (string Name, string? Value)[] impersonation =
        [
            ("Impersonate-User", Given(user.Impersonate)),
            ("Impersonate-Uid", Text(entry, "as-uid")),
            ("Impersonate-Group", Given(user.ImpersonateGroups?.FirstOrDefault())),
        ];
        return new(endpoint)
        {
            Credential = credential,
            Plugin = user.ExternalExecution is { } exec && credential == new ApiCredential() ? PluginOf(exec) : null,
            Impersonation =
            [
                .. impersonation
                    .Where(static one => one.Value is not null)
                    .Select(static one => (one.Name, one.Value!)),
            ],
        };
    }

    private CredentialPlugin PluginOf(ExternalExecution exec)
    {
        if (Given(exec.Command) is not { } command || Given(exec.ApiVersion) is null)
        {
            throw new FormatException("exec needs a command and an apiVersion");
        }

        var program = command.Contains('/', StringComparison.Ordinal) ? Path.Combine(folder, command) : command;
        return new(exec.ApiVersion, [program, .. exec.Arguments ?? []])
        {
            Environment =
            [
                .. from variable in exec.EnvironmentVariables ?? []
                select (
                    Given(variable?.GetValueOrDefault("name"))
                        ?? throw new FormatException("an env of exec has no name"),
                    variable!.GetValueOrDefault("value") ?? ""
                ),
            ],
            WantsEndpoint = exec.ProvideClusterInfo,
        };
    }

    // The library's model lacks proxy-url, tokenFile and as-uid.
    private YamlNode? Entry(string kind, string name) =>
        Child(
            (Child(document, $"{kind}s") as YamlSequenceNode)?.FirstOrDefault(one => Text(one, "name") == name),
            kind
        );

    private string? Pem(string? base64, string? file)
    {
        if (Given(base64) is { } data)
        {
            return Encoding.UTF8.GetString(Convert.FromBase64String(data));
        }

        return Given(file) is { } path ? ReadFile(path) : null;
    }

    private string ReadFile(string path) => File.ReadAllText(Path.Combine(folder, path));
}
