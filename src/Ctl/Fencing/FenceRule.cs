using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Fencing;

/// <summary>Decides whether a node's kernel is proven dead. Attachments never count: most can be spoofed.</summary>
internal static class FenceRule
{
    private const ulong MaxMasterAgeMs = 3000;
    private static readonly TimeSpan MaxClockSkew = TimeSpan.FromSeconds(5);

    /// <param name="incidents">Read before <paramref name="status"/>, so that a return in between is seen.</param>
    /// <param name="notBefore">An older failure proves nothing: the node may have rebooted where the cluster cannot hear it.</param>
    public static (bool IsFenced, string Reason) Judge(
        string node,
        IEnumerable<Incident> incidents,
        Status status,
        DateTimeOffset notBefore,
        DateTimeOffset now
    )
    {
        if (status is not { Master.HasNode: true, HasAgeMs: true, AgeMs: <= MaxMasterAgeMs })
        {
            return (false, $"{status.NodeName} has no contact with a master");
        }

        if (status.Members.FirstOrDefault(member => member.NodeName == node) is not { Life.Boot.Length: > 0 } target)
        {
            return (false, "it has not joined the cluster");
        }

        if (target.Health is not (Health.Unheard or Health.AgentDown))
        {
            return (
                false,
                target.Health == Health.Unknown
                    ? $"{status.NodeName} has not heard it since starting"
                    : "it still sends heartbeats"
            );
        }

        var incident = incidents
            .Where(one =>
                one
                    is {
                        State: IncidentState.Open,
                        Drill: false,
                        Kind: EventKind.Panic or EventKind.KernelReboot or EventKind.Silent
                    }
                && one.VictimNodeName == node
                && one.Life?.Boot == target.Life.Boot
            )
            .MaxBy(one => one.Id);
        if (incident is null)
        {
            return (false, "its current boot has no open failure");
        }

        var inCrashKernel = Has(ReportDoor.CrashKernel);
        var opened = (long)incident.OpenedUnixMs;
        var obstacle = target.Health switch
        {
            _ when !inCrashKernel && !Has(ReportDoor.KernelModule) =>
                "there is no signed panic report from its kernel module or crash kernel",
            _ when opened < notBefore.ToUnixTimeMilliseconds() => "the failure is older than max_age",
            _ when opened > (now + MaxClockSkew).ToUnixTimeMilliseconds() =>
                "the failure is dated in the future; synchronize the clocks",

            // A crash kernel refuses connections, but so does a new boot without rasd.
            Health.AgentDown when !inCrashKernel => "a kernel answers at its address, and no crash kernel has reported",
            Health.Unheard when !incident.Silent => "the cluster has not declared it unresponsive",
            _ => null,
        };
        var proof =
            $"its {(inCrashKernel ? "crash kernel" : "kernel module")} signed a panic report and its heartbeats have stopped";
        return (obstacle is null, $"{obstacle ?? proof} (incident {incident.Id})");

        bool Has(ReportDoor origin) =>
            incident.Reports.Any(report => report.Door == origin && report.Kind == EventKind.Panic);
    }
}
