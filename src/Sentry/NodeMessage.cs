using ClusterRas.Fabric;

namespace ClusterRas.Sentry;

/// <summary>A message between sysSentry kernels over URMA or UVB: an event, its ack, or a heartbeat.</summary>
/// <param name="Cna">The node that the event is about.</param>
/// <param name="TimeoutMs">How long its kernel waits.</param>
/// <param name="RandomId">Drawn once when the module loads, so it is the same for every event of a boot.</param>
/// <param name="Result">In an ack, the low 32 bits of the result.</param>
/// <param name="Eid">The DIE that sent the event. An ack echoes it.</param>
public readonly record struct NodeMessage(
    NodeMessageType Type,
    uint Cna,
    uint TimeoutMs,
    uint RandomId,
    uint Result,
    Eid Eid
)
{
    /// <summary>What a heartbeat is answered with.</summary>
    public static NodeMessage HeartbeatAck => new(NodeMessageType.HeartbeatAck, 0, 0, 0, 0, Eid.None);

    /// <summary>Builds the ack for this event, which echoes the sender's address. Returns null if this is not an event.</summary>
    public NodeMessage? AckWith(uint result) =>
        Type switch
        {
            NodeMessageType.Panic => new(NodeMessageType.PanicAck, Cna, 0, 0, result, Eid),
            NodeMessageType.KernelReboot => new(NodeMessageType.KernelRebootAck, Cna, 0, 0, result, Eid),
            _ => null,
        };
}

/// <summary>Kinds of <see cref="NodeMessage"/>; the numbers are sysSentry's.</summary>
public enum NodeMessageType
{
    /// <summary>A kernel panics and waits.</summary>
    Panic = 2,

    /// <summary>A kernel reboots and waits.</summary>
    KernelReboot = 3,

    /// <summary>The answer to <see cref="Panic"/>.</summary>
    PanicAck = 5,

    /// <summary>The answer to <see cref="KernelReboot"/>.</summary>
    KernelRebootAck = 6,

    /// <summary>Checks that the link works.</summary>
    Heartbeat = 7,

    /// <summary>The answer to <see cref="Heartbeat"/>.</summary>
    HeartbeatAck = 8,
}
