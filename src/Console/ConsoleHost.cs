using System.Globalization;
using System.Net;
using ClusterRas.Console.Connections;
using ClusterRas.Console.Stream;
using ClusterRas.Console.View;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ClusterRas.Console;

/// <summary>The console of one node: a page and a stream of state, on a server of its own, so that nothing here holds up a link. It starts with its
/// first visitor.</summary>
public sealed class ConsoleHost : IAsyncDisposable
{
    /// <summary>Streams at once; each costs a task and a buffer.</summary>
    public const int StreamsMax = 64;

    private readonly ConsoleFeed feed;
    private readonly WebApplication app;
    private readonly PageFiles page = new();
    private readonly Func<IReadOnlySet<string>> hosts;
    private readonly ConsoleSource source;
    private readonly Lazy<PrometheusEndpoint> metrics;

    /// <summary>Puts it together.</summary>
    /// <param name="hosts">Host names and addresses of the cluster's nodes, besides those that are plain addresses.</param>
    public ConsoleHost(
        ConsoleSource source,
        Moments moments,
        Func<IReadOnlySet<string>> hosts,
        TimeProvider clock,
        ILoggerFactory logs
    )
        : this(source, moments, hosts, clock, logs, access: null) { }

    /// <summary>A console with access control.</summary>
    public ConsoleHost(
        ConsoleSource source,
        Moments moments,
        Func<IReadOnlySet<string>> hosts,
        TimeProvider clock,
        ILoggerFactory logs,
        IConsoleAccess? access
    )
    {
        this.hosts = hosts;
        this.source = source;
        metrics = new(() => new PrometheusEndpoint(source.Version));
        feed = new ConsoleFeed(source, moments, clock);
        Connections = new HandedConnections(() => app!.StartAsync());
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton(logs);
        builder.Services.AddSingleton(new OpenStreams(feed, clock));
        builder.Services.AddSingleton<IHostLifetime, ManualLifetime>();
        builder.WebHost.UseKestrelCore();
        builder.Services.AddSingleton<IConnectionListenerFactory>(Connections);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxConcurrentConnections = StreamsMax * 4;
            kestrel.Limits.MaxRequestBodySize = 0;
            kestrel.Listen(Connections.EndPoint, listen => listen.Protocols = HttpProtocols.Http1);
        });
        access?.AddServices(builder.Services);
        app = builder.Build();
        app.Use(UnreadBody.AnnounceCloseAsync);
        app.Use(Guard);
        access?.Protect(app);
        app.MapGet("/metrics", MetricsAsync);
        app.MapGet("/{file?}", PageAsync);
        foreach (var routes in source.Routes)
        {
            routes.Topology(app);
        }
    }

    /// <summary>Where connections come in.</summary>
    public HandedConnections Connections { get; }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        if (Connections.Begun is { } begun)
        {
            await begun;

            // Streams end with their feed; the server would wait for them.
            using var soon = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));
            try
            {
                await app.StopAsync(soon.Token);
            }
            catch (OperationCanceledException)
            {
                // Connections that are still open are aborted by now.
            }
        }

        await feed.DisposeAsync();
        await app.DisposeAsync();
        if (metrics.IsValueCreated)
        {
            metrics.Value.Dispose();
        }
    }

    /// <summary>Who may ask: no page of a stranger that got a name to point here, and from another origin only another console.</summary>
    private async Task Guard(HttpContext context, RequestDelegate next)
    {
        var headers = context.Response.Headers;
        headers.XContentTypeOptions = "nosniff";
        headers.CacheControl = "no-store";
        headers["Referrer-Policy"] = "same-origin";
        if (!IsOurs(context))
        {
            context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
            await context.Response.WriteAsync(
                "Unknown host name. Use a node's name or address, or allow this name with rasd --console-host NAME.\n"
            );
            return;
        }

        if (
            context.Request.Headers.Origin.ToString() is { Length: > 0 } origin
            // It is said back, and no header takes other letters.
            && !origin.AsSpan().ContainsAnyExceptInRange('!', '~')
            && Uri.TryCreate(origin, UriKind.Absolute, out var from)
        )
        {
            headers.Vary = "Origin";
            if (hosts().Contains($"{from.Host}:{from.Port.ToString(CultureInfo.InvariantCulture)}"))
            {
                headers.AccessControlAllowOrigin = origin;
                headers.AccessControlExposeHeaders = "Command-Result";
                if (HttpMethods.IsOptions(context.Request.Method))
                {
                    // A page that has failed over sends its ticket. Cookies and client certificates are not allowed.
                    headers.AccessControlAllowMethods = "POST, DELETE";
                    headers.AccessControlAllowHeaders =
                        "Authorization, Clusterras-As, Command-Deadline, Content-Type, Idempotency-Key";
                    headers.AccessControlMaxAge = "600";
                    context.Response.StatusCode = StatusCodes.Status204NoContent;
                    return;
                }
            }
        }

        await next(context);
    }

    // DNS rebinding needs a public name, which has a dot, and fails under TLS. Prometheus scrapes by whatever name its discovery gives.
    private bool IsOurs(HttpContext context)
    {
        var host = context.Request.Host.Host.TrimEnd('.');
        return context.Features.Get<ITlsHandshakeFeature>() is not null
            || context.Request.Path == "/metrics"
            || !host.Contains('.', StringComparison.Ordinal)
            || IPAddress.TryParse(host.Trim('[', ']'), out _)
            || hosts().Contains(host);
    }

    private async Task MetricsAsync(HttpContext context)
    {
        var status = await source.Read();
        var text = await metrics.Value.TextAsync(status);
        context.Response.ContentType = MetricsText.ContentType;
        await context.Response.WriteAsync(text, context.RequestAborted);
    }

    private async Task PageAsync(HttpContext context)
    {
        var name = context.Request.RouteValues["file"] as string ?? "index.html";
        if (!page.IsThere && name == "index.html")
        {
            context.Response.ContentType = "text/plain; charset=utf-8";
            await context.Response.WriteAsync(PageFiles.Absence + "\n");
            return;
        }

        if (page.Find(name) is not { } file)
        {
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        context.Response.ContentType = file.Type;
        // Scripts of this origin only; the stream may come from any node.
        context.Response.Headers.ContentSecurityPolicy =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src http: https:; base-uri 'none'; form-action 'self'; frame-ancestors 'none'";
        await context.Response.BodyWriter.WriteAsync(file.Bytes, context.RequestAborted);
    }
}
