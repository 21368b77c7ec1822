using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;
using Grpc.Core;

namespace ClusterRas.Agent;

/// <summary>Runs the read-only checks when a server asks for them, and sends it the results.</summary>
internal sealed class AgentDoctor(
    AgentOptions options,
    CurrentSession session,
    ServerContact contact,
    ServerClient servers,
    HeartbeatSender heartbeats
)
{
    private const long RetryAfterMs = 5000;

    private readonly DoctorRunner runner = new();
    private readonly SharedResult<IReadOnlyList<CheckResult>> results = new(TimeSpan.FromSeconds(5));

    public async Task RunAsync(CancellationToken stop)
    {
        // A server repeats its request with every heartbeat until it has the results.
        var answeredUntilMs = new Dictionary<NodeId, long>();
        await foreach (var (server, atMs) in contact.ReadinessRequests.ReadAllAsync(stop))
        {
            if (atMs <= answeredUntilMs.GetValueOrDefault(server))
            {
                continue;
            }

            var joined = await session.WaitAsync(stop);
            var checks = await results.GetAsync(
                () => runner.RunAsync(DoctorInputs.OptionsOf(options, SettingsOf(joined)), stop),
                stop
            );
            var upload = ReadinessMessages.Write(new(options.Name, checks));
            try
            {
                await servers.TryEachAsync(
                    joined.Reply.Credential,
                    (client, call) => client.SendReadinessAsync(upload, call),
                    stop,
                    server
                );
                answeredUntilMs[server] = ServerContact.NowMs;
            }
            catch (RpcException)
            {
                // Meanwhile the server shows this agent as unknown.
                answeredUntilMs[server] = ServerContact.NowMs + RetryAfterMs;
            }
        }
    }

    private AgentSettings SettingsOf(AgentSession joined)
    {
        return new(
            joined.Reply.Cluster,
            options.Name,
            joined.Windows,
            Reports(HostSource.Module, EventKind.Panic),
            Reports(HostSource.Logind, EventKind.KernelReboot),
            TlsDirectory: null
        )
        {
            IsAgent = true,
            HasMaster = contact.CanAck,
            Skip = options.DoctorSkip,
            Arming = DoctorInputs.ArmingOfAgent(heartbeats.PanicReporting),
            SendsNetconsole = options.SendsNetconsole,
            IsNetconsoleReady = heartbeats.Capture.Paths.HasFlag(CapturePaths.NetconsoleReady),
            NetconsoleProblem = heartbeats.Capture.NetconsoleProblem,
        };

        bool Reports(HostSource source, EventKind kind) =>
            options.Sources.Contains(source) && options.HostEvents.Contains(kind);
    }
}
