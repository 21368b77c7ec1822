using ClusterRas.Protocol;

namespace ClusterRas.Console.View;

/// <summary>What one node knows, in Prometheus' text form. Every value is read from the status when it is asked for.</summary>
public static class MetricsText
{
    /// <summary>As the form's version 0.0.4 is announced.</summary>
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    /// <summary>All metrics of the node.</summary>
    public static string Of(NodeStatus status, string version)
    {
        using var endpoint = new PrometheusEndpoint(version);
        return endpoint.TextAsync(status).GetAwaiter().GetResult();
    }
}
