using System.Collections.Concurrent;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Agents;
using ClusterRas.Options;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Reloading;

/// <summary>Asks agents for their configuration, by a flag in the heartbeat reply: once in each boot, after a change, and for an operator.</summary>
internal sealed class AgentConfigurations(ConfigurationBoard board, DigestKey key, TimeProvider time)
{
    /// <summary>Each answer costs a TLS handshake.</summary>
    public const int AsksPerSecond = 50;

    private const int ReportBytesMax = 32 << 10;
    private const int OptionsMax = 32;
    private const int NameLengthMax = 63;

    private static readonly TimeSpan BackOffMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan BackOffMax = TimeSpan.FromMinutes(10);

    private readonly long startedAt = time.GetTimestamp();
    private readonly ConcurrentDictionary<NodeId, Asked> asked = [];
    private readonly ConcurrentDictionary<NodeId, TaskCompletionSource<V1.NodeConfiguration>> awaited = [];
    private (long Second, int Asks) budget;

    /// <summary>Whether to answer this heartbeat with a request. Only the heartbeat thread calls it.</summary>
    public bool Ask(AgentHeartbeat beat)
    {
        if (awaited.ContainsKey(beat.Node))
        {
            return true;
        }

        if (!beat.WantsReply || (!beat.HasNewConfiguration && board.Has(beat.Node, beat.Boot)))
        {
            return false;
        }

        var now = time.GetElapsedTime(startedAt);
        var last = asked.GetValueOrDefault(beat.Node);
        budget = budget.Second == (long)now.TotalSeconds ? budget : ((long)now.TotalSeconds, 0);

        // An agent whose calls fail never answers, so ask it less and less often.
        var backOff =
            last?.Boot == beat.Boot && last.HadNews == beat.HasNewConfiguration ? last.BackOff : TimeSpan.Zero;
        if (now - last?.At < backOff || budget.Asks == AsksPerSecond)
        {
            return false;
        }

        budget.Asks++;
        var next = new TimeSpan(Math.Clamp(backOff.Ticks * 2, BackOffMin.Ticks, BackOffMax.Ticks));
        asked[beat.Node] = new(beat.Boot, beat.HasNewConfiguration, now, next);
        return true;
    }

    /// <summary>Asks one agent now; null: it has not answered in time.</summary>
    public async Task<V1.NodeConfiguration?> FetchAsync(NodeId node, TimeSpan timeout, CancellationToken stop)
    {
        var answer = awaited.GetOrAdd(node, static _ => new(TaskCreationOptions.RunContinuationsAsynchronously));
        try
        {
            return await answer.Task.WaitAsync(timeout, time, stop);
        }
        catch (TimeoutException)
        {
            return null;
        }
        finally
        {
            awaited.TryRemove(KeyValuePair.Create(node, answer));
        }
    }

    /// <summary>Keeps only what an agent can have, within bounds.</summary>
    public void Take(NodeId node, V1.NodeConfiguration sent)
    {
        if (sent.Checks.Count > CheckSetting.CountMax || sent.CalculateSize() > ReportBytesMax)
        {
            throw AgentCall.Invalid($"send at most {CheckSetting.CountMax} checks, in at most {ReportBytesMax} bytes");
        }

        var report = new V1.NodeConfiguration
        {
            BootHigh = sent.BootHigh,
            BootLow = sent.BootLow,
            Revision = sent.Revision,
            RulesDigest = AgentCall.Line(sent.RulesDigest, SettingsDigests.Length),
            ChecksDigest = sent.ChecksDigest,
            Checks = { sent.Checks.Select(Bounded) },
            ReloadProblem = AgentCall.Line(sent.ReloadProblem, LiveOptions.ProblemLengthMax),
            NeedsRestart = { sent.NeedsRestart.Take(OptionsMax).Select(name => AgentCall.Line(name, NameLengthMax)) },
        };
        key.Apply(report);
        board.Take(node, report);
        asked.TryRemove(node, out _);
        if (awaited.TryRemove(node, out var answer))
        {
            answer.TrySetResult(report);
        }
    }

    private static V1.CheckState Bounded(V1.CheckState sent)
    {
        var check = new V1.CheckState
        {
            Name = AgentCall.Line(sent.Name, NameLengthMax),
            IntervalSeconds = sent.IntervalSeconds,
            TimeoutSeconds = sent.TimeoutSeconds,
            Passed = sent.Passed,
            HoldsRelease = sent.HoldsRelease,
            Reason = AgentCall.Line(sent.Reason, LiveOptions.ProblemLengthMax),
        };
        if (sent.HasLastRunAgeMs)
        {
            check.LastRunAgeMs = (ulong)AgentCall.Age(sent.LastRunAgeMs).TotalMilliseconds;
        }

        return check;
    }

    private sealed record Asked(Protocol.BootId Boot, bool HadNews, TimeSpan At, TimeSpan BackOff);
}
