namespace ClusterRas.Sentry.Tests;

/// <summary>Acks, frames and BMC commands against what was recorded from sysSentry.</summary>
public class AlarmAckTests
{
    [Fact]
    public void AckTexts_ParseAsInTheMonitor()
    {
        var vectors = Vectors.Root.GetProperty("ack_text_parse").EnumerateArray().ToList();
        vectors.Count.ShouldBeGreaterThan(40);
        foreach (var vector in vectors)
        {
            var alarm = new AlarmText(
                (AlarmId)vector.GetProperty("alarm_id").GetInt32(),
                vector.GetProperty("text").GetString()!
            );
            var expected = vector.GetProperty("accepted").GetBoolean()
                ? new AlarmAck(
                    alarm.Id - 1,
                    vector.GetProperty("msgid").GetUInt64(),
                    vector.GetProperty("res").GetUInt64()
                )
                : null;
            AlarmAck.Parse(alarm).ShouldBe(expected, alarm.Text);
        }
    }

    [Fact]
    public void Frame_HasTheRecordedHeader()
    {
        var alarm = new AlarmText(AlarmId.LinkChange, "x");
        var frame = AlarmFrame.Write(alarm, DateTimeOffset.FromUnixTimeSeconds(1_700_000_000).AddTicks(50));
        Convert.ToHexStringLower(frame, 0, 26).ShouldBe("f80301010000000000f153650000000005000000000000007800");
        AlarmFrame.Read(frame).ShouldBe(alarm);
        AlarmFrame.Read(frame.AsSpan(..^1)).ShouldBeNull();
    }

    [Fact]
    public void BmcCommands_AreTheMonitors()
    {
        var recorded = Vectors.Root.GetProperty("bmc_result_command");
        for (var code = 0; code <= 9; code++)
        {
            string.Join(' ', BmcResult.Arguments((ulong)code, delivered: true)!)
                .ShouldBe(
                    $"raw {recorded.GetProperty("prefix_bytes")} {recorded.GetProperty("results")[code].GetProperty("raw_bytes_after_prefix")}"
                );
        }

        BmcResult.Arguments(0, delivered: false).ShouldBe(BmcResult.Arguments(9, delivered: true));
        BmcResult.Arguments(10, delivered: true).ShouldBeNull();
    }
}
