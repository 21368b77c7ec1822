using Microsoft.AspNetCore.Routing;

namespace ClusterRas.Console;

/// <summary>Routes that a feature adds to the console, under its access control.</summary>
public sealed record ConsoleRoutes(Action<IEndpointRouteBuilder> Topology);
