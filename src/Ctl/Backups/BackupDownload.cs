using ClusterRas.Ctl.Asking;
using ClusterRas.Storage;
using ClusterRas.Wire.V1;
using Google.Protobuf;
using Grpc.Core;

namespace ClusterRas.Ctl.Backups;

/// <summary>Fetches the parts of a backup from one server.</summary>
/// <param name="timeout">For each message, so that a large backup may take as long as it needs.</param>
internal sealed class BackupDownload(ReachedNode node, TimeSpan timeout, CancellationToken stop)
{
    private const string Advice = "no backup was written; choose another node with --node";
    private const string ExtrasAdvice = Advice + ", or use --ledger-only";

    /// <summary>What the parts that have been read lack.</summary>
    public MissingData Missing { get; } = Staleness(node) is { } cause ? new() { Problems = { cause } } : new();

    /// <summary>Throws to abandon the backup.</summary>
    public Action? BeforeWrite { get; set; }

    public Task LedgerAsync(Stream output) =>
        ReadAsync(options => node.Cluster.BackupLedger(new(), options), chunk => output.Write(chunk.Data.Span), Advice);

    /// <summary>Adds the topology, the archive and the texts, which are read after the ledger so that they include all that it names.</summary>
    public async Task ExtrasAsync(BackupExtras extras)
    {
        var topology = await node.ReadAsync(node.Cluster.GetTopologyAsync, new GetTopologyRequest(), Advice, stop);
        extras.AddTopology(topology.Text);
        await ReadExtrasAsync(extras, ExtrasAdvice);
    }

    /// <summary>Finds what a backup would lack, without writing one.</summary>
    /// <returns>False: the caller may not read the archive.</returns>
    public async Task<bool> TryInspectAsync()
    {
        try
        {
            await ReadExtrasAsync(null, "check rasctl health, or use --ledger-only");
            return true;
        }
        catch (RefusedException error)
            when (error.InnerException is RpcException { StatusCode: StatusCode.PermissionDenied })
        {
            return false;
        }
    }

    private static string? Staleness(ReachedNode node) =>
        node.Status switch
        {
            { Master: not { HasNode: true } } => $"{node.Name} had no master, so recent entries may be missing",
            { HasAgeMs: true, AgeMs: <= Reach.StaleAfterMs } => null,
            { HasAgeMs: true } => $"{node.Name} was {Text.Spans.OfMs(node.Status.AgeMs)} behind the master",
            _ => $"{node.Name} was still catching up, so recent entries may be missing",
        };

    private async Task ReadExtrasAsync(BackupExtras? extras, string advice)
    {
        HistorySummary? summary = null;
        await ReadAsync(
            options => node.Statistics.GetHistory(new(), options),
            part =>
            {
                summary ??= part.Summary;
                extras?.AddHistory(part.ToByteArray());
                Missing.AddDamaged(part);
            },
            advice
        );

        // An archive that lags may not have noticed a gap yet.
        if (summary is { Problem: "", Archive.LogIndex: var index } && (ulong)index < node.Status.CommitIndex)
        {
            Missing.Problems.Add($"the archive of {node.Name} was behind its ledger");
        }

        // A backup's own rows show the rest of what it lacks.
        Missing.Problems.ForEach(problem => extras?.AddProblem(problem));
        Missing.AddArchive(summary);
        await ReadAsync(
            options => node.Attachments.ExportTexts(new(), options),
            found =>
            {
                if (found.HasText)
                {
                    extras?.AddText(found.Text.Span);
                }
                else
                {
                    extras?.AddMissingText(found.Sha256);
                    Missing.Texts.Add(found.Sha256);
                }
            },
            advice
        );
    }

    private async Task ReadAsync<T>(Func<CallOptions, AsyncServerStreamingCall<T>> start, Action<T> take, string advice)
    {
        using var stalled = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            using var call = start(new(cancellationToken: stalled.Token));
            stalled.CancelAfter(timeout);
            while (await call.ResponseStream.MoveNext(stalled.Token))
            {
                BeforeWrite?.Invoke();
                take(call.ResponseStream.Current);
                stalled.CancelAfter(timeout);
            }
        }
        catch (RpcException error) when (!stop.IsCancellationRequested)
        {
            throw node.Refusal(
                stalled.IsCancellationRequested ? new(new(StatusCode.DeadlineExceeded, "")) : error,
                timeout,
                advice
            );
        }
    }
}
