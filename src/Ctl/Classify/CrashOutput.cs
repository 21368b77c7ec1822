using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.KernelLogs;

namespace ClusterRas.Ctl.Classify;

/// <summary>One paragraph or JSON object per crash. The hosts of a central syslog are followed separately.</summary>
internal sealed class CrashOutput(
    KernelLogClassifier classifier,
    LogReader reader,
    Surroundings surroundings,
    bool isJson
) : IClassifyOutput
{
    /// <summary>One more makes the half that logged least recently end their crashes.</summary>
    private const int MaxHosts = 1024;

    private readonly Dictionary<string, HostLog> hosts = [];
    private HostLog? current;
    private long lines;
    private long? unreadLine;
    private bool hasCrash;

    public void Add(ReadOnlySpan<char> text)
    {
        var line = reader.Read(text);
        var host = text[line.Prefix.Host];
        if (current is null || !(host.IsEmpty || host.SequenceEqual(current.Name)))
        {
            current = LogOf(host.ToString());
        }

        current.LastLine = ++lines;
        current.Analyzer.Add(line, text);
        if (!hasCrash && unreadLine is null && line.Kind == ClassifiedLine.Unclassified && MentionsCrash(line, text))
        {
            unreadLine = lines;
        }
    }

    public void Finish()
    {
        End(hosts.Count);
        if (!hasCrash && !isJson)
        {
            surroundings.Out.WriteLine("No panic, oops or lockup found.");
        }

        if (lines == 0)
        {
            surroundings.Out.Flush();
            surroundings.Note("the log is empty");
        }

        if (!hasCrash && unreadLine is not null && reader.QuotedLines == 0)
        {
            surroundings.Out.Flush();
            surroundings.Note(
                $"line {unreadLine} mentions a crash, but not as a kernel message in a known format; if the kernel wrote it, remove the prefix of each line"
            );
        }
    }

    private static bool MentionsCrash(in ClassifiedLine line, ReadOnlySpan<char> text) =>
        line.Prefix.Microseconds is null
        && (
            text.Contains("Kernel panic - ", StringComparison.Ordinal)
            || text.Contains("BUG: ", StringComparison.Ordinal)
            || text.Contains(" [#1]", StringComparison.Ordinal)
        );

    private HostLog LogOf(string host)
    {
        if (!hosts.TryGetValue(host, out var log))
        {
            End(hosts.Count == MaxHosts ? MaxHosts / 2 : 0);
            hosts[host] = log = new(host, new CrashAnalyzer(classifier, crash => Write(host, crash)));
        }

        return log;
    }

    private void End(int count)
    {
        foreach (var log in hosts.Values.OrderBy(static log => log.LastLine).Take(count).ToList())
        {
            log.Analyzer.EndBoot();
            hosts.Remove(log.Name);
        }
    }

    private void Write(string host, CrashReport crash)
    {
        hasCrash = true;
        if (isJson)
        {
            WriteJson(host, crash);
            return;
        }

        surroundings.Out.WriteLine(Printable.Of(crash.Cause));
        Field("Host", host);
        Field("Signature", crash.Signature);
        Field("Frames", string.Join(", ", crash.Frames.DefaultIfEmpty("none")));
        Field("Known issue", crash.Note);

        void Field(string name, string value)
        {
            if (value.Length > 0)
            {
                surroundings.Out.WriteLine($"  {name}: {Printable.Of(value)}");
            }
        }
    }

    private void WriteJson(string host, CrashReport crash) =>
        surroundings.Out.WriteLine(
            new ClassifiedCrashJson(
                crash.Cause,
                crash.Signature,
                crash.Frames,
                crash.IsPanic,
                crash.Note.OrNull(),
                host.OrNull(),
                crash.Trace
            ).ToJson()
        );

    private sealed record HostLog(string Name, CrashAnalyzer Analyzer)
    {
        public long LastLine { get; set; }
    }
}
