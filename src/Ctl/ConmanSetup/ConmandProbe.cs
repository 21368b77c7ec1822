using System.Text;
using ClusterRas.Evidence.ConmanFiles;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.ConmanSetup;

/// <summary>Compares a running conmand with its file. It attaches read-only, so it sends nothing to a console.</summary>
internal sealed class ConmandProbe(HostPort server, TimeSpan timeout) : IDisposable
{
    private const int Sessions = 64;
    private static readonly TimeSpan AttachTime = TimeSpan.FromMilliseconds(200);

    // conmand's listen backlog is 10.
    private readonly SemaphoreSlim handshakes = new(4);

    public async Task<List<ConsoleFinding>> RunAsync(string path, ConmanConf conf, CancellationToken stop)
    {
        var findings = new List<ConsoleFinding>();
        try
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(stop);
            limit.CancelAfter(timeout);
            var served = await ConmanClient.ListAsync(
                server,
                conf.Consoles.Select(console => console.Name),
                limit.Token
            );
            findings.AddRange(
                conf.Consoles.ExceptBy(served, console => console.Name)
                    .Select(console => new ConsoleFinding(
                        "missing",
                        console.Name,
                        $"{path}:{console.Line}",
                        $"conmand at {server} has not loaded it; restart that and read its log"
                    ))
            );
            findings.AddRange(
                served
                    .Except(conf.Consoles.Select(console => console.Name))
                    .Select(name => new ConsoleFinding(
                        "stale",
                        name,
                        path,
                        $"not in the file, but conmand at {server} still holds it; restart that"
                    ))
            );
            foreach (var batch in conf.Consoles.IntersectBy(served, console => console.Name).Chunk(Sessions))
            {
                limit.CancelAfter(timeout);
                var states = await Task.WhenAll(
                    batch.Select(console => IsDisconnectedAsync(console.Name, limit.Token))
                );
                findings.AddRange(
                    batch
                        .Where((_, at) => states[at])
                        .Select(console => new ConsoleFinding(
                            "disconnected",
                            console.Name,
                            $"{path}:{console.Line}",
                            $"conmand has no connection to {console.Bmc ?? console.Device}"
                        ))
                );
            }
        }
        catch (Exception error)
            when (error is IOException or OperationCanceledException && !stop.IsCancellationRequested)
        {
            findings.Add(
                new(
                    "unreachable",
                    "",
                    path,
                    error is IOException ? error.Message : $"conmand at {server}: no answer within --timeout"
                )
            );
        }

        return findings;
    }

    public void Dispose() => handshakes.Dispose();

    // conmand says nothing about a connected console, so the answer to a log replay marks the end of its greeting.
    private async Task<bool> IsDisconnectedAsync(string name, CancellationToken stop)
    {
        await using var client = await AttachAsync(name, stop);
        // It replies OK before it attaches the client, and ignores a replay until then.
        await Task.Delay(AttachTime, stop);
        await client.ReplayAsync(stop);
        var (buffer, rest) = (new byte[4096], "");
        while (await client.ReadAsync(buffer, stop) is > 0 and var count)
        {
            var lines = (rest + Encoding.Latin1.GetString(buffer, 0, count)).Split('\n');
            rest = lines[^1].Length > buffer.Length ? "" : lines[^1];
            foreach (
                var notification in lines[..^1].Where(line => line.StartsWith("<ConMan> ", StringComparison.Ordinal))
            )
            {
                var isDisconnected = notification.Contains("] is currently disconnected", StringComparison.Ordinal);
                if (isDisconnected || notification.Contains(" replay", StringComparison.Ordinal))
                {
                    return isDisconnected;
                }
            }
        }

        throw new IOException($"conmand at {server} closed the connection");
    }

    private async Task<ConmanClient> AttachAsync(string name, CancellationToken stop)
    {
        await handshakes.WaitAsync(stop);
        try
        {
            return await ConmanClient.MonitorAsync(server, name, notifications: true, stop);
        }
        finally
        {
            handshakes.Release();
        }
    }
}
