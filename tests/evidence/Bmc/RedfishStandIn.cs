using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;

namespace ClusterRas.Evidence.Tests.Bmc;

/// <summary>A stand-in for a Redfish service with one system, on loopback with a self-signed certificate.</summary>
internal sealed class RedfishStandIn : IDisposable
{
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);

    public RedfishStandIn()
    {
        listener.Start();
        _ = AcceptAsync();
    }

    public string Address => $"{listener.LocalEndpoint}";
    public List<string> Resets { get; } = [];
    public string Login { get; private set; } = "";
    public bool StaysOff { get; set; }

    /// <summary>JSON by path. If there is none, one document answers every request.</summary>
    public Dictionary<string, string> Documents { get; } = [];

    /// <summary>The methods of the requests that opened and closed sessions.</summary>
    public List<string> Sessions { get; } = [];

    public void Dispose() => listener.Dispose();

    private async Task AcceptAsync()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=bmc", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(1)
        );
        while (true)
        {
            _ = ServeAsync(await listener.AcceptSocketAsync(), certificate);
        }
    }

    private async Task ServeAsync(Socket socket, X509Certificate2 certificate)
    {
        await using var tls = new SslStream(new NetworkStream(socket, ownsSocket: true));
        await tls.AuthenticateAsServerAsync(certificate);
        using var reader = new StreamReader(tls);
        var request = (await reader.ReadLineAsync())!.Split(' ');
        var hasToken = false;
        char[] body = [];
        while (await reader.ReadLineAsync() is { Length: > 0 } line)
        {
            var words = line.Split(' ');
            hasToken |= words is ["X-Auth-Token:", "token"];
            body = words is ["Content-Length:", var length] ? new char[int.Parse(length, provider: null)] : body;
            Login = words is ["Authorization:", _, var login]
                ? Encoding.UTF8.GetString(Convert.FromBase64String(login))
                : Login;
        }

        if (body.Length > 0 && await reader.ReadBlockAsync(body) > 0 && request[1] == "/reset")
        {
            Resets.Add((string)JsonNode.Parse(new string(body))!["ResetType"]!);
        }

        var (head, json) = Documents.Count == 0 ? ("200 OK", AnyDocument()) : Answer(request[0], request[1], hasToken);
        await tls.WriteAsync(
            Encoding.ASCII.GetBytes(
                $"HTTP/1.0 {head}\r\nConnection: close\r\nContent-Length: {json.Length}\r\n\r\n{json}"
            )
        );
    }

    private (string Head, string Json) Answer(string method, string path, bool hasToken)
    {
        if ((method, path, hasToken) is ("POST", "/sessions", _) or ("DELETE", "/sessions/1", true))
        {
            Sessions.Add(method);
            return ("200 OK\r\nX-Auth-Token: token\r\nLocation: /sessions/1", "{}");
        }

        if (!hasToken && Login == "" && path != "/redfish/v1/")
        {
            return ("401 Unauthorized", "");
        }

        return Documents.TryGetValue(path, out var json) ? ("200 OK", json) : ("404 Not Found", "");
    }

    // It serves as the root, the collection and the system.
    private string AnyDocument() =>
        $$"""
            { "Systems": { "@odata.id": "/all" }, "Members": [{ "@odata.id": "/one" }],
              "PowerState": "{{(StaysOff || Resets is [.., "ForceOff"] ? "Off" : "On")}}",
              "Actions": { "#ComputerSystem.Reset": { "target": "/reset" } } }
            """;
}
