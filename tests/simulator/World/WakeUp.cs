namespace ClusterRas.Simulator.World;

/// <summary>A process's one timer, set anew each time.</summary>
internal sealed class WakeUp(Action happen) : Occurrence
{
    public TimeSpan PlannedFor { get; set; } = TimeSpan.Zero;

    public override void Happen() => happen();
}
