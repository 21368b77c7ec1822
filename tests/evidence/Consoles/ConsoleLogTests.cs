using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Fabric;

namespace ClusterRas.Evidence.Tests.Consoles;

public sealed class ConsoleLogTests : IDisposable
{
    private readonly DirectoryInfo directory = Directory.CreateTempSubdirectory("consoles");
    private readonly ConsoleOutput output = new(sink: null!, KernelLogClassifier.BuiltIn);
    private readonly EvidenceCounters counters = new();
    private readonly List<string> warnings = [];
    private readonly ConsoleLogPoller poller;
    private long cursor;

    public ConsoleLogTests()
    {
        TopologyNode[] nodes = [new(new(0), "n1", null, [])];
        poller = new($"{directory}/console.%N", () => nodes, output, counters, _ => { }, warnings.Add);
    }

    private string Log => $"{directory}/console.n1";

    public void Dispose()
    {
        poller.Dispose();
        directory.Delete(recursive: true);
    }

    [Fact]
    public void Rotation_LosesAndRepeatsNothing()
    {
        File.WriteAllText(Log, "one\r\n");
        Poll().ShouldBe("one\n");
        File.Move(Log, Log + ".1");
        File.WriteAllText(Log, "");
        Poll().ShouldBe("");
        File.AppendAllText(Log + ".1", "two\n");
        File.AppendAllText(Log, "three\n");
        Poll().ShouldBe("two\nthree\n");

        File.WriteAllText(Log, "truncated, and longer than before\n");
        Poll().ShouldBe("truncated, and longer than before\n");
        File.Delete(Log);
        Poll().ShouldBe("");
        File.WriteAllText(Log, "no line break");
        Poll().ShouldBe("no line break\n");
        warnings.ShouldBeEmpty();
    }

    [Fact]
    public void MissingOrUnreadableLog_IsReportedOnce_AndFollowedWhenItAppears()
    {
        Poll();
        Directory.CreateDirectory(Log);
        Poll();
        Directory.Delete(Log);
        File.WriteAllText(Log, "here\n");

        Poll().ShouldBe("here\n");
        warnings.ShouldBe([$"there is no log {directory}/console.NODE for any node", $"{Log}: not a regular file"]);
    }

    [Fact]
    public void Flood_KeepsTheEnd_AndIsCounted()
    {
        File.WriteAllText(Log, "start\n");
        Poll();
        File.AppendAllLines(Log, Enumerable.Range(0, 100_000).Select(number => $"line {number}"));

        Poll().ShouldEndWith("line 99998\nline 99999\n");
        counters.Read().ShouldHaveSingleItem().What.ShouldBe("skipped_bytes");
    }

    [Fact]
    public void Buffer_GivesEveryLineOnce_OrReportsAGap()
    {
        var (random, buffer, gaps) = (new Random(75), new ConsoleBuffer(), 0);
        cursor = buffer.Read(0).Cursor;
        for (var round = 0; round < 300; round++)
        {
            var lines = Enumerable
                .Range(0, random.Next(6))
                .Select(_ => new string("aé漢"[random.Next(3)], random.Next(8193)))
                .ToList();
            lines.ForEach(line => buffer.Append(line));
            (var text, cursor, var hasGap) = buffer.Read(cursor);
            var read = text.Split('\n')[..^1];
            read.ShouldBe(lines.TakeLast(read.Length));
            hasGap.ShouldBe(read.Length < lines.Count);
            gaps += hasGap ? 1 : 0;
        }

        gaps.ShouldBeInRange(1, 299);
    }

    [Theory]
    [InlineData("a\e]52;c;eA==\ab\e[6nc\eP$q\e\\d\ece\u009b\u202e", "abcde")]
    [InlineData("ls\b\e[K\e[2J\e[3A\e(0é\r\n", "ls\b\e[Ké\r\n")]
    [InlineData("\e]never ended\nnext", "\nnext")]
    public void TerminalFilter_PassesOnlyLineEditing_WhereverTheInputIsSplit(string input, string expected)
    {
        var filter = new TerminalFilter();
        string.Concat(input.Select(letter => filter.Filter([letter]))).ShouldBe(expected);
    }

    private string Poll()
    {
        for (var poll = 0; poll < 6; poll++)
        {
            poller.Poll();
        }

        (var text, cursor, _) = output.Find(new(0))?.Read(cursor) ?? ("", 0, false);
        return text;
    }
}
