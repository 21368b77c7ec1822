using System.Collections.Immutable;
using System.Text;
using ClusterRas.Evidence.Conditions;
using ClusterRas.Options;

namespace ClusterRas.Node.Conditions.Tests;

internal sealed class RecordedFaults : IFaultSink
{
    public List<Fault> Faults { get; } = [];

    public List<Recovery> Recoveries { get; } = [];

    public List<long?> Times { get; } = [];

    public int Passes { get; private set; }

    public static ImmutableArray<SiteRule> Rules(string items)
    {
        var (rules, problems) = SiteRuleFile.Read(
            Encoding.UTF8.GetBytes($$"""{ "version": 1, "rules": [{{items}}] }"""),
            "rules"
        );
        problems.ShouldBeEmpty();
        return rules;
    }

    public void Report(Fault fault, long? position = null, long? atMs = null)
    {
        Faults.Add(fault);
        Times.Add(atMs);
    }

    public void Recover(Recovery recovery, long position) => Recoveries.Add(recovery);

    public void Pass(string check) => Passes++;
}
