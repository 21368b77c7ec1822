using ClusterRas.Console;
using ClusterRas.Local;
using ClusterRas.Transport.Grpc;
using Microsoft.AspNetCore.Builder;

namespace ClusterRas.Node.Security;

internal static class SecurityRegistration
{
    /// <summary>TLS, roles and caller limits, if this node has a certificate.</summary>
    public static IServiceCollection AddSecurity(this IServiceCollection services, NodeOptions options) =>
        options.Tls is not { } certificate
            ? services
            : services
                .AddSingleton(provider => new CertificateWatcher(certificate, provider.Logger("tls")))
                .AddSingleton(provider => new CallerLimits(
                    new KnownAddresses(provider.GetRequiredService<CurrentMap>()),
                    ProcessLimits.ConnectionsPerAddress(),
                    provider.Logger("auth")
                ))
                .AddSingleton<AgentLogin>()
                .AddSingleton<TlsListener>()
                .AddSingleton<Authenticator>()
                .AddSingleton<SessionTickets>()
                .AddSingleton<ILinkSecurity, PeerSecurity>()
                .AddSingleton<IConsoleAccess, ConsoleLogin>()
                .AddAccessRules()
                .AddSingleton(provider => new RevocationPublisher(
                    provider.GetRequiredService<CertificateWatcher>(),
                    provider.GetRequiredService<StatusFeed>(),
                    provider.GetRequiredService<ClusterClient>(),
                    provider.Logger("tls")
                ))
                .AddProblemSource(provider => provider.GetRequiredService<RevocationPublisher>().Problems)
                .AddWorker(
                    "revocation publisher",
                    (provider, stop) => provider.GetRequiredService<RevocationPublisher>().RunAsync(stop)
                )
                .AddProblemSource(provider =>
                    status => TlsProblems.Of(status.OwnName(), provider.GetRequiredService<CertificateWatcher>())
                )
                .AddWorker(
                    "certificate watcher",
                    (provider, stop) => provider.GetRequiredService<CertificateWatcher>().RunAsync(stop)
                );

    /// <summary>Authenticates and authorizes every gRPC call.</summary>
    public static void UseSecurity(this WebApplication app, NodeOptions options)
    {
        if (options.Tls is null)
        {
            return;
        }

        var authenticator = app.Services.GetRequiredService<Authenticator>();
        app.Use((context, next) => authenticator.InvokeAsync(context, next, sessionToken: null));
        app.UseAuthorization();
        if (options.IsInsecure)
        {
            app.Services.Logger("tls").TlsOptional();
        }
    }
}
