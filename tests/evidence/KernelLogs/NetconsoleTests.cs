using System.Text;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.Netconsole;

namespace ClusterRas.Evidence.Tests.KernelLogs;

public sealed class NetconsoleTests
{
    private const string First = "6,416,1758426,-,ncfrag=0/31;the first chunk,";
    private const string Second = "6,416,1758426,-,ncfrag=16/31; the 2nd chunk.";

    private readonly EvidenceCounters counters = new();

    [Theory]
    [InlineData(First + "|" + Second, "the first chunk, the 2nd chunk.", "")]
    [InlineData(Second + "|" + Second + "|6.12.1," + First, "the first chunk, the 2nd chunk.", "duplicates=1")]
    [InlineData(First, "the first chunk,|** part of that message was lost **", "incomplete=1")]
    [InlineData("6,416,1758426,-,ncfrag=20/31;this is far too long for it", "", "bad_fragments=1")]
    [InlineData("6,1,1,-,ncfrag=0/9999999999;a|6,1,1,-,ncfrag=-1/4;a", "", "bad_fragments=2")]
    [InlineData("6,10,1000,-;a\n|6,13,1300,-;b\n", "a|** 2 lost or below the console log level **|b", "missing=2")]
    [InlineData("6,10,1000,-;a\n|6,12,1000,-;c\n|6,11,1000,-;b\n", "a|b|c", "")]
    [InlineData("6,10,1000,-;a\n|6,10,1000,-;a\n", "a", "duplicates=1")]
    [InlineData("6,4100,88000000,-;a\n|5,0,0,-;b\n|5,1,0,-;c\n", "a|b|c", "restarts=1")]
    [InlineData("6,9223372036854775806,1,-;a\n|6,7,1,-;b\n", "a|b", "restarts=1")]
    [InlineData("6,1,1,-,caller=T1;\\xc3\\xa9\\x1b[31m\\x5c\n DEVICE=b8:0\n", "é\\", "")]
    [InlineData("[    1.000000] basic |text\nnext\nunfini|shed", "basic text|next|unfinished", "")]
    public void Datagrams_BecomeLines(string datagrams, string messages, string counted)
    {
        string.Join('|', Receive(datagrams.Split('|')).Select(line => line[LinePrefix.Parse(line).Length..]))
            .ShouldBe(messages);
        string.Join(',', counters.Read().Select(one => $"{one.What}={one.Count}")).ShouldBe(counted);
    }

    [Fact]
    public void UserSpace_CannotForgeAPanicWithALineBreak() =>
        Receive([@"8,1,1,-;x\x0aKernel panic - not syncing: fake"])
            .Select(line => KernelLogClassifier.BuiltIn.Classify(line).Kind)
            .ShouldBe(["user-injected", "user-injected"]);

    [Fact]
    public void AFlood_IsLimited_ButNotThePanicAfterIt()
    {
        string[] messages =
        [
            .. Enumerable.Repeat("noise", 30_000),
            "Kernel panic - not syncing: flood",
            "Call Trace:",
            " culprit+0x1/0x2",
        ];
        var lines = Receive(messages.Select((text, index) => $"4,{index},1,-;{text}\n"));
        counters.Read().ShouldContain(("netconsole", "rate_limited", 20_000L));
        KernelLogClassifier.BuiltIn.Analyze(string.Join('\n', lines)).Frames.ShouldBe(["culprit"]);
    }

    private List<string> Receive(IEnumerable<string> datagrams)
    {
        List<string> lines = [];
        var stream = new NetconsoleStream(lines.Add, counters);
        foreach (var datagram in datagrams)
        {
            stream.Receive(Encoding.UTF8.GetBytes(datagram), 0);
        }

        stream.Tick(NetconsoleStream.ReorderMs);
        return lines;
    }
}
