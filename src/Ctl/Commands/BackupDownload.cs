using ClusterRas.Ctl.Asking;
using ClusterRas.Storage;
using ClusterRas.Wire.V1;
using Google.Protobuf;
using Grpc.Core;

namespace ClusterRas.Ctl.Commands;

/// <summary>Fetches the parts of a backup from one server.</summary>
/// <param name="timeout">For each message, so that a large backup may take as long as it needs.</param>
internal sealed class BackupDownload(ReachedNode node, TimeSpan timeout, CancellationToken stop)
{
    private const string Advice = "no backup was written; choose another node with --node";
    private const string ExtrasAdvice = Advice + ", or use --ledger-only";

    private HistorySummary? summary;

    /// <summary>After <see cref="ExtrasAsync"/>: why the archive may lack rows; null: there is no reason to think so.</summary>
    public string? ArchiveProblem =>
        summary switch
        {
            { Problem.Length: > 0 } => Text.Printable.Of(summary.Problem),
            { GapUntilUnixMs: > 0 } => "It missed part of the log",
            _ => null,
        };

    public Task LedgerAsync(Stream output) =>
        ReadAsync(options => node.Cluster.BackupLedger(new(), options), chunk => output.Write(chunk.Data.Span), Advice);

    /// <summary>Adds the archive and the texts, which are read after the ledger so that they include all that it names.</summary>
    public async Task ExtrasAsync(BackupExtras extras)
    {
        await ReadAsync(
            options => node.Statistics.GetHistory(new(), options),
            part =>
            {
                summary ??= part.Summary;
                extras.AddHistory(part.ToByteArray());
            },
            ExtrasAdvice
        );
        await ReadAsync(
            options => node.Attachments.ExportTexts(new(), options),
            found =>
            {
                if (found.HasText)
                {
                    extras.AddText(found.Text.Span);
                }
                else
                {
                    extras.AddMissingText(found.Sha256);
                }
            },
            ExtrasAdvice
        );
    }

    private async Task ReadAsync<T>(Func<CallOptions, AsyncServerStreamingCall<T>> start, Action<T> take, string advice)
    {
        using var stalled = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            using var call = start(new(cancellationToken: stalled.Token));
            stalled.CancelAfter(timeout);
            while (await call.ResponseStream.MoveNext(stalled.Token).ConfigureAwait(false))
            {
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
