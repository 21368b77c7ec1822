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
            ? services.AddProblemSource(_ => _ => TlsProblems.OfInsecure(options))
            : services
                .AddProblemSource(_ => _ => TlsProblems.OfInsecure(options))
                .AddSingleton(provider => new CertificateWatcher(certificate, provider.Logger("tls")))
                .AddSingleton(provider => new CallerLimits(
                    new KnownAddresses(provider.GetRequiredService<CurrentTopology>()),
                    ProcessLimits.ConnectionsPerAddress(),
                    provider.Logger("auth")
                ))
                .AddSingleton<AgentLogin>()
                .AddSingleton<TlsListener>()
                .AddSingleton<Authenticator>()
                .AddSingleton(_ => new SessionTickets(options.ClusterKeys))
                .AddSingleton<SignOuts>()
                .AddRevocations(options)
                .AddSingleSignOn(options)
                .AddSingleton<TokenLogin>()
                .AddSingleton<RotationAudit>()
                .AddWorker("rotation audit", (provider, stop) =>
                    provider.GetRequiredService<RotationAudit>().RunAsync(stop)
                )
                .AddSingleton<ILinkSecurity, PeerSecurity>()
                .AddSingleton<IConsoleAccess, ConsoleLogin>()
                .AddSingleton<HttpApi.IApiRoutes, ConsoleLogin>()
                .AddAccessRules()
                .AddProblemSource(provider =>
                    status => TlsProblems.Of(status.OwnName(), provider.GetRequiredService<CertificateWatcher>())
                )
                .AddWorker("certificate watcher", (provider, stop) =>
                    provider.GetRequiredService<CertificateWatcher>().RunAsync(stop)
                );

    /// <summary>Authenticates and authorizes every gRPC call.</summary>
    public static void UseSecurity(this WebApplication app, NodeOptions options)
    {
        if (options.Tls is null)
        {
            if (!options.IsInsecure)
            {
                app.Use(new LocalUsers(app.Services.Logger("auth")).InvokeAsync);
            }

            return;
        }

        var authenticator = app.Services.GetRequiredService<Authenticator>();
        app.Use((context, next) => authenticator.InvokeAsync(context, next, isConsole: false));
        app.UseAuthorization();
        if (options.IsInsecure)
        {
            app.Services.Logger("tls").TlsOptional();
        }
    }

    private static IServiceCollection AddRevocations(this IServiceCollection services, NodeOptions options) =>
        services
            .AddSingleton(provider => new RevocationKeeper(
                new(options.DataFolder),
                provider.GetRequiredService<CertificateWatcher>().Enforce,
                provider.Logger("auth")
            ))
            .AddProblemSource(provider =>
                status => provider.GetRequiredService<RevocationKeeper>().Problems(status.OwnName())
            )
            .AddWorker("revocation keeper", (provider, stop) =>
                provider.GetRequiredService<RevocationKeeper>().RunAsync(stop)
            )
            .AddSingleton<FirstCatchUp>()
            .AddWorker("first catch-up", (provider, stop) => provider.GetRequiredService<FirstCatchUp>().RunAsync(stop))
            .AddSingleton(provider => new RevocationPublisher(
                provider.GetRequiredService<CertificateWatcher>(),
                provider.GetRequiredService<RevocationKeeper>(),
                provider.GetRequiredService<FirstCatchUp>(),
                provider.GetRequiredService<CurrentTopology>(),
                provider.GetRequiredService<StatusFeed>(),
                provider.GetRequiredService<ClusterClient>(),
                provider.Logger("tls")
            ))
            .AddProblemSource(provider => provider.GetRequiredService<RevocationPublisher>().Problems)
            .AddWorker("revocation publisher", (provider, stop) =>
                provider.GetRequiredService<RevocationPublisher>().RunAsync(stop)
            );

    private static IServiceCollection AddSingleSignOn(this IServiceCollection services, NodeOptions options) =>
        options.Oidc is not { } oidc
            ? services
            : services
                .AddSingleton(provider => new OidcKeys(
                    oidc.Issuer,
                    new Master.Http.ConfiguredHttpHandler(oidc.Http),
                    TimeProvider.System,
                    provider.Logger("auth")
                ))
                .AddSingleton(provider => new OidcLogin(
                    oidc,
                    provider.GetRequiredService<OidcKeys>(),
                    options.Topology.Cluster
                ))
                .AddProblemSource(provider =>
                    status => provider.GetRequiredService<OidcKeys>().Problems(status.OwnName())
                )
                .AddWorker("sign-on key refresh", (provider, stop) =>
                    provider.GetRequiredService<OidcKeys>().RunAsync(stop)
                );
}
