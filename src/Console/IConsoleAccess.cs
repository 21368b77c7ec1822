using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace ClusterRas.Console;

/// <summary>Access control for the console's server; the daemon supplies it.</summary>
public interface IConsoleAccess
{
    /// <summary>Registers the authorization services.</summary>
    void AddServices(IServiceCollection services);

    /// <summary>Adds the middleware.</summary>
    void Protect(WebApplication app);
}
