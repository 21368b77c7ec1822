using ClusterRas.Protocol;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Kernel;

/// <summary>A second source beside the driver, with numbers and openings of its own. No kernel stands behind it: a record is shown once.</summary>
internal sealed class FifoReader(Host host, AgentProcess process)
{
    /// <summary>Its number among the sources of an agent.</summary>
    public const int Source = 0;

    private DeviceRef opened = new(Source, 1, KeepsCopies: false);

    public void Read(DeviceRecord record) => process.Give(new Input.Raised(record.ReportAt(host), opened));

    public void OpenAgain()
    {
        opened = opened with { Epoch = opened.Epoch + 1 };
        process.Give(new Input.DeviceReopened(opened));
    }

    /// <summary>What becomes of an answer for this opening.</summary>
    public ReleaseOutcome Release(DeviceRef device) =>
        device == opened ? ReleaseOutcome.Acked : ReleaseOutcome.Overtaken;
}
