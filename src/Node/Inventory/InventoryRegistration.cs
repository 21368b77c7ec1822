using ClusterRas.Local;

namespace ClusterRas.Node.Inventory;

internal static class InventoryRegistration
{
    /// <summary>Declares the expected agents: on request, and from the file of the option <c>inventory</c>.</summary>
    public static IServiceCollection AddInventory(this IServiceCollection services, NodeOptions options)
    {
        services.AddSingleton<InventoryWriter>();
        if (options.InventoryPath is not { } path)
        {
            return services;
        }

        return services
            .AddSingleton(provider => new InventoryImport(
                path,
                provider.GetRequiredService<StatusFeed>(),
                provider.GetRequiredService<InventoryWriter>()
            ))
            .AddProblemSource(provider => provider.GetRequiredService<InventoryImport>().Problems)
            .AddWorker("inventory", (provider, stop) => provider.GetRequiredService<InventoryImport>().RunAsync(stop));
    }
}
