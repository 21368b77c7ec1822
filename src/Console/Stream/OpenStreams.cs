using Microsoft.AspNetCore.Http;

namespace ClusterRas.Console.Stream;

/// <summary>Serves an <see cref="EventStream"/> to each client, up to a limit. It is a service of the console's server.</summary>
public sealed class OpenStreams(ConsoleFeed feed, TimeProvider clock)
{
    private int count;

    /// <param name="last">For a page that goes on from another node, which cannot set the header that a browser sets by itself.</param>
    /// <returns>False: there are too many, and nothing was written.</returns>
    public async Task<bool> TryServeAsync(HttpContext context, string last, bool isOnce)
    {
        try
        {
            if (Interlocked.Increment(ref count) > ConsoleHost.StreamsMax)
            {
                return false;
            }

            context.Response.ContentType = "text/event-stream";
            // nginx would otherwise hold events back until its buffer is full.
            context.Response.Headers["X-Accel-Buffering"] = "no";
            var seen = context.Request.Headers["Last-Event-ID"].ToString() is { Length: > 0 } header ? header : last;
            await new EventStream(feed, clock) { IsOnce = isOnce }.WriteAsync(
                context.Response.Body,
                seen,
                context.RequestAborted
            );
        }
        catch (Exception error) when (error is OperationCanceledException or ObjectDisposedException or IOException)
        {
            // The reader has gone, or this node ends.
        }
        finally
        {
            Interlocked.Decrement(ref count);
        }

        return true;
    }
}
