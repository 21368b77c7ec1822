using System.Collections.Immutable;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Classify;

/// <summary>The conditions that each host of a log would set and clear, and those that remain.</summary>
internal sealed class ConditionOutput(
    ImmutableArray<SiteRule> siteRules,
    LogReader reader,
    Surroundings surroundings,
    bool isJson
) : IClassifyOutput
{
    private const int MaxHosts = 1024;
    private const int MaxRecordLength = 8192;

    private readonly Dictionary<string, HostLog> hosts = [];
    private HostLog? current;

    /// <summary>The last message, which further lines may continue.</summary>
    private KmsgRecord? pending;
    private bool isPendingPrefixed;
    private bool hasKernelLine;
    private long lines;
    private long skipped;
    private int activeCount;

    public void Add(ReadOnlySpan<char> text)
    {
        lines++;
        var line = reader.Read(text);

        // dmesg and journalctl indent the further lines of a message, which /dev/kmsg joins with \x0a.
        if (pending is not null && isPendingPrefixed && line.Prefix.Length == 0 && text.StartsWith("    "))
        {
            if (pending.Text.Length < MaxRecordLength)
            {
                pending = pending with { Text = $@"{pending.Text}\x0a{text.Trim()}" };
            }

            return;
        }

        Pause();
        if (line.Kind == ClassifiedLine.UserInjected || !SelectHost(text[line.Prefix.Host]))
        {
            return;
        }

        hasKernelLine |= line.Prefix.Length > 0 || line.Kind == "boot";
        if (line.Kind is "boot" or ClassifiedLine.JournalBoot)
        {
            current!.Reboot(lines);
        }

        // A log without levels must not hide a fault, so its messages have the most urgent one.
        pending = new(true, lines, current!.TimeOf(line.Prefix), text[line.Prefix.Length..].TrimEnd().ToString())
        {
            Level = (line.Prefix.Priority ?? 0) & 7,
        };
        isPendingPrefixed = line.Prefix.Length > 0;
    }

    public void Pause()
    {
        if (pending is not null)
        {
            current!.Replay.Add(pending);
            pending = null;
        }
    }

    public void Finish()
    {
        Pause();
        foreach (var host in hosts.Values)
        {
            host.Replay.Finish();
        }

        if (!isJson)
        {
            surroundings.Out.WriteLine(
                $"Conditions active after {lines} line{(lines == 1 ? "" : "s")}: {activeCount}."
            );
        }

        surroundings.Out.Flush();
        if (lines == 0)
        {
            surroundings.Note("the log is empty");
        }
        else if (!hasKernelLine)
        {
            surroundings.Note(
                "no line looks like a kernel log, so a fault may have been missed; remove what stands before the kernel's timestamp or message, or use the output of dmesg"
            );
        }

        if (skipped > 0)
        {
            surroundings.Note($"lines of hosts beyond the first {MaxHosts}, which were not read: {skipped}");
        }
    }

    private bool SelectHost(ReadOnlySpan<char> host)
    {
        if (current is not null && (host.IsEmpty || host.SequenceEqual(current.Name)))
        {
            return true;
        }

        var name = host.ToString();
        if (!hosts.ContainsKey(name) && hosts.Count == MaxHosts)
        {
            skipped++;
            return false;
        }

        current = hosts.GetValueOrDefault(name)
            ?? (hosts[name] = new(name, new(siteRules, change => Write(name, change))));
        return true;
    }

    private void Write(string host, ConditionEvent change)
    {
        hasKernelLine = true;
        activeCount += change.Event == "active" ? 1 : 0;
        if (isJson)
        {
            WriteJson(host, change);
            return;
        }

        var condition = change.Condition;
        var name =
            $"{host} {condition.Type}".TrimStart() + (condition.Subject.Length > 0 ? $" ({condition.Subject})" : "");
        var detail = change.Event switch
        {
            "clear" => change.EndedBy == "quiet" ? "by its quiet time" : $"by a {change.EndedBy}",
            "active" => $"count {condition.Count}",
            _ => change.Rule is null ? condition.Reason : $"{condition.Reason} [{change.Rule}]",
        };
        surroundings.Out.WriteLine(
            Printable.Of($"{change.Line, 6}  {change.Event, -6}  {condition.SeverityName, -8}  {name}: {detail}")
        );
    }

    private void WriteJson(string host, ConditionEvent change) =>
        surroundings.Out.WriteLine(ConditionEventJson.Of(host, change).ToJson());

    private sealed record HostLog(string Name, ConditionReplay Replay)
    {
        /// <summary>Keeps sums of times far from overflow, whatever a line claims.</summary>
        private const long MaxMicroseconds = long.MaxValue / 4;

        private long? firstWallTime;
        private long time;

        public void Reboot(long line)
        {
            Replay.Reboot(line);
            (firstWallTime, time) = (null, 0);
        }

        /// <summary>A line without a time has that of the line before.</summary>
        public long TimeOf(in LinePrefix prefix)
        {
            if (prefix.Microseconds is { } sinceBoot)
            {
                time = sinceBoot;
            }
            else if (prefix.Stamp != StampKind.None)
            {
                firstWallTime ??= prefix.WallMicroseconds - time;
                time = prefix.WallMicroseconds - firstWallTime.Value;
            }

            return time = Math.Clamp(time, 0, MaxMicroseconds);
        }
    }
}
