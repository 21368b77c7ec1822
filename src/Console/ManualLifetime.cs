using Microsoft.Extensions.Hosting;

namespace ClusterRas.Console;

/// <summary>Of a server that begins and ends when its process says so. By default each would listen to signals itself, and one that is just
/// starting would break off.</summary>
public sealed class ManualLifetime : IHostLifetime
{
    /// <inheritdoc />
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc />
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
