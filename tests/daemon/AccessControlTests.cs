using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using ClusterRas.Security;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Net.Client;

namespace ClusterRas.Daemon.Tests;

[Collection<Serial>]
public sealed partial class AccessControlTests : IDisposable
{
    /// <summary>The documented roles. Any other RPC needs admin.</summary>
    private static readonly Dictionary<AccessRole, string> Needs = new()
    {
        [AccessRole.Node] =
            "Open Bulk StoreText StoreTexts FindConsole RelayRead RelaySysRq RelayAttach RelayPower RelayVouch PrintMarker RelayAnalysis",
        [AccessRole.Viewer] =
            "Watch GetStatus GetStats GetConfiguration GetScheduler ListIncidents ListCrashes ListKnownIssues GetIncident ConfirmDeath ListMutes ListRefusedJoins ListNodes ListOutages GetHeatMap GetNodeHistory ListActs GetText GetTopology GetSettings GetMonitorStatus ReadConsole ReadPower CheckNode CheckCluster Check List ServerReflectionInfo",
        [AccessRole.Join] = "Join",
        [AccessRole.Reporter] = "Report Subscribe Complete",
        [AccessRole.Operator] =
            "CloseIncident GetCommand AddNote TakeIncident MarkKnown MarkFixed ForgetIssue ReleaseActions Drill Transfer Drain Mute Unmute LabelNodes QuarantineNodes ReleaseNodes TakeOutages NoteOutages ClearConditions VerifyLedger Test SendSysRq AttachLog AnalyzeDump",
    };

    /// <summary>RPCs that any node may call on another.</summary>
    private static readonly string[] BetweenNodes =
    [
        "CheckNode",
        "GetConfiguration",
        "GetScheduler",
        "GetText",
        "ExportTexts",
        "GetHistory",
        "StoreText",
        "StoreTexts",
        "FindConsole",
        "RelayRead",
        "RelaySysRq",
        "RelayAttach",
        "RelayPower",
        "RelayVouch",
        "PrintMarker",
        "RelayAnalysis",
    ];

    private readonly RealCluster cluster = new(nodeCount: 3, control: 1);
    private TlsFiles files = null!;
    private int clients;

    public void Dispose() => cluster.Dispose();

    [Fact]
    public async Task EveryRpcAndRoute_RefusesEveryWrongCredential_AndChangesNothing()
    {
        files = await TlsFiles.InitAsync(cluster);
        var ours = new CertificateAuthority(files.KeyPair("ca/ca"), "real");
        var otherCluster = new CertificateAuthority(files.KeyPair("ca/ca"), "other");
        var (foreignCa, foreignKey) = CertificateAuthority.CreateRoot("real");
        var foreign = new CertificateAuthority(X509Certificate2.CreateFromPem(foreignCa, foreignKey), "real");
        var revoked = ours.NewCredential(AccessRole.Admin, "mallory", TimeSpan.FromDays(1));
        cluster.Nodes.ToList().ForEach(files.Enable);
        await cluster.StartAloneAsync(cluster[1]);

        // n1 adds an audit entry for its list by itself. A drain that met that commit would be refused.
        File.WriteAllText(files.In("n1/tls/ca.crl"), ours.SignRevocations([revoked.Serial]));
        await cluster.UntilAsync("the revocation is in the audit log", async () =>
            (await cluster[1].Operator.ListActsAsync(new())).Acts.Any(entry => entry.Kind == ActKind.Revoke)
        );
        var before = await StateAsync();

        Login[] invalid =
        [
            new("required"),
            new("requires TLS", Token: Logins(ours, AccessRole.Admin)[1].Token, Scheme: "http"),
            new("incomplete", Token: "not.a.token"),
            new("incomplete", Token: $"eyJhbGciOiJub25lIn0.{Logins(ours, AccessRole.Admin)[1].Token!.Split('.')[1]}."),
            .. Logins(ours, ours.NewCredential(AccessRole.Admin, "late", TimeSpan.FromHours(-1)), "expired"),
            .. Logins(ours, revoked, "revoked"),
            .. Logins(foreign, AccessRole.Admin, "root CA|not issued for this cluster"),
            .. Logins(otherCluster, AccessRole.Admin, "for cluster other|not issued for this cluster"),
            Logins(ours, AccessRole.Node, "not issued for this cluster")[1],
        ];
        var rpcs = Rpcs();
        var outsider = Logins(
            ours,
            ours.NewCredential(AccessRole.Node, "n9", TimeSpan.FromDays(1)),
            "n9 is not a member"
        );
        await RefusedAsync(
            outsider[0],
            rpcs.Where(rpc => rpc.Service.Name != "Link"),
            StatusCode.Unauthenticated,
            HttpStatusCode.Unauthorized
        );
        foreach (var login in invalid)
        {
            await RefusedAsync(login, rpcs, StatusCode.Unauthenticated, HttpStatusCode.Unauthorized);
        }

        await RefusedAsync(
            new("only on that node|cannot speak for|needs (join|agent)", files.KeyPair("n3/tls/node")),
            rpcs.Where(rpc => !BetweenNodes.Contains(rpc.Name)),
            StatusCode.PermissionDenied,
            HttpStatusCode.Forbidden
        );
        AccessRole[] roles = [AccessRole.Viewer, AccessRole.Reporter, AccessRole.Operator, AccessRole.Admin];
        foreach (var role in roles)
        {
            foreach (var login in Logins(ours, role, $"has the role {role.Name()}"))
            {
                await RefusedAsync(
                    login,
                    rpcs.Where(rpc => RoleOf(rpc) > role || RoleOf(rpc) == AccessRole.Node),
                    StatusCode.PermissionDenied,
                    null
                );
            }
        }

        foreach (var login in Logins(ours, AccessRole.Metrics, "has the role metrics"))
        {
            await RefusedAsync(login, rpcs, StatusCode.PermissionDenied, HttpStatusCode.Forbidden, except: "/metrics");
        }

        var join = Logins(ours, AccessRole.Join, "has the role join|subject is not");
        await RefusedAsync(join[0], rpcs, StatusCode.Unauthenticated, HttpStatusCode.Unauthorized);
        await RefusedAsync(
            join[1],
            rpcs.Where(rpc => rpc.Name != "Join"),
            StatusCode.PermissionDenied,
            HttpStatusCode.Forbidden
        );
        (await StateAsync()).ShouldBe(before);

        // The same requests pass with the lowest documented role, and do change the state.
        foreach (
            var rpc in rpcs.Where(rpc => !RoleOf(rpc).IsForAgents()).OrderBy(rpc => RoleOf(rpc) == AccessRole.Node)
        )
        {
            using var http = Client(
                RoleOf(rpc) == AccessRole.Node ? new("", files.KeyPair("n2/tls/node")) : Logins(ours, RoleOf(rpc))[0]
            );
            (await CallAsync(http, rpc)).StatusCode.ShouldNotBeOneOf(
                [StatusCode.Unauthenticated, StatusCode.PermissionDenied],
                rpc.FullName
            );
        }

        (await StateAsync()).ShouldNotBe(before);
        using var viewer = Client(Logins(ours, AccessRole.Viewer)[1]);
        foreach (var route in Routes())
        {
            using var response = await viewer.GetAsync(route, HttpCompletionOption.ResponseHeadersRead);
            response.StatusCode.ShouldBeOneOf(
                route.Contains("/actions/")
                    ? [HttpStatusCode.MethodNotAllowed]
                    : [HttpStatusCode.OK, HttpStatusCode.NotFound],
                route
            );
        }
    }

    private async Task RefusedAsync(
        Login login,
        IEnumerable<MethodDescriptor> rpcs,
        StatusCode code,
        HttpStatusCode? routeCode,
        string except = ""
    )
    {
        using var http = Client(login);
        foreach (var rpc in rpcs)
        {
            // A failed login to the Agents service ends its connection.
            using var own =
                rpc.Service == Agents.Descriptor && code == StatusCode.Unauthenticated ? Client(login) : null;
            var status = await CallAsync(own ?? http, rpc);

            // On a busy machine that end can overtake the reply. An agent asks again, on a new connection.
            for (var left = 3; own is not null && left > 0 && status.DebugException is HttpRequestException; left--)
            {
                status = await CallAsync(own, rpc);
            }

            status.StatusCode.ShouldBe(code, $"{rpc.FullName} ({login.Reason}): {status}");
            status.Detail.ShouldMatch(login.Reason);
        }

        foreach (var route in routeCode is null ? [] : Routes().Except([except]))
        {
            using var response = await http.GetAsync(route);
            response.StatusCode.ShouldBe(routeCode!.Value, $"{route} ({login.Reason})");
            (await response.Content.ReadAsStringAsync()).ShouldMatch(login.Reason);
        }
    }

    private static async Task<Grpc.Core.Status> CallAsync(HttpClient http, MethodDescriptor rpc)
    {
        var opening = new LinkOpening
        {
            FromNode = 1,
            ToNode = 0,
            Connection = 1,
        };
        IMessage request = rpc.Name switch
        {
            "Open" => new LinkFrame { Opening = opening },
            "Bulk" => new BulkChunk { Opening = opening },
            "Report" => new ReportRequest { Kind = EventKind.MemoryFault, WindowMs = 10_000 },
            "Drill" => new DrillRequest
            {
                VictimNodeName = "n2",
                Kind = EventKind.Panic,
                WindowMs = 10_000,
            },
            "Drain" => new DrainRequest { NodeName = "n3", Off = true },
            _ => new GetStatusRequest(),
        };
        var bytes = Marshallers.Create<byte[]>(value => value, value => value);
        using var channel = GrpcChannel.ForAddress(http.BaseAddress!, new GrpcChannelOptions { HttpClient = http });
        using var call = channel
            .CreateCallInvoker()
            .AsyncServerStreamingCall(
                new Method<byte[], byte[]>(MethodType.ServerStreaming, rpc.Service.FullName, rpc.Name, bytes, bytes),
                null,
                new CallOptions(deadline: DateTime.UtcNow + RealCluster.Patience),
                request.ToByteArray()
            );
        try
        {
            await call.ResponseStream.MoveNext();
            return Grpc.Core.Status.DefaultSuccess;
        }
        catch (RpcException error)
        {
            return error.Status;
        }
    }

    // Each from its own loopback address, or the limit on failed logins would answer instead.
    private HttpClient Client(Login login)
    {
        var handler = files.Handler(login.Certificate);
        var from = new IPEndPoint(
            new IPAddress([127, 9, (byte)(9 + (++clients / 200)), (byte)(1 + (clients % 200))]),
            0
        );
        handler.ConnectCallback = async (context, stop) =>
        {
            var tcp = new System.Net.Sockets.TcpClient(from) { NoDelay = true };
            await tcp.ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, stop);
            return tcp.GetStream();
        };
        var http = new HttpClient(handler) { BaseAddress = new($"{login.Scheme}://{cluster[1].Node.Dies[0].Grpc}") };
        http.DefaultRequestHeaders.Authorization = login.Token is null ? null : new("Bearer", login.Token);
        return http;
    }

    private async Task<string> StateAsync()
    {
        var (node, status) = (cluster[1], (await cluster[1].StatusAsync())!);
        var entries = (await node.Operator.ListActsAsync(new())).Acts;
        return $"{status.Master.Term} {status.TopologyDigest} {status.Handlers} {entries} {(await node.IncidentsAsync())!.Count} {(await node.Operator.ListMutesAsync(new())).Mutes}";
    }

    private static AccessRole RoleOf(MethodDescriptor rpc) =>
        rpc.Service == Agents.Descriptor && rpc.Name != "Join"
            ? AccessRole.Agent
            : Needs
                .Where(need => need.Value.Split(' ').Contains(rpc.Name))
                .Select(need => need.Key)
                .DefaultIfEmpty(AccessRole.Admin)
                .Single();

    private static List<MethodDescriptor> Rpcs()
    {
        Type[] anchors =
        [
            typeof(Cluster),
            typeof(Grpc.Health.V1.Health),
            typeof(Grpc.Reflection.ReflectionServiceImpl),
        ];
        var rpcs = anchors
            .SelectMany(type => type.Assembly.GetExportedTypes())
            .Select(type => type.GetProperty("Descriptor")?.GetValue(null))
            .OfType<ServiceDescriptor>()
            .SelectMany(service => service.Methods)
            .ToList();
        rpcs.Count.ShouldBeGreaterThan(25);
        return rpcs;
    }

    private static List<string> Routes()
    {
        var routes = Directory
            .EnumerateFiles(
                Path.GetFullPath("../../../../src", AppContext.BaseDirectory),
                "*.cs",
                SearchOption.AllDirectories
            )
            .SelectMany(file => MappedRoute().Matches(File.ReadAllText(file)))
            .Select(match => Parameter().Replace(match.Groups[1].Value.Replace("{file?}", "main.js"), "1"))
            .Except(["/login", "/main.js"])
            .ToList();
        routes.ShouldContain("/metrics");
        return routes;
    }

    private static Login[] Logins(CertificateAuthority authority, AccessRole role, string reason = "") =>
        Logins(authority, authority.NewCredential(role, "n1", TimeSpan.FromDays(1)), reason);

    private static Login[] Logins(CertificateAuthority authority, Credential credential, string reason)
    {
        var (certificate, key) = authority.SignCertificate(credential, []);
        return
        [
            new(reason, X509Certificate2.CreateFromPem(certificate, key)),
            new(reason, Token: authority.SignToken(credential)),
        ];
    }

    [GeneratedRegex("""\.Map(?:Get|Post|Put|Delete|Patch)?\(\s*"(/[^"]*)""")]
    private static partial Regex MappedRoute();

    [GeneratedRegex(@"\{[^}]*\}")]
    private static partial Regex Parameter();

    private sealed record Login(
        string Reason,
        X509Certificate2? Certificate = null,
        string? Token = null,
        string Scheme = "https"
    );
}
