using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using ClusterRas.Protocol;

namespace ClusterRas.Schedulers;

/// <summary>Our reason on a Slurm node. Its checksum lets any server see that an administrator has edited it.</summary>
internal static partial class SlurmReason
{
    private const int ChecksumBytes = 3;

    [GeneratedRegex(@"\AClusterRas (incident|condition) ([0-9]{1,19}): \[([0-9a-f]{6})\] (.*)\z")]
    private static partial Regex Form { get; }

    // Not "reboot complete" or "reboot timed out": Slurm adds those when it leaves a node down, which ends our mark.
    [GeneratedRegex(@"(?: : (?:reboot issued|Not responding))+\z")]
    private static partial Regex AddedBySlurm { get; }

    // Last, and covered by the checksum, so that a master of release 0.5.0 takes it for a part of the text.
    [GeneratedRegex(@" \(cluster ([0-9a-f]{8}(?:\.[0-9]{1,18})?)\)\z")]
    private static partial Regex HistorySuffix { get; }

    public static string Of(Mark mark)
    {
        var text = mark.History == default ? mark.Text : $"{mark.Text} (cluster {mark.History})";
        return $"ClusterRas {mark}: [{Checksum(mark with { Text = text })}] {text}";
    }

    /// <returns>Null: somebody else wrote or edited the reason, or Slurm has left the node down.</returns>
    public static Mark? Read(string reason)
    {
        if (Form.Match(reason) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var incident = ulong.Parse(parts[2].Value, CultureInfo.InvariantCulture);
        var mark = new Mark(parts[1].Value == "incident", incident, parts[4].Value);
        var written = AddedBySlurm.Replace(mark.Text, "");
        if (parts[3].Value != Checksum(mark with { Text = written }))
        {
            return null;
        }

        return HistorySuffix.Match(written) is { Success: true } suffix
            ? mark with
            {
                Text = mark.Text.Remove(suffix.Index, suffix.Length),
                History = HistoryId.Parse(suffix.Groups[1].Value),
            }
            : mark;
    }

    private static string Checksum(Mark mark) =>
        Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes($"{mark}: {mark.Text.TrimEnd()}")),
            0,
            ChecksumBytes
        );
}
