using ClusterRas.Fabric;
using static ClusterRas.Protocol.Tests.VictimLog;

namespace ClusterRas.Protocol.Tests;

/// <summary>Boot 20 registered at 200 s, and boot 21 at 300 s. A boot's id equals its counter, and 0 means unknown.</summary>
public class BootCorrelationTests
{
    private readonly VictimLog log = new();

    public BootCorrelationTests()
    {
        log.Join(20, at: 200);
        log.Join(21, at: 300);
    }

    [Theory]
    [InlineData("the current id", 21, 0, 250, 900, false, 21, 21)]
    [InlineData("an id outranks a counter", 20, 21, 400, 900, false, 20, 20)]
    [InlineData("an unregistered id", 22, 22, 400, 900, false, 22, 22)]
    [InlineData("a counter outranks the time", 0, 21, 250, 900, false, 21, 21)]
    [InlineData("the previous counter", 0, 20, 400, 400, false, 20, 20)]
    [InlineData("an unregistered counter", 0, 22, 400, 400, false, 0, 22)]
    [InlineData("a new disk's counter", 0, 1, 400, 400, false, 0, 1)]
    [InlineData("an implausible counter", 0, 500, 400, 400, false, 21, 21)]
    [InlineData("raised after the registration", 0, 0, 400, 900, false, 21, 21)]
    [InlineData("raised before it, and heard since", 0, 0, 299, 302, false, 20, 20)]
    [InlineData("raised before it, but not heard since", 0, 0, 299, 301, false, 21, 21)]
    [InlineData("of unknown age, and heard since", 0, 0, 400, 900, true, 20, 20)]
    [InlineData("of unknown age, and not heard since", 0, 0, 400, 400, true, 21, 21)]
    public void Boot_IsChosenByIdThenCounterThenTime(
        string because,
        int id,
        int counter,
        int raisedAt,
        int livedAt,
        bool isAgeUnknown,
        int expectedId,
        int expectedCounter
    ) =>
        BootCorrelation
            .BootOf(log.Report(id, counter, raisedAt) with { AgeIsAtLeast = isAgeUnknown }, log.History(livedAt))
            .ShouldBe(Boot(expectedId, expectedCounter), because);

    [Theory]
    [InlineData("no counter", 22, 0, 400, true)]
    [InlineData("the announced counter", 22, 22, 400, true)]
    [InlineData("another boot's counter", 22, 21, 400, false)]
    [InlineData("heard after the report", 22, 0, 403, false)]
    [InlineData("already current", 21, 0, 400, false)]
    [InlineData("a stale announcement", 19, 0, 100, false)]
    public void AnnouncedBoot_IsFilledIn_IfTheReportMayHaveEndedIt(
        string because,
        int announced,
        int counter,
        int livedAt,
        bool isFilledIn
    )
    {
        var (report, boot) = (log.Report(0, counter, at: 400), Boot(announced, announced));
        BootCorrelation
            .WithAnnouncedBoot(report, log.History(livedAt).Boots!, boot, At(livedAt))
            .Event.VictimBoot.ShouldBe(isFilledIn ? boot.Id : default, because);
    }
}
