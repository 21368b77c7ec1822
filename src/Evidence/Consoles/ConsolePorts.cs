using System.Collections.Concurrent;
using ClusterRas.Evidence.Bmc;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Consoles;

/// <summary>A way to type on a node's console.</summary>
/// <param name="Source"><see cref="AttachmentSources.Conman"/> or <see cref="AttachmentSources.Ipmi"/>.</param>
public sealed record ConsolePort(
    string Source,
    string Location,
    Func<CancellationToken, Task<IConsoleSession>> OpenAsync
)
{
    internal const string UnverifiedMark = " (unverified console)";

    /// <summary>The location is a loopback address.</summary>
    internal bool IsLocal { get; init; }

    /// <summary>It is not known to be the node's, so its evidence is marked.</summary>
    internal bool IsUnverified { get; init; }

    internal static ConsolePort Of(BmcTarget bmc) =>
        new(AttachmentSources.Ipmi, $"{bmc}", token => SolSession.OpenAsync(bmc, token));
}

/// <summary>Finds the consoles that this node can type on. It asks the servers and reads the files at each use.</summary>
/// <param name="solFiles">conman.conf files that name BMCs.</param>
public sealed class ConsolePorts(IReadOnlyList<HostPort> servers, IReadOnlyList<string> solFiles, string passwordFile)
{
    private static readonly TimeSpan TestPoll = TimeSpan.FromMilliseconds(100);

    // True: by a test.
    private readonly ConcurrentDictionary<NodeId, bool> reserved = new();

    /// <summary>The files that name the BMCs.</summary>
    public BmcFiles Bmcs { get; } = new(solFiles, passwordFile);

    /// <summary>Keeps two senders from mixing their breaks and keys; false: the console is in use.</summary>
    public bool TryReserve(NodeId node) => reserved.TryAdd(node, false);

    internal bool TryReserveForTest(NodeId node) => reserved.TryAdd(node, true);

    /// <summary>Like <see cref="TryReserve"/>, but waits for the end of a test.</summary>
    public async Task<bool> ReserveAsync(NodeId node, CancellationToken stop)
    {
        while (!TryReserve(node))
        {
            if (reserved.TryGetValue(node, out var isTest) && !isTest)
            {
                return false;
            }

            await Task.Delay(TestPoll, stop);
        }

        return true;
    }

    /// <summary>Ends a reservation.</summary>
    public void Release(NodeId node) => reserved.TryRemove(node, out _);

    /// <summary>Null: no server or file has the console.</summary>
    /// <param name="source">Empty: conman if it has the console, because it then holds the BMC's only session.</param>
    /// <exception cref="IOException">It was not found, and a server or file failed.</exception>
    public async Task<ConsolePort?> FindAsync(TopologyNode node, string source, CancellationToken stop)
    {
        IOException? failure = null;
        var usesSol = source != AttachmentSources.Conman && solFiles.Count > 0;
        var searches = (source == AttachmentSources.Ipmi ? [] : servers)
            .Select(server => FindAsync(node, server, stop))
            .ToList()
            .Concat(Enumerable.Repeat(node, usesSol ? 1 : 0).Select(one => FindSolAsync(one, stop)));
        foreach (var search in searches)
        {
            try
            {
                if (await search is { } port)
                {
                    return port;
                }
            }
            catch (IOException error)
            {
                failure ??= error;
            }
        }

        return failure is null ? null : throw failure;
    }

    private static async Task<ConsolePort?> FindAsync(TopologyNode node, HostPort server, CancellationToken stop) =>
        ConsoleNames.Find(node, await ConmanClient.FindAsync(server, ConsoleNames.Of(node), stop)) is { } name
            ? new(AttachmentSources.Conman, $"conmand at {server}", async token =>
                await ConmanClient.JoinAsync(server, name, token)
            )
            {
                IsLocal = server.IsLoopback,
            }
            : null;

    private async Task<ConsolePort?> FindSolAsync(TopologyNode node, CancellationToken stop) =>
        (await Bmcs.ReadAsync(stop)).Find(node) is { IsRedfish: false } bmc ? ConsolePort.Of(bmc) : null;
}
