using ClusterRas.Fabric;
using ClusterRas.Local;
using Grpc.Core;

namespace ClusterRas.Agent;

/// <summary>Sends the agent's digests and checks to each server that asks. The servers set the pace, so a site-wide reload is no flood.</summary>
internal sealed class ConfigurationSender(
    OwnConfiguration own,
    CurrentSession session,
    ServerContact contact,
    ServerClient servers
)
{
    private readonly uint[] sentRevisions = new uint[Limits.NodeCountMax];

    /// <summary>For the heartbeats; it neither allocates nor locks.</summary>
    public bool HasNewsFor(NodeId server) => Volatile.Read(ref sentRevisions[server.Value]) != own.Revision;

    public async Task RunAsync(CancellationToken stop)
    {
        await foreach (var server in contact.ConfigurationRequests.ReadAllAsync(stop))
        {
            var joined = await session.WaitAsync(stop);

            // The call has TLS, and the server keys the digests before anyone sees them.
            var report = own.Describe(withSecrets: true);
            try
            {
                await servers.TryEachAsync(
                    joined.Reply.Credential,
                    (client, call) => client.SendConfigurationAsync(report, call),
                    stop,
                    server
                );
                Volatile.Write(ref sentRevisions[server.Value], report.Revision);
            }
            catch (RpcException)
            {
                // The server asks again.
            }
        }
    }
}
