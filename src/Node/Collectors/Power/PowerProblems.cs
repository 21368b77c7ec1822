using ClusterRas.Evidence.Bmc;
using ClusterRas.Evidence.Power;
using ClusterRas.Evidence.Verification;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Collectors.Power;

/// <summary>The health problems of BMCs, consoles and power cycles.</summary>
internal static class PowerProblems
{
    private const int HostsLengthMax = 400;

    public static IEnumerable<HealthProblem> Of(string self, BmcFindings findings)
    {
        if (Summarize(findings.Wrong) is var (_, wrong))
        {
            var faulty = findings.Wrong.Count(static one => one.IsFaulty);
            var (correct, reset) = (
                $"correct the addresses in sol_consoles on {self}",
                $"reset each BMC that reports a false power state, and touch sol_consoles on {self} to test again"
            );
            var fix =
                faulty == 0 ? correct
                : faulty == findings.Wrong.Count ? reset
                : $"{correct}; {reset}";
            yield return HealthProblem.Warning(
                "bmc_wrong",
                self,
                $"{self} has {(faulty == findings.Wrong.Count ? "a faulty" : "the wrong")} BMC for {wrong}",
                $"{fix}; until then these BMCs are neither read nor switched"
            );
        }

        if (Summarize(findings.Unverified) is var (node, unverified))
        {
            var marker = findings.Unverified.Exists(one => one.Node == node && one.IsRedfish)
                ? ""
                : "boot the node with console= set to the BMC's serial port, or ";
            yield return HealthProblem.Warning(
                "bmc_unverified",
                self,
                $"{self} has not verified the BMC of {unverified}",
                $"check the address in sol_consoles on {self}; if it is right, {marker}"
                    + $"run rasctl power vouch {node} bmc; until then no such node is power cycled or confirmed as off"
            );
        }

        if (Summarize(findings.FullLogs) is var (_, full))
        {
            var how = findings.FullLogs.Exists(static one => one.IsRedfish)
                ? "in the BMC's web interface"
                : "with ipmitool sel clear";
            yield return HealthProblem.Warning(
                "bmc_log_full",
                self,
                $"{self} found the BMC's event log full on {full}",
                $"save and clear the log, as {how}; touch sol_consoles on {self} to test again"
            );
        }
    }

    public static IEnumerable<HealthProblem> OfConsoles(string self, IReadOnlyList<NodeFinding> findings)
    {
        if (Summarize(findings) is var (node, unverified))
        {
            yield return HealthProblem.Warning(
                "console_unverified",
                self,
                $"{self} has not verified the serial console of {unverified}",
                "boot the node with console= set to that port, keep a getty on it and enable a source such as kmsg, "
                    + $"or run rasctl power vouch {node} console; until then no such node is crashed or power cycled"
            );
        }
    }

    /// <summary>From the ledger, so that it shows even when no server with the BMC is left.</summary>
    public static ProblemSource LeftOff()
    {
        var cycling = new OpenIncidentScan(RecoveryRules.IsCycling);
        return status =>
            from incident in cycling.Of(status.State)
            where RecoveryRules.MayBeLeftOff(incident, ClusterTime.UnixMs)
            let node = status.Nodes.NameOf(incident.Victim)
            select HealthProblem.Critical(
                "power_left_off",
                node,
                $"a power cycle of {node} has not ended with the power on (incident {incident.Id})",
                $"switch {node} on, or leave it off and run rasctl events close {incident.Id}"
            );
    }

    /// <summary>The first node, and the host list with that node's reason; null: there are no findings.</summary>
    private static (string Node, string Text)? Summarize(IReadOnlyList<NodeFinding> findings)
    {
        if (findings.MinBy(static one => one.Node, StringComparer.Ordinal) is not { } first)
        {
            return null;
        }

        var hosts = HostList.Compress(findings.Select(static one => one.Node), HostsLengthMax);
        var example = findings.Count == 1 ? ":" : $"; for {first.Node},";
        return (first.Node, $"{hosts}{example} {first.Reason}");
    }
}
