using System.Diagnostics;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;
using Google.Protobuf;
using Grpc.Core;

namespace ClusterRas.Ctl.Backups;

/// <summary>Takes the servers through a restore. Each step can be repeated, and installing the backup is the commit point.</summary>
/// <remarks>The other servers are reset first, so that the cluster which they had bootstrapped does not run beside the restored one.</remarks>
/// <param name="first">The server that gets the backup. The others copy it from there.</param>
internal sealed class ClusterRestore(EachServer servers, RestoreTarget target, string first, TextWriter progress)
{
    private const int PartBytes = 64 * 1024;
    private const string Unchanged = "nothing was changed";
    private const string Repeat = "run the same command again to finish the restore";

    private static readonly TimeSpan StepTime = TimeSpan.FromMinutes(2);

    /// <summary>For unpacking or copying a large backup.</summary>
    private static readonly TimeSpan CopyTime = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan PollEvery = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ReportEvery = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, InspectServerReply> found = [];

    private bool IsInstalled => found.Values.Any(static server => server.Restored);

    /// <summary>Asks every server what it holds.</summary>
    /// <returns>The backup has been installed already.</returns>
    /// <exception cref="RefusedException">With every server that does not answer or must not be overwritten.</exception>
    public async Task<bool> CheckAsync(string topologyDigest)
    {
        var problems = await Task.WhenAll(servers.Names.Select(name => ProblemOfAsync(name, topologyDigest)));
        servers.Stop.ThrowIfCancellationRequested();
        if (problems.OfType<string>().ToList() is [_, ..] all)
        {
            throw RefusedException.No(
                $"cannot restore; {Unchanged}.\n  {string.Join("\n  ", all.Select(Printable.Of))}"
            );
        }

        foreach (
            var discarded in found
                .Values.Select(static server => server.Discarded)
                .Where(static text => text.Length > 0)
                .Take(1)
        )
        {
            progress.WriteLine(Printable.Of($"  set aside:   {discarded}"));
        }

        return IsInstalled;
    }

    public async Task RunAsync(string path, string by, string why)
    {
        if (!IsInstalled)
        {
            await UploadAsync(path);
        }

        var others = servers.Names.Where(name => !found[name].InCluster && (IsInstalled || name != first)).ToList();
        if (others.Count > 0)
        {
            progress.WriteLine($"Restarting {string.Join(", ", others)} to wait for the restored ledger.");
            var reset = new ResetServerRequest { Target = target };
            await Task.WhenAll(
                others.Select(name => RestartAsync(name, (client, call) => client.ResetServerAsync(reset, call)))
            );
        }

        if (!IsInstalled)
        {
            progress.WriteLine($"Restarting {first} with the backup.");
            var install = new InstallBackupRequest
            {
                Target = target,
                By = by,
                Why = why,
            };
            await RestartAsync(first, (client, call) => client.InstallBackupAsync(install, call));
        }

        progress.WriteLine("Waiting until every server has the ledger, the archive and the texts.");
        foreach (var name in servers.Names.OrderBy(name => name != first))
        {
            await WaitAsync(name, CopyTime, CatchingUpAsync);
        }
    }

    private async Task<string?> ProblemOfAsync(string name, string topologyDigest)
    {
        var (reached, failure) = await servers.TryAsync(name);
        using var node = reached;
        if (node is null)
        {
            return $"{failure}; start rasd there, or leave it out of the topology file on every server";
        }

        if (node.Status.FeatureLevel?.Supported < Protocol.FeatureLevels.HistoryLoss)
        {
            return $"{name} runs an older release than rasctl; upgrade rasd there";
        }

        var reply = await InspectAsync(node, Unchanged);
        lock (found)
        {
            found[name] = reply;
        }

        if (reply.Refusal.Length > 0)
        {
            return $"{name} {reply.Refusal}";
        }

        return reply.TopologyDigest == topologyDigest || reply.Restored
            ? null
            : $"{name} was started with another topology file; use the same file everywhere, and restart rasd";
    }

    private Task<InspectServerReply> InspectAsync(ReachedNode node, string advice) =>
        node.ReadAsync(node.Restore.InspectServerAsync, target, advice, servers.Stop, StepTime);

    private async Task UploadAsync(string path)
    {
        using var node = await servers.ConnectAsync(first, Unchanged);
        using var file = File.OpenRead(path);
        progress.WriteLine($"Sending the backup to {first}.");
        try
        {
            using var call = node.Restore.UploadBackup(
                deadline: DateTime.UtcNow + CopyTime,
                cancellationToken: servers.Stop
            );
            var (buffer, reported) = (new byte[PartBytes], Stopwatch.StartNew());
            while (await file.ReadAsync(buffer, servers.Stop) is > 0 and var count)
            {
                await call.RequestStream.WriteAsync(
                    new() { Data = ByteString.CopyFrom(buffer, 0, count) },
                    servers.Stop
                );
                Report(reported, $"{file.Position * 100 / file.Length}% sent");
            }

            await call.RequestStream.CompleteAsync();
            if (await call.ResponseAsync is { Warning: { Length: > 0 } warning })
            {
                progress.WriteLine($"  {Printable.Of(warning)}");
            }
        }
        catch (RpcException error) when (!servers.Stop.IsCancellationRequested)
        {
            throw node.Refusal(error, CopyTime, Unchanged);
        }
    }

    /// <summary>Makes a call after which the server restarts, and waits until it is back in the backup's cluster.</summary>
    private async Task RestartAsync(
        string name,
        Func<Restore.RestoreClient, CallOptions, AsyncUnaryCall<RestartReply>> rpc
    )
    {
        using (var node = await servers.ConnectAsync(name, Repeat))
        {
            try
            {
                await node.ChangeAsync(rpc, node.Restore, Repeat, servers.Stop, StepTime);
            }
            catch (RefusedException refused)
                when (refused.InnerException is RpcException { StatusCode: StatusCode.Unavailable })
            {
                // The restart can overtake the reply.
            }
        }

        await WaitAsync(name, StepTime, async node =>
            (await InspectAsync(node, Repeat)).InCluster ? null : "it has not restarted"
        );
    }

    private async Task<string?> CatchingUpAsync(ReachedNode node)
    {
        var status = node.Status;
        if (!status.HasAgeMs || status.CommitIndex <= target.LastIndex)
        {
            return status.Master is { HasNode: true } ? "it is copying the ledger" : "it has no master yet";
        }

        if (status.Health.Problems.FirstOrDefault(static one => one.Code == "catching_up") is { } problem)
        {
            return problem.Message;
        }

        return await InspectAsync(node, Repeat) is { InCluster: true, Restored: true } ? null : "it has not restarted";
    }

    /// <param name="pending">What is still missing; null: nothing.</param>
    private async Task WaitAsync(string name, TimeSpan limit, Func<ReachedNode, Task<string?>> pending)
    {
        var (waited, reported) = (Stopwatch.StartNew(), Stopwatch.StartNew());
        while (await AskAsync() is { } reason)
        {
            if (waited.Elapsed > limit)
            {
                throw RefusedException.No(
                    $"gave up waiting for {name}: {Printable.Of(reason)}\n  check the log of rasd there, then {Repeat}"
                );
            }

            Report(reported, $"waiting for {name}: {reason}");
            await Task.Delay(PollEvery, servers.Stop);
        }

        async Task<string?> AskAsync()
        {
            var (reached, failure) = await servers.TryAsync(name);
            using var node = reached;
            try
            {
                return node is null ? failure : await pending(node);
            }
            catch (RefusedException refused)
            {
                return refused.Message.Split('\n')[0];
            }
        }
    }

    private void Report(Stopwatch sinceLast, string text)
    {
        if (sinceLast.Elapsed >= ReportEvery)
        {
            sinceLast.Restart();
            progress.WriteLine($"  {Printable.Of(text)}");
        }
    }
}
