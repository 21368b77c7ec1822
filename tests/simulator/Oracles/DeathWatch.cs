using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;

namespace ClusterRas.Simulator.Oracles;

/// <summary>Which machines are off, and when to look whether their master has done what it owes the cluster then.</summary>
/// <param name="within">The time that it has for that.</param>
/// <param name="every">How often to look while some machine is off.</param>
internal sealed class DeathWatch(TimeSpan within, TimeSpan every)
{
    // A master that beats goes on leading: one that has lost its majority stops before this.
    private static readonly TimeSpan Missed = TimeSpan.FromSeconds(1);

    private readonly Dictionary<NodeId, BootIdentity> boots = [];
    private readonly Dictionary<NodeId, (BootIdentity Boot, TimeSpan At)> off = [];
    private readonly Dictionary<NodeId, TimeSpan> withoutAgent = [];
    private (Term Term, TimeSpan Since, TimeSpan BeatAt) led;
    private TimeSpan nextLook = TimeSpan.MaxValue;

    /// <summary>The lives that have ended last, of machines that have not booted again, and when.</summary>
    public IReadOnlyDictionary<NodeId, (BootIdentity Boot, TimeSpan At)> Off => off;

    /// <returns>True: it is time to look, and the same master has led for as long as it has.</returns>
    public bool See(Sighting sighting, Chronicle chronicle)
    {
        switch (sighting)
        {
            case Sighting.Booted booted:
                boots[booted.Node] = booted.Boot;
                off.Remove(booted.Node);
                return false;
            case Sighting.Stopped:
                withoutAgent[sighting.Node] = sighting.At;
                return false;
            case Sighting.Started:
                withoutAgent.Remove(sighting.Node);
                return false;
            case Sighting.Off when boots.TryGetValue(sighting.Node, out var boot):
                off[sighting.Node] = (boot, sighting.At);
                nextLook = nextLook < sighting.At + within ? nextLook : sighting.At + within;
                return false;
            case Sighting.Done { Effect: Effect.Send { Frame.Message: Message.AppendEntries beat } }
                when beat.Term == chronicle.MasterTerm:
                var goesOn = led.Term == beat.Term && sighting.At - led.BeatAt < Missed;
                led = (beat.Term, goesOn ? led.Since : sighting.At, sighting.At);
                return IsTime(sighting.At);
            default:
                return false;
        }
    }

    /// <summary>Nothing is wrong but that some machines have been off, or without their agents, all the time.</summary>
    /// <param name="borne">A cut that does not count.</param>
    public bool IsCalm(TimeSpan since, TimeSpan to, Chronicle chronicle, Fault.Cut? borne = null) =>
        !chronicle.Faults.OfType<Fault.Cut>().Any(cut => cut != borne && cut.At < to && cut.At + cut.For > since)
        && chronicle.Shape.Topology.Nodes.All(node =>
            (off.TryGetValue(node.Id, out var dead) && dead.At < since)
            || (withoutAgent.TryGetValue(node.Id, out var stoppedAt) && stoppedAt < since)
            || !Calm.IsDisturbed(chronicle.Faults, node.Id, since, to)
        );

    private bool IsTime(TimeSpan now)
    {
        if (now <= nextLook)
        {
            return false;
        }

        nextLook = off.Count > 0 ? now + every : TimeSpan.MaxValue;
        return led.Since <= now - within;
    }
}
