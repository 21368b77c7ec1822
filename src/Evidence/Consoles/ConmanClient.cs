using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Evidence.Consoles;

/// <summary>One connection to conmand. The conman program needs a terminal, so this speaks its protocol.</summary>
public sealed partial class ConmanClient : IConsoleSession
{
    private const int MaxReplyBytes = 1024 * 1024;

    // conmand builds each request and reply in a fixed buffer, and hangs up if one does not fit.
    private const int QueryBytes = 4096;
    private const int BytesAroundName = 11;
    private const byte Escape = 0xFF;
    private const string NoConsoles = "ERROR CODE=5 ";
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private readonly NetworkStream stream;
    private ReadOnlyMemory<byte> pending;
    private string reply = "";

    private ConmanClient(Socket socket) => stream = new NetworkStream(socket, ownsSocket: true);

    /// <summary>Those of the named consoles that the server has.</summary>
    public static Task<IReadOnlyList<string>> FindAsync(
        HostPort server,
        IEnumerable<string> names,
        CancellationToken stop
    )
    {
        List<string> globs = [.. names.Select(Quote)];
        var longest = globs.Select(static glob => glob.Length).DefaultIfEmpty().Max() + BytesAroundName;
        return MatchAsync(server, globs.Chunk(Math.Max(1, QueryBytes / longest)), stop);
    }

    /// <summary>The names of all consoles of a server, asked for in parts.</summary>
    /// <param name="expected">Roughly the names that it has; they only decide how the parts are cut.</param>
    public static Task<IReadOnlyList<string>> ListAsync(
        HostPort server,
        IEnumerable<string> expected,
        CancellationToken stop
    ) => MatchAsync(server, Partition("", [.. expected.Where(IsAddressable)]), stop);

    /// <summary>Opens a console read-only. This also makes conmand retry a disconnected console at once.</summary>
    /// <param name="notifications">Include conmand's own lines, such as "Console [n1] is currently disconnected".</param>
    public static Task<ConmanClient> MonitorAsync(
        HostPort server,
        string console,
        bool notifications,
        CancellationToken stop
    ) => OpenAsync(server, $"MONITOR {(notifications ? "" : "OPTION=QUIET ")}CONSOLE='{Quote(console)}'", stop);

    /// <summary>Opens a console for writing, beside any other writer.</summary>
    public static Task<ConmanClient> JoinAsync(HostPort server, string console, CancellationToken stop) =>
        OpenAsync(server, $"CONNECT OPTION=JOIN CONSOLE='{Quote(console)}'", stop);

    /// <summary>Asks for the last 4 KiB of the log. The answer always has a notice with "replay", even if there is no log.</summary>
    public ValueTask ReplayAsync(CancellationToken stop) => stream.WriteAsync(new[] { Escape, (byte)'L' }, stop);

    /// <inheritdoc />
    public ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken stop) =>
        pending.IsEmpty ? stream.ReadAsync(buffer, stop) : new(TakePending(buffer));

    /// <inheritdoc />
    public ValueTask WriteAsync(ReadOnlyMemory<byte> input, bool afterBreak, CancellationToken stop)
    {
        List<byte> bytes = afterBreak ? [Escape, (byte)'B'] : [];
        foreach (var value in input.Span)
        {
            bytes.Add(value);
            if (value == Escape)
            {
                bytes.Add(Escape);
            }
        }

        return stream.WriteAsync(bytes.ToArray(), stop);
    }

    /// <inheritdoc />
    public ValueTask DisposeAsync() => stream.DisposeAsync();

    /// <summary>Queries that together match every name with this prefix, and each only a few of <paramref name="names"/>.</summary>
    private static IEnumerable<string[]> Partition(string prefix, List<string> names)
    {
        var glob = prefix.Length == 0 ? "" : Quote(prefix);
        var groups = names.Where(name => name.Length > prefix.Length).ToLookup(name => name[prefix.Length]);
        if (groups.Count == 0 || names.Sum(static name => name.Length + BytesAroundName) <= QueryBytes)
        {
            return
            [
                [$"{glob}*"],
            ];
        }

        var taken = string.Concat(groups.Select(static group => $"\\{Encode(group.Key)}"));
        return groups
            .SelectMany(group => Partition(prefix + group.Key, [.. group]))
            .Append([glob, $"{glob}[!{taken}]*"]);
    }

    private static async Task<IReadOnlyList<string>> MatchAsync(
        HostPort server,
        IEnumerable<string[]> queries,
        CancellationToken stop
    )
    {
        var found = new List<string>();
        foreach (var globs in queries)
        {
            var request = "QUERY" + string.Concat(globs.Select(static glob => $" CONSOLE='{glob}'"));
            var client = await OpenAsync(server, request, stop);
            await client.DisposeAsync();
            found.AddRange(ConsoleName().Matches(client.reply).Select(static match => Unquote(match.Groups[1].Value)));
        }

        return [.. found.Distinct()];
    }

    private static async Task<ConmanClient> OpenAsync(HostPort server, string request, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(HandshakeTimeout);
        Socket? socket = null;
        try
        {
            // conmand listens on IPv4 only.
            socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(server.Host, server.Port, timeout.Token);
            socket.NoDelay = true;

            // A console may be quiet for months, so only keepalives notice a server that lost power.
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 15);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5);
            var client = new ConmanClient(socket);
            await client.RequestAsync("HELLO USER='clusterras'", timeout.Token);
            await client.RequestAsync(request, timeout.Token);
            return client;
        }
        catch (Exception error)
            when (error
                    is IOException
                        or SocketException
                        or OperationCanceledException
                        or NotSupportedException
                        or ArgumentException
            )
        {
            socket?.Dispose();
            stop.ThrowIfCancellationRequested();
            throw new IOException(
                $"conmand at {server}: {(error is OperationCanceledException ? "no answer" : error.Message)}",
                error
            );
        }
    }

    private async Task RequestAsync(string request, CancellationToken stop)
    {
        await stream.WriteAsync(Encoding.Latin1.GetBytes(request + "\n"), stop);
        var (line, buffer) = (new StringBuilder(), new byte[1024]);
        for (var end = -1; end < 0; )
        {
            var count = await stream.ReadAsync(buffer, stop);
            if (count == 0 || line.Length > MaxReplyBytes)
            {
                throw new IOException("no valid reply; check the port and conmand's log");
            }

            end = Array.IndexOf(buffer, (byte)'\n', 0, count);
            line.Append(Encoding.Latin1.GetString(buffer, 0, end < 0 ? count : end));
            pending = buffer.AsMemory((end + 1)..count);
        }

        reply = line.ToString();
        var isEmptyList =
            request.StartsWith("QUERY", StringComparison.Ordinal)
            && reply.StartsWith(NoConsoles, StringComparison.Ordinal);
        if (!isEmptyList && !reply.StartsWith("OK", StringComparison.Ordinal))
        {
            throw new IOException(
                ErrorMessage().Match(reply) is { Success: true } match
                    ? Spelling.Plain(Unquote(match.Groups[1].Value), 200)
                    : "the reply is not in conman's protocol; check the port"
            );
        }
    }

    private int TakePending(Memory<byte> buffer)
    {
        var count = Math.Min(buffer.Length, pending.Length);
        pending[..count].CopyTo(buffer);
        pending = pending[count..];
        return count;
    }

    private static bool IsAddressable(string name) =>
        name.Length > 0 && !name.AsSpan().ContainsAnyExceptInRange(' ', '~');

    // A name is sent as a glob.
    private static string Quote(string name) =>
        IsAddressable(name)
            ? string.Concat(name.Select(static c => c is '*' or '?' or '[' or '\\' ? $"\\{c}" : $"{Encode(c)}"))
            : throw new IOException($"conman cannot address the console {Spelling.Shown(name)}; use printable ASCII");

    // Quotes travel with their top bit set.
    private static char Encode(char c) => c is '\'' or '"' ? (char)(c | 0x80) : c;

    private static string Unquote(string value) => string.Concat(value.Select(static c => (char)(c & 0x7F)));

    [GeneratedRegex("CONSOLE='([^']*)'")]
    private static partial Regex ConsoleName();

    [GeneratedRegex("^ERROR .*?MESSAGE='([^']*)'")]
    private static partial Regex ErrorMessage();
}
