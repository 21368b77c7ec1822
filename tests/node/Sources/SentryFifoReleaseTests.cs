using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Sentry;
using static ClusterRas.Node.Sources.Tests.Records;

namespace ClusterRas.Node.Sources.Tests;

public class SentryFifoReleaseTests
{
    [Fact]
    public async Task DisabledKinds_AreAckedAtOnce_OnlyIfTheyBlockThisNode()
    {
        await using var test = new SourceUnderTest(kinds: new HashSet<EventKind>());
        using var writer = test.Writer();
        using var acks = new PipeReader(test.AcksPath);
        var oom = new DeviceRecord.OutOfMemory(3, 0, 35000, 1, [0, -1, -1, -1, -1, -1, -1, -1], true, 30000, 0);
        writer.Write(Panic(1, startNs: 0).Bytes());
        writer.Write((oom with { Msgid = 2, IsSync = false }).Bytes());
        foreach (var record in new DeviceRecord[] { oom, new DeviceRecord.PowerOff(4, 0, 35000) })
        {
            writer.Write(record.Bytes());
            acks.Read().ShouldBe(DeviceRecordCodec.WriteAck(record.Bytes(), 0));
        }

        test.InboxIsEmpty();
    }

    [Fact]
    public async Task Release_WithoutAReaderOfAnswers_FailsAndNamesTheReason()
    {
        await using var test = new SourceUnderTest();
        using var writer = test.Writer();
        writer.Write(Panic(startNs: 0).Bytes());
        test.Release(test.Next<Input.Raised>()).ShouldBe(ReleaseOutcome.Failed);
        test.WaitForLine("no process is reading");
    }

    [Fact]
    public async Task Release_AfterAnotherRecordTookTheMsgid_WritesNothing()
    {
        // Also where the newer record's kind is off.
        await using var test = new SourceUnderTest(kinds: new HashSet<EventKind> { EventKind.Panic });
        using var writer = test.Writer();
        using var acks = new PipeReader(test.AcksPath);
        writer.Write(Panic(19, startNs: 0).Bytes());
        var raised = test.Next<Input.Raised>();
        writer.Write(new DeviceRecord.KernelReboot(19, 0, 35000, VictimCna, VictimEid).Bytes());
        Eventually.True(() => test.Tally.Off.Count == 1, "not read");
        test.Release(raised).ShouldBe(ReleaseOutcome.Overtaken);
        acks.IsEmpty.ShouldBeTrue();
    }

    [Fact]
    public async Task Release_WhileACopyNamesAnotherVictim_WritesNothing()
    {
        await using var test = new SourceUnderTest();
        using var writer = test.Writer();
        using var acks = new PipeReader(test.AcksPath);
        writer.Write(Panic(startNs: 0).Bytes());
        var raised = test.Next<Input.Raised>();
        writer.Write((Panic(startNs: 0) with { Cna = new Cna(2), Eid = new Eid(1, 2) }).Bytes());
        test.Next<Input.Raised>();
        test.Release(raised).ShouldBe(ReleaseOutcome.Overtaken);
        acks.IsEmpty.ShouldBeTrue();
        test.WaitForLine("source.shared_msgid");
    }

    // Its first rail broke after an ack that never reached it, and it speaks by its second.
    [Fact]
    public async Task Release_WhenACopyNamesAnotherDieOfTheVictim_AnswersIt()
    {
        await using var test = new SourceUnderTest();
        using var writer = test.Writer();
        using var acks = new PipeReader(test.AcksPath);
        writer.Write(Panic(startNs: 0).Bytes());
        test.Release(test.Next<Input.Raised>()).ShouldBe(ReleaseOutcome.Acked);
        writer.Write((Panic(startNs: 0) with { Eid = new Eid(1, 2) }).Bytes());
        test.Release(test.Next<Input.Raised>()).ShouldBe(ReleaseOutcome.Acked);
    }

    [Fact]
    public async Task Release_ManyAtOnce_HasOneOutcomeEach()
    {
        await using var test = new SourceUnderTest(with: options => options with { ReleasesMax = 4 });
        using var writer = test.Writer();
        writer.Write(Panic(startNs: 0).Bytes());
        var release = SourceUnderTest.ReleaseOf(test.Next<Input.Raised>());
        for (var i = 0; i < 500; i++)
        {
            test.Source.Release(release);
        }

        for (var i = 0; i < 500; i++)
        {
            test.Next<Input.Released>().Outcome.ShouldBe(ReleaseOutcome.Failed);
        }

        test.InboxIsEmpty();
    }

    [Fact]
    public async Task Dispose_WithAnswersToWrite_WritesThem()
    {
        var test = new SourceUnderTest(before: path => File.WriteAllText(path + ".ack", ""));
        byte[] written;
        using (var writer = test.Writer())
        {
            writer.Write(Panic(startNs: 0).Bytes());
            var release = SourceUnderTest.ReleaseOf(test.Next<Input.Raised>());
            test.Source.Release(release);
            test.Source.Release(release);
            await test.Source.DisposeAsync();
            written = File.ReadAllBytes(test.AcksPath);
            test.Source.Release(release);
        }

        written.Length.ShouldBe(176);
        test.Next<Input.Released>().Outcome.ShouldBe(ReleaseOutcome.Acked);
        test.Next<Input.Released>().Outcome.ShouldBe(ReleaseOutcome.Acked);
        test.InboxIsEmpty();
        await test.DisposeAsync();
    }
}
