using System.Net;
using System.Text.Json.Nodes;
using ClusterRas.Wire.V1;

namespace ClusterRas.Harness.Agents;

/// <summary>The machine of one real <c>rasd agent</c>: a boot id, a data directory, and no source of this host.</summary>
/// <param name="onLine">Receives its log.</param>
public sealed class RealAgent(SiteCluster cluster, string name, Action<string>? onLine = null) : IDisposable
{
    private readonly string folder = Directory.CreateDirectory(Path.Combine(cluster.Home, name)).FullName;
    private TaskCompletionSource joined = new();
    private ChildProcess? process;

    public string Name => name;

    public string TokenFile { get; init; } = cluster.JoinTokenFile;

    public IReadOnlyList<string> Servers { get; init; } = cluster.Addresses;

    public string DataDirectory => Path.Combine(folder, "data");

    /// <summary>Of its latest boot.</summary>
    public ChildProcess Process => process!;

    /// <summary>Starts the agent in a new boot.</summary>
    /// <param name="address">Null: the routes to the servers decide.</param>
    /// <param name="hostName">It gets a host name of its own, and no <c>--name</c>.</param>
    public void Boot(IPAddress? address, string? hostName = null)
    {
        var thisBoot = joined = new(TaskCreationOptions.RunContinuationsAsynchronously);
        string[] ownHostName = ["unshare", "--uts", "sh", "-c", "hostname \"$0\" && exec \"$@\"", hostName ?? ""];
        Rasd.NewBootId($"{folder}/boot_id");
        process?.Dispose();
        process = Rasd.Start(
            [
                "agent",
                .. Servers.Select(server => $"--server={server}"),
                $"--ca={cluster.CaFile}",
                $"--token-file={TokenFile}",
                .. hostName is null ? new[] { $"--name={name}" } : [],
                .. address is null ? [] : new[] { $"--listen={address}" },
                $"--data={DataDirectory}",
                $"--boot-id-file={folder}/boot_id",
                "--sources",
                "",
            ],
            new() { OnLine = Read, Wrapper = hostName is null ? [] : ownHostName },
            Programs.HostRasd
        );

        void Read(string line)
        {
            onLine?.Invoke($"{name}: {line}");
            if (line.Contains("agent.joined", StringComparison.Ordinal))
            {
                thisBoot.TrySetResult();
            }
        }
    }

    /// <summary>Returns when it has joined in this boot.</summary>
    public async Task JoinedAsync(TimeSpan limit)
    {
        Task either = Task.WhenAny(joined.Task, Process.Completion);
        await either.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!joined.Task.IsCompleted)
        {
            throw new FixtureFailedException($"{name} has not joined: {Process.LastLine}");
        }
    }

    /// <summary>Kills the agent and loses its data directory, as a diskless machine does.</summary>
    public void Reset()
    {
        Process.Dispose();
        Directory.Delete(DataDirectory, recursive: true);
    }

    /// <summary>The keys of this boot, with which a test can play its kernel.</summary>
    public SyntheticAgent ReadKeys(IPAddress address)
    {
        var stored = JsonNode.Parse(File.ReadAllText(Path.Combine(DataDirectory, "agent-join.json")))!;
        return SyntheticAgent.Of(
            name,
            address,
            AgentJoinReply.Parser.ParseFrom(Convert.FromBase64String((string)stored["reply"]!))
        );
    }

    public void Dispose() => process?.Dispose();
}
