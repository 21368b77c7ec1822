using ClusterRas.Evidence;
using ClusterRas.Evidence.Power;
using ClusterRas.Evidence.SysRq;
using ClusterRas.Local.Collectors.Boots;
using ClusterRas.Node.Sources.Tests;
using ClusterRas.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterRas.Node.Tests;

/// <summary>A node that is down when the cluster resumes after lost history.</summary>
public sealed class LostBootTests : ILocalEvidenceSink, IDisposable
{
    private const long HourLater = LedgerCopy.NowUnixMs + TimeSpan.MillisecondsPerHour;

    private readonly Scratch scratch = new();
    private LedgerCopy ledger = LedgerCopy.Bootstrap(1);

    private ClusterView View => ClusterView.Of(ledger.Status with { Node = LedgerCopy.Agent, AgentsSeen = null });

    public void Dispose() => scratch.Dispose();

    [Fact]
    public void ItIsNeitherCrashedNorPowerCycled_ButANodeThatFailsLaterIs()
    {
        var intact = ledger;

        IsSpared(intact.Panic()).ShouldBeFalse();
        IsSpared(intact.Panic().Restore()).ShouldBeTrue();
        IsSpared(intact.Restore().Panic(HourLater - 1)).ShouldBeTrue();
        IsSpared(intact.Restore().Panic(HourLater)).ShouldBeFalse();
        IsSpared(intact.NotificationLoss().Panic(HourLater)).ShouldBeTrue();

        bool IsSpared(LedgerCopy copy)
        {
            ledger = copy;
            var incident = ledger.State.OpenFatal(LedgerCopy.Agent)!;
            return HangRules.ObjectionAfterLoss(ledger.State.LostHistory, incident) is { } objection
                && RecoveryRules.ObjectionToCycle(View, incident, HourLater) == objection;
        }
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task TheCrashOfABootThatTheBackupLacks_GetsOneIncident(bool wasMissed, int requests)
    {
        var lostBoot = new BootIdentity(new(77), 2);
        BootFile.Write(scratch.Path("boots"), [new(lostBoot, 0)], sync: false);
        ledger = (wasMissed ? ledger.Restore().Panic() : ledger.Restore()).Reboot();
        List<EntryPayload> asked = [];
        var boots = new UncleanBoots(
            scratch.Path("boots"),
            _ => Task.FromResult(ledger.State.NodeBoots[LedgerCopy.Agent].Current),
            lostPrevious: false,
            this,
            (create, _) =>
            {
                asked.Add(create());
                return Task.FromResult("");
            },
            NullLogger.Instance
        );
        using var end = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);

        var running = boots.RunAsync(end.Token);
        await boots.Recorded.WaitAsync(Eventually.Patience, end.Token);
        await end.CancelAsync();
        await running;

        asked.Cast<EntryPayload.Opened>().Select(one => one.Boot).ShouldBe(Enumerable.Repeat(lostBoot, requests));
    }

    Task<ClusterView> ILocalEvidenceSink.ViewAsync(CancellationToken stop) => Task.FromResult(View);

    IAsyncEnumerable<ClusterView> ILocalEvidenceSink.WatchViewAsync(CancellationToken stop) =>
        new[] { View }.ToAsyncEnumerable();

    Task<string?> ILocalEvidenceSink.AttachAsync(
        IncidentId incident,
        Attachment attachment,
        string? text,
        CancellationToken stop
    ) => throw new NotSupportedException();
}
