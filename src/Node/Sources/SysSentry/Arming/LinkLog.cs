using System.Text.RegularExpressions;
using ClusterRas.Fabric;

namespace ClusterRas.Node.Sources;

/// <summary>What the driver prints about its URMA links, whose state it shows nowhere else. Not thread-safe.</summary>
internal sealed partial class LinkLog(IDriverHost host, TimeProvider time)
{
    private const string Prefix = "[sentry][urma]: ";

    // The heartbeat tries every link once a minute.
    private static readonly TimeSpan AnswerLasts = TimeSpan.FromMinutes(3);

    // When the peer last answered; null: it has failed since.
    private readonly Dictionary<string, long?> answers = [];
    private bool hasRead;

    /// <summary>The sequence number of the last record read; -1: none.</summary>
    public long Position { get; private set; } = -1;

    /// <returns>Null: not known.</returns>
    public bool? IsLinked(string peerEid) =>
        !answers.TryGetValue(peerEid, out var answer) ? null
        : answer is not { } at ? false
        : time.GetElapsedTime(at) < AnswerLasts ? true
        : null;

    /// <summary>Reads the new records.</summary>
    /// <returns>Whether the eid or the peer list may have been written after record number <paramref name="since"/>.</returns>
    public bool Read(long since)
    {
        var isWritten = false;
        foreach (var record in host.ReadLog())
        {
            // What was printed while rasd was stopped may be gone.
            isWritten |= Position < 0 && record.Sequence > since + 1;
            Position = record.Sequence;
            if (record.FromKernel && record.Text.StartsWith(Prefix, StringComparison.Ordinal))
            {
                isWritten |= Note(record.Text[Prefix.Length..]) && record.Sequence > since;
            }
        }

        hasRead = true;
        return isWritten;
    }

    [GeneratedRegex("^(ubcore_register_client success|client_jetty_id is )")]
    private static partial Regex Written();

    [GeneratedRegex(
        @"^(succeed to detect heartbeat of|urma_recv: received heartbeat ack from|node\[.*\] heartbeat recover success)"
    )]
    private static partial Regex Answered();

    [GeneratedRegex(
        @"^(Failed to detect heartbeat of|ubcore_import_jetty_ex err|import: create tpid\[[0-9]+\] failed)"
    )]
    private static partial Regex Failed();

    [GeneratedRegex("([0-9a-f]{4}:){7}[0-9a-f]{4}")]
    private static partial Regex AnyEid();

    /// <returns>Whether the line is that of a write, which starts all links afresh.</returns>
    private bool Note(string line)
    {
        if (Written().IsMatch(line))
        {
            answers.Clear();
            return true;
        }

        if (AnyEid().Match(line) is not { Success: true, Value: var eid } || answers.Count > Limits.NodeCountMax * 8)
        {
            return false;
        }

        if (Failed().IsMatch(line))
        {
            answers[eid] = null;
        }
        else if (Answered().IsMatch(line) && hasRead)
        {
            answers[eid] = time.GetTimestamp();
        }
        else if (Answered().IsMatch(line))
        {
            // An answer from before this process may be of any age.
            answers.Remove(eid);
        }

        return false;
    }
}
