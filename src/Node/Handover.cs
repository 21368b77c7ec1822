using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>Has another node made master, and waits until one is.</summary>
internal sealed class Handover(StatusFeed feed, WishDesk wishes, Action<Input> post)
{
    // A transfer that has not come off by then has failed, with the default rhythms.
    private static readonly TimeSpan TransferWithin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(5);

    /// <summary>As <see cref="MoveAsync"/>, at a master that is to end. One whose own death was told a moment before hands over already and refuses
    /// the wish: that transfer is waited for instead.</summary>
    public async Task<(string Refusal, NodeStatus After)> LeaveAsync(
        Term term,
        Warrant warrant,
        TimeSpan within,
        CancellationToken stop
    )
    {
        var (refusal, after) = await MoveAsync(null, warrant, within, stop).ConfigureAwait(false);
        for (var waited = TimeSpan.Zero; refusal.Length > 0 && waited < TransferWithin; waited += LookEvery)
        {
            if (after.Term.CompareTo(term) > 0 && after.Master is { } master && master != after.Node)
            {
                return ("", after);
            }

            if (after.Book.OpenFatal(after.Node) is null)
            {
                break;
            }

            await Task.Delay(LookEvery, stop).ConfigureAwait(false);
            after = await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
        }

        return (refusal, after);
    }

    /// <summary>Asks the master, whoever that is.</summary>
    /// <param name="to">Who is to be master; null: whoever can.</param>
    /// <param name="within">For all of it; then the wish is taken back.</param>
    /// <returns>Why it was refused, empty if it was not; and how things stand here afterwards.</returns>
    public async Task<(string Refusal, NodeStatus After)> MoveAsync(
        NodeId? to,
        Warrant warrant,
        TimeSpan within,
        CancellationToken stop
    )
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        over.CancelAfter(within);
        var wish = new EntryPayload.HandoverAsked(to, warrant);
        string? refusal = null;
        try
        {
            refusal = await wishes.AskAsync(wish, post, over.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // Told below, by what is known then.
        }

        var after = await feed.ReadAsync().WaitAsync(stop).ConfigureAwait(false);
        refusal ??= after.Master is null
            ? "no master is known, so nobody can hand over"
            : string.Create(
                CultureInfo.InvariantCulture,
                $"the master has not handed over within {within.TotalMilliseconds} ms"
            );
        return (refusal, after);
    }
}
