using System.Text;
using ClusterRas.Evidence.FenceKdump;
using ClusterRas.Evidence.Qmp;

namespace ClusterRas.Evidence.Tests;

public sealed class MachineEvidenceTests
{
    [Theory]
    [InlineData("402a301b01000000", true)]
    [InlineData("1b302a4000000001", true)]
    [InlineData("402a301b00000001", false)]
    [InlineData("402a301b02000000", false)]
    [InlineData("402a301c01000000", false)]
    [InlineData("402a301b0100000000", false)]
    [InlineData("402a301b0100", false)]
    [InlineData("", false)]
    public void FenceKdumpPacket_NeedsMagicAndVersionInOneByteOrder(string hex, bool isValid) =>
        FenceKdumpListener.IsPacket(Convert.FromHexString(hex)).ShouldBe(isValid);

    [Theory]
    [InlineData("""{"event": "WATCHDOG", "data": {"action": "reset"}}""", "WATCHDOG", "watchdog reset")]
    [InlineData("""{"event": "WATCHDOG", "data": 7}""", "WATCHDOG", "watchdog expired")]
    [InlineData("""{"event": "GUEST_CRASHLOADED", "data": {"action": "run"}}""", "GUEST_CRASHLOADED", "kernel panic")]
    [InlineData("""{"event": "RESET", "data": {"guest": true, "reason": "guest-reset"}}""", "RESET", "")]
    [InlineData("""{"return": {"status": "guest-panicked"}}""", "GUEST_PANICKED", "kernel panic")]
    [InlineData("""{"return": {"status": "io-error"}}""", "io-error", "QEMU io-error")]
    [InlineData("""{"return": {"status": "running", "singlestep": false, "running": true}}""", null, null)]
    [InlineData("""{"event": "RTC_CHANGE"}""", null, null)]
    public void QmpLine_GivesItsCause(string line, string? name, string? cause)
    {
        var evidence = QmpMessage.Parse(Encoding.UTF8.GetBytes(line + "\r"), 0).Evidence;

        (evidence?.Name, evidence?.Cause).ShouldBe((name, cause));
    }

    [Theory]
    [InlineData("QEMU 7.2 monitor")]
    [InlineData("[]")]
    [InlineData("""{"event": "\ud800"}""")]
    [InlineData("""{"error": {"class": "CommandNotFound"}}""")]
    public void OtherLines_EndTheSession(string line) =>
        Should.Throw<InvalidDataException>(() => QmpMessage.Parse(Encoding.UTF8.GetBytes(line), 0));
}
