using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>A kubeconfig's exec plugin, such as <c>aws eks get-token</c>.</summary>
/// <remarks>The client library's runner splits arguments at spaces, and does not end a plugin that hangs.</remarks>
/// <param name="Command">The program and its arguments.</param>
internal sealed record CredentialPlugin(string ApiVersion, EquatableArray<string> Command)
{
    public EquatableArray<(string Name, string Value)> Environment { get; init; } = [];

    /// <summary>The kubeconfig's provideClusterInfo.</summary>
    public bool WantsEndpoint { get; init; }

    /// <exception cref="SchedulerException">It has failed, or printed no credential.</exception>
    public async Task<ApiCredential> RunAsync(ApiEndpoint endpoint, CancellationToken stop)
    {
        var tool = new Tool(Command[0])
        {
            Variables = [.. Environment, ("KUBERNETES_EXEC_INFO", RequestFor(endpoint))],
            HasSecretOutput = true,
        };
        var output = await tool.RunAsync([.. Command.Skip(1)], "", stop);
        return Parse(output) ?? throw new SchedulerException($"{Command[0]} printed no ExecCredential of {ApiVersion}");
    }

    public override string ToString() => Command[0];

    private string RequestFor(ApiEndpoint endpoint)
    {
        var spec = new JsonObject { ["interactive"] = false };
        if (WantsEndpoint)
        {
            spec["cluster"] = new JsonObject
            {
                ["server"] = endpoint.Server.OriginalString,
                ["tls-server-name"] = endpoint.TlsServerName,
                ["insecure-skip-tls-verify"] = endpoint.SkipsVerification,
                ["certificate-authority-data"] = Convert.ToBase64String(
                    Encoding.UTF8.GetBytes(endpoint.Authorities ?? "")
                ),
                ["proxy-url"] = endpoint.Proxy,
            };
        }

        return new JsonObject
        {
            ["apiVersion"] = ApiVersion,
            ["kind"] = "ExecCredential",
            ["spec"] = spec,
        }.ToJsonString();
    }

    private ApiCredential? Parse(string output)
    {
        JsonElement reply;
        try
        {
            reply = JsonElement.Parse(output);
        }
        catch (JsonException)
        {
            return null;
        }

        var status = reply.Field("status");
        var expiry = status.Text("expirationTimestamp");
        var credential = new ApiCredential
        {
            Token = Given("token"),
            Certificate = Given("clientCertificateData"),
            Key = Given("clientKeyData"),
            Expires = DateTimeOffset.TryParse(expiry, CultureInfo.InvariantCulture, out var time) ? time : null,
        };
        return reply.Text("apiVersion") == ApiVersion && (credential.Token ?? credential.Certificate) is not null
            ? credential
            : null;

        string? Given(string name) => status.Text(name) is [_, ..] text ? text : null;
    }
}
