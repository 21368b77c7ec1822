using System.Reflection;

namespace ClusterRas.Local;

/// <summary>Starts and stops the host of a member or an agent.</summary>
public static class RasdHost
{
    public static string Version { get; } =
        typeof(RasdHost)
            .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()
            ?.InformationalVersion.Split('+')[0]
        ?? "0";

    /// <summary>Runs until a signal arrives, and returns the exit code.</summary>
    /// <remarks>systemd is told that the process is ready before it has reached any other node.</remarks>
    public static async Task<int> RunAsync(IHost host, StopSignal signal, ILogger log)
    {
        var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
        try
        {
            await host.StartAsync();
        }
        catch (Exception) when (lifetime.ApplicationStopping.IsCancellationRequested)
        {
            // SIGTERM interrupted the start.
        }
        catch (IOException error)
        {
            log.Failed($"cannot listen: {error.Message}");
            return 1;
        }

        await signal.Received;
        lifetime.StopApplication();
        await host.StopAsync();
        return 0;
    }
}
