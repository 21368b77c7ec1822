using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Agents;

/// <summary>What one server has heard of one boot of an agent.</summary>
/// <param name="since">When the server began to listen for this boot.</param>
internal sealed class WatchedAgent(NodeId node, BootId boot, Instant since)
{
    /// <summary>A probe starts this long before the agent is missed, so that its result is there by then.</summary>
    private static readonly TimeSpan ProbeAfter = AgentTiming.SilentAfter - IAgentProber.Timeout;

    private static readonly TimeSpan ProbeEveryMin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan ProbeEveryMax = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan ProbeGrace = TimeSpan.FromSeconds(5);

    private readonly (ulong Sequence, Instant? At)[] rails = new (ulong, Instant?)[Limits.DieCountMax];
    private (AgentState Result, Instant StartedAt, TimeSpan Lasts)? probe;
    private Instant? heardAt;
    private bool isMissed;

    public NodeId Node => node;

    public BootId Boot => boot;

    /// <summary>On the rails that the servers also have.</summary>
    public EquatableArray<HostPort> Addresses { get; set; }

    /// <summary>The key of its last valid heartbeat.</summary>
    public byte[]? Key { get; set; }

    public PanicReportingState PanicReporting { get; set; }

    public bool IsBeingProbed { get; set; }

    /// <summary>When its kernel last reported an end that the log lacks; null: there is none.</summary>
    public Instant? UnrecordedReportAt { get; set; }

    /// <summary>Its probes have backed off.</summary>
    public bool IsProbedRarely => probe?.Lasts > ProbeEveryMin;

    /// <summary>Takes a heartbeat whose signature is valid; false: it is a replay.</summary>
    public bool Hear(AgentHeartbeat beat, Instant now)
    {
        if (rails[beat.Rail.Value] is { At: not null } last && beat.Sequence <= last.Sequence)
        {
            return false;
        }

        (rails[beat.Rail.Value], probe, isMissed) = ((beat.Sequence, now), null, false);
        heardAt = Instant.Max(heardAt ?? now, now);
        return true;
    }

    /// <summary>What is unusual about the agent; null: nothing.</summary>
    /// <param name="listeningSince">The end of the server's last start, pause or packet loss.</param>
    public AgentContact? Look(Instant now, Instant listeningSince)
    {
        var from = Instant.Max(since, listeningSince);
        isMissed |= now - Instant.Max(heardAt ?? from, from) >= AgentTiming.SilentAfter;
        AgentState? state =
            isMissed && UnrecordedReportAt is null
                ? probe is { } last && now - last.StartedAt <= last.Lasts + ProbeGrace
                    ? last.Result
                    : AgentState.Missed
                : !(now - heardAt < AgentTiming.LateAfter)
                    ? AgentState.Late
                    : Addresses.Count > 1 && (IsDown(0) || IsDown(1))
                        ? AgentState.Degraded
                        : null;
        return state is { } found ? new AgentContact(node, found, (long?)(now - heardAt)?.TotalMilliseconds) : null;

        // Each rail carries every other heartbeat.
        bool IsDown(int rail) =>
            now - Instant.Max(rails[rail].At ?? from, from) > AgentTiming.SilentAfter + AgentTiming.HeartbeatEvery;
    }

    /// <summary>When the next probe is due.</summary>
    /// <param name="isProvable">A proof of its death must notice every change at its address.</param>
    public Instant ProbeAt(Instant listeningSince, bool isProvable) =>
        probe is { } last
            ? last.StartedAt + (isProvable ? ProbeEveryMin : last.Lasts)
            : Instant.Max(heardAt ?? since, isMissed ? since : listeningSince) + ProbeAfter;

    /// <summary>Has no result since its last heartbeat.</summary>
    public bool IsUnprobed => probe is null;

    public void NoteProbe(AgentState result, Instant startedAt, bool isProvable)
    {
        IsBeingProbed = false;
        if (!(heardAt > startedAt))
        {
            // A machine that is off for days costs one ARP request a minute.
            var backOff = Math.Clamp(
                (startedAt - (heardAt ?? since)).Ticks / 4,
                ProbeEveryMin.Ticks,
                ProbeEveryMax.Ticks
            );
            probe = (result, startedAt, isProvable ? ProbeEveryMin : new TimeSpan(backOff));
        }
    }
}
