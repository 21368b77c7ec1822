using ClusterRas.Protocol;

namespace ClusterRas.Tests;

/// <summary>A synthetic site with racks of 40 agents. Rack r2 has conditions and maintenance; cn100, in r3, has panicked after a disk error.</summary>
public sealed class SickSite
{
    public const string Markup = "<img src=x onerror=document.title='owned'>";

    private static readonly AuditDetails Anna = new("anna", "new DIMM", 1);

    public SickSite(int racks)
    {
        Site = new(racks * 40);
        foreach (var rack in Enumerable.Range(1, racks))
        {
            var nodes = KnownSite.Agents((rack * 40) - 39, rack * 40);
            Site.Known.Log(
                new EntryPayload.NodesLabelled(
                    nodes,
                    [new("hall", rack % 2 == 0 ? "b" : "a"), new("rack", $"r{rack}")],
                    Anna
                )
            );
        }

        Set(41, new("hung-task", "fio", ConditionSeverity.Warning, Markup, ConditionClearing.QuietTime));
        Set(
            42,
            new("oops", "", ConditionSeverity.Critical, "BUG: unable to handle page fault", ConditionClearing.Reboot)
        );
        Set(43, Condition.OfQuarantine("3 failures in 24 hours"));
        Set(44, new("pcie", "", ConditionSeverity.Info, "corrected error", ConditionClearing.QuietTime));
        var tomorrow = DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds();
        Site.Known.Log(new EntryPayload.Muted(KnownSite.Agent(45), [], tomorrow, IsMaintenance: true, Anna));
        Site.Known.Log(new EntryPayload.Muted(KnownSite.Agent(46), [], 1, IsMaintenance: true, Anna));
        Site.Reporting[47] = PanicReportingState.ModuleMissing;
        DiskError = Set(
            100,
            new("disk", "sda", ConditionSeverity.Warning, "I/O error, dev sda", ConditionClearing.Reboot)
        );
        Panic = Site.Panic(100);
    }

    public KnownSite Site { get; }

    public long DiskError { get; }

    public long Panic { get; }

    /// <summary>Returns the id of the condition's incident.</summary>
    public long Set(int number, Condition condition)
    {
        var agent = KnownSite.Agent(number);
        var boot = Known.BootOf(agent.Value + 1);
        return Site.Known.Log(
            new EntryPayload.Opened(agent, boot, 0, EventKind.Condition, null, 0, null, [])
            {
                Condition = condition with { Boot = boot.Id },
            }
        );
    }
}
