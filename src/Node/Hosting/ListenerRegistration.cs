using System.Collections.Immutable;
using System.Net;
using ClusterRas.Console;
using ClusterRas.Console.Connections;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Transport.Grpc;
using Microsoft.AspNetCore.Hosting;

namespace ClusterRas.Node;

internal static class ListenerRegistration
{
    /// <summary>One TCP listener per DIE, shared by gRPC and the console.</summary>
    public static void UseNodeListeners(
        this IWebHostBuilder web,
        ImmutableArray<HostPort> listening,
        ILoggerFactory logs
    )
    {
        web.UseKestrelCore();
        web.UseSockets(sockets => sockets.SetForLinks(logs.CreateLogger("link")));

        // A peer's SYN must not be dropped while a site's agents connect.
        web.UseSockets(sockets => sockets.Backlog = 4096);
        web.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.SetForLinks();
            kestrel.Limits.MaxConcurrentConnections = ProcessLimits.ConnectionsPerAddress();
            foreach (var address in listening)
            {
                kestrel.Listen(IPAddress.Parse(address.Host), address.Port, listen =>
                {
                    listen.SetForLinks();
                    kestrel.ApplicationServices.GetService<Security.TlsListener>()?.AddTo(listen);
                    listen.HandOver(kestrel.ApplicationServices.GetRequiredService<ConsoleHost>().Connections);
                });
            }
        });
    }
}
