using ClusterRas.Evidence;
using ClusterRas.Evidence.Bmc;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.Power;
using ClusterRas.Evidence.Verification;
using ClusterRas.Fabric;
using ClusterRas.Local;

namespace ClusterRas.Node.Collectors.Power;

internal static class PowerRegistration
{
    /// <summary>Power queries on every node; BMC evidence and power recovery where configured.</summary>
    public static IServiceCollection AddPower(this IServiceCollection services, NodeOptions options)
    {
        var power = options.Serial.Power;
        var (collects, recovers) = (
            !options.Serial.SolFiles.IsEmpty && power.Evidence != "off",
            power.Recovery != "off"
        );
        var agent = new PowerAgent(power.Agent, power.AgentOptions, Path.GetFullPath(options.DataFolder));
        services
            .AddSingleton(agent)
            .AddSingleton<PowerQuery>()
            .AddSingleton(provider => new BmcMonitor(
                provider.GetRequiredService<IEvidenceSink>(),
                provider.GetRequiredService<ConsolePorts>().Bmcs,
                agent,
                readsLogs: power.Evidence == "all",
                testsAgent: recovers
            )
            {
                Ledger = provider.GetRequiredService<IAccessLedger>(),
                Recorded = VerificationRegistration.ProofLogger(provider),
            })
            .AddVerification(options, monitorsBmcs: collects || recovers)
            .AddProblemSource(_ => PowerProblems.LeftOff());
        if (collects || recovers)
        {
            services.AddMonitor(options.Node.Name);
        }

        if (collects)
        {
            services
                .AddSingleton<BmcCollector>()
                .AddWorker("BMC collector", (provider, stop) =>
                    provider.GetRequiredService<BmcCollector>().RunAsync(stop)
                );
        }

        return recovers
            ? services.AddRecovery(
                options.Node.Name,
                new(power.Delay, power.CyclesPerHour, power.Recovery == "dry-run")
            )
            : services;
    }

    private static void AddMonitor(this IServiceCollection services, string self) =>
        services
            .AddWorker("BMC monitor", (provider, stop) =>
            {
                var log = provider.Logger("bmc");
                return provider
                    .GetRequiredService<BmcMonitor>()
                    .RunAsync(count => PowerLog.Following(log, count), stop);
            })
            .AddProblemSource(provider =>
                _ => PowerProblems.Of(self, provider.GetRequiredService<BmcMonitor>().Findings)
            )
            .AddProblemSource(provider =>
                _ =>
                    provider.GetRequiredService<BmcMonitor>().Problem is { } problem
                        ?
                        [
                            HealthProblem.Warning(
                                "bmc_unavailable",
                                self,
                                $"{self} cannot use all its BMCs: {problem}",
                                $"on {self}, check the addresses and logins in sol_consoles, and that the programs for the BMC's protocol are installed; touch the file to test again"
                            ),
                        ]
                        : []
            );

    private static IServiceCollection AddRecovery(
        this IServiceCollection services,
        string self,
        RecoverySettings settings
    ) =>
        services
            .AddSingleton(settings)
            .AddSingleton<PowerCycler>()
            .AddSingleton(provider =>
            {
                var (currentTopology, log) = (provider.GetRequiredService<CurrentTopology>(), provider.Logger("bmc"));
                return new PowerRecovery(
                    provider.GetRequiredService<IEvidenceSink>(),
                    provider.GetRequiredService<BmcMonitor>(),
                    provider.GetRequiredService<PowerCycler>(),
                    settings,
                    (incident, decision) =>
                        PowerLog.Recovery(log, currentTopology.Name(incident.Victim), incident.Id, decision)
                );
            })
            .AddWorker("power recovery", (provider, stop) =>
                provider.GetRequiredService<PowerRecovery>().RunAsync(stop)
            )
            .AddProblemSource(provider =>
                _ =>
                    provider.GetRequiredService<PowerRecovery>().Problem is { } problem
                        ?
                        [
                            HealthProblem.Warning(
                                "recovery_blocked",
                                self,
                                $"{self} cannot recover {problem}",
                                "restart the node by hand; if a node will not return, close its incident with rasctl events close"
                            ),
                        ]
                        : []
            );
}
