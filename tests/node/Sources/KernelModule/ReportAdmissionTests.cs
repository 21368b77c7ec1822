using ClusterRas.Fabric;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

/// <summary>At a server that is not master.</summary>
public sealed class ReportAdmissionTests
{
    private static readonly NodeId Master = Known.Node(1);
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private readonly KnownSite site = new(200);
    private readonly ReportAdmission admission = new(Known.Node(2));
    private Instant now = Known.Now;
    private int committed = 1;

    public ReportAdmissionTests()
    {
        var id = new KernelEventId(KnownSite.Agent(1), new(new(7), 1), EventKind.Panic, 1);
        var report = new Report(Known.Report(2, 1, EventKind.Panic), now, now + TimeSpan.FromSeconds(35));
        admission.Add(new(new(DatagramType.Report, id, Known.Node(2), 0, true, 35_000, 35_000, ""), [], report), now);
    }

    [Fact]
    public void IdleMaster_GetsOneSecond() => SecondsUntilRaised(_ => { }).ShouldBe(1);

    [Fact]
    public void BusyMaster_IsLeftAlone_UntilItStalls() =>
        SecondsUntilRaised(seconds => CommitIf(seconds <= 8, witness: 1, EventKind.Panic)).ShouldBe(9);

    [Fact]
    public void KernelThatCannotReachABusyMaster_IsReportedWithinItsWindow() =>
        SecondsUntilRaised(_ => CommitIf(true, witness: 1, EventKind.Panic)).ShouldBe(26.25);

    [Theory]
    [InlineData(3, EventKind.Panic)]
    [InlineData(40, EventKind.OutOfMemory)]
    public void OtherCommits_AreNoProgressOfTheMaster(int witness, EventKind kind) =>
        SecondsUntilRaised(_ => CommitIf(true, witness, kind)).ShouldBe(1);

    [Theory]
    [InlineData(10, null, 1)]
    [InlineData(100, null, 31.5)]
    [InlineData(100, 12.0, 12)]
    public void Storm_ThatWaitsForAHandler_IsLeftToTheMaster_UntilItFailsOrTheWindowEnds(
        int kernels,
        double? failsAfter,
        double raisedAfter
    )
    {
        var storm = new ReportAdmission(Known.Node(2));
        var handler = new HandlerDeclaration("evacuate", [EventKind.Panic], Tick, Required: true, false, false);
        foreach (var victim in Enumerable.Range(1, kernels).Select(KnownSite.Agent))
        {
            var id = new KernelEventId(victim, new(new(7), 1), EventKind.Panic, (UInt128)victim.Value);
            var eventReport = Known.Report(1, victim.Value + 1, EventKind.Panic) with
            {
                Id = ReportId.ForNonce(Master, default, ReportOrigin.KernelModule, id.Kind, id.ReportNonce),
            };
            site.Known.Log(new EntryPayload.Opened(victim, id.Boot, 0, id.Kind, eventReport, 0, 35_000, [handler]));
            var own = eventReport with { Id = eventReport.Id with { Witness = Known.Node(2) } };
            var report = new Report(own, now, now + TimeSpan.FromSeconds(35));
            storm.Add(new(new(DatagramType.Report, id, Known.Node(2), 0, true, 35_000, 35_000, ""), [], report), now);
        }

        var (state, seconds) = (site.Status().State, 0.0);
        while (seconds < 35 && storm.Next(state, seconds >= failsAfter ? null : Master, now) is null)
        {
            (now, seconds) = (now + Tick, seconds + Tick.TotalSeconds);
        }

        seconds.ShouldBe(raisedAfter);
    }

    private void CommitIf(bool condition, int witness, EventKind kind)
    {
        if (condition)
        {
            var victim = KnownSite.Agent(++committed).Value + 1;
            site.Known.Open(victim, kind, Known.Report(witness, victim, kind, (ulong)committed));
        }
    }

    private double SecondsUntilRaised(Action<double> meanwhile)
    {
        while (true)
        {
            now += Tick;
            var seconds = (now - Known.Now).TotalSeconds;
            meanwhile(seconds);
            var state = site.Status().State;
            admission.Settle(state, Master, now);
            if (admission.Next(state, Master, now) is not null || seconds > 35)
            {
                return seconds;
            }
        }
    }
}
