using ClusterRas.Node.Sources.Tests;
using ClusterRas.Protocol;
using ClusterRas.Sentry;

namespace ClusterRas.Node.Tests;

public sealed class FloodGateTests
{
    private readonly List<ulong> shed = [];
    private readonly FloodGate gate;

    public FloodGateTests() => gate = new FloodGate(EventKind.MemoryFault, reportId => shed.Add(reportId.High));

    [Fact]
    public void Flood_PassesInItsOrder_AThousandASecond()
    {
        Flood(FloodGate.Burst + 3200).ShouldBe(3200);
        gate.Take(Records.Now).ShouldBeEmpty();

        var (passed, now) = (new List<Input.Raised>(), Records.Now);
        while (gate.NextTurn != Instant.Never)
        {
            var turn = gate.Take(now = gate.NextTurn);
            turn.ShouldNotBeEmpty();
            passed.AddRange(turn);
        }

        passed.Select(report => (int)report.Report.Id.High).ShouldBe(Enumerable.Range(FloodGate.Burst, 3200));
        passed.ShouldAllBe(report => report.Device == null);
        (now - Records.Now).ShouldBe(TimeSpan.FromSeconds(3.2));
        shed.ShouldBeEmpty();
    }

    [Fact]
    public void Flood_HoldsUpNoPanicAndNoCaller()
    {
        Flood(2 * FloodGate.Burst);

        gate.TryHold(Records.Now, Raised(Records.Panic())).ShouldBeFalse();
        gate.TryHold(Records.Now, Fault(1) with { Device = null }).ShouldBeFalse();
    }

    [Fact]
    public void Flood_OverTheLimitAndAtAnEnd_LosesTheOldestAndSaysSo()
    {
        var held = Flood(FloodGate.Burst + FloodGate.WaitingMax + 2);
        shed.ShouldBe([FloodGate.Burst, FloodGate.Burst + 1]);

        var last = gate.TakeLast();

        (last.Length, shed.Count).ShouldBe((FloodGate.Burst, held - FloodGate.Burst));
        last[0].Report.Id.High.ShouldBe(shed[^1] + 1);
    }

    private static Input.Raised Raised(DeviceRecord record) =>
        new(Records.Here.Report(record, Records.Now), new DeviceRef(0, 1));

    private static Input.Raised Fault(int msgid) =>
        Raised(new DeviceRecord.MemoryFault((ulong)msgid, 1, null, 0x1000, 1, false, 2));

    /// <returns>How many were held.</returns>
    private int Flood(int count) => Enumerable.Range(0, count).Count(msgid => gate.TryHold(Records.Now, Fault(msgid)));
}
