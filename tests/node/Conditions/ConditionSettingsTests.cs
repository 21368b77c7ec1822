using System.Collections.Immutable;
using System.Text;
using ClusterRas.Local.Conditions;
using ClusterRas.Node.Sources.Tests;
using ClusterRas.Options;

namespace ClusterRas.Node.Conditions.Tests;

public sealed class ConditionSettingsTests : IDisposable
{
    private const string Check = """ "name": "a", "command": ["bin/a", ""] """;

    private readonly Scratch scratch = new();
    private readonly List<string> problems = [];

    public void Dispose() => scratch.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Checks_AreReadFromTheFile_AndReplacedByFlags(bool isAgent)
    {
        const string members = $$""" "checks": [{ {{Check}}, "exit_codes": "nhc", "interval_seconds": 5 }] """;

        var check = Read(members, isAgent).Checks.ShouldHaveSingleItem();

        check.Command.ShouldBe([scratch.Path("bin/a"), ""]);
        (check.ExitCodes, check.IntervalSeconds).ShouldBe(("nhc", 5));
        Read(members, isAgent, "b=/b x=1").Checks.ShouldHaveSingleItem().Command.ShouldBe(["/b", "x=1"]);
        problems.ShouldBeEmpty();
        Read(members, isAgent, "/b", "b=", "c=/c", "c=/c");
        problems.Count.ShouldBe(3);
    }

    [Theory]
    [InlineData($$""" "checks": [{ {{Check}} }, { {{Check}} }] """, "appears twice")]
    [InlineData($$""" "checks": [{ {{Check}}, "interval_seconds": 0 }] """, "1 to 86400")]
    [InlineData($$""" "checks": [{ {{Check}}, "exit_codes": "icinga" }] """, "nagios, nhc, npd")]
    [InlineData(""" "checks": [{ "name": "a", "command": [] }] """, "command is empty")]
    [InlineData(""" "checks": [{ "name": "a", "command": [""] }] """, "no program")]
    [InlineData(""" "checks": [{ "name": "a", "command": ["/a", 5] }] """, "list of strings")]
    [InlineData(""" "watch_processes": ["/usr/sbin/slurmd"] """, "without a directory")]
    public void AMistakeInTheFile_IsOneProblem(string members, string expected)
    {
        Read(members, isAgent: false);

        problems.ShouldHaveSingleItem().ShouldContain(expected);
    }

    [Theory]
    [InlineData(""" "name": "hung-tasks", "condition": {} """, "did you mean \"hung-task\"")]
    [InlineData(""" "name": "oops", "severity": "info", "condition": {} """, "inside condition")]
    [InlineData(""" "name": "oops", "condition": { "severity": "error" } """, "info, warning, critical, off")]
    [InlineData(""" "name": "oops", "condition": { "clears": "reboot", "quiet_seconds": 5 } """, "clears is reboot")]
    [InlineData(""" "name": "quarantine", "pattern": "x", "note": "n", "condition": {} """, "rename the rule")]
    [InlineData(""" "name": "a", "signature": "0123456789abcdef", "note": "n", "condition": {} """, "a pattern")]
    [InlineData(""" "name": "a", "pattern": "x", "recovers": ["fs-faild"] """, "did you mean \"fs-failed\"")]
    [InlineData(""" "name": "a", "pattern": "x", "recovers": [] """, "recovers is empty")]
    [InlineData(""" "name": "a", "recovers": ["oops"] """, "both or neither")]
    [InlineData(""" "name": "a", "pattern": "x", "note": "n", "samples": ["y"] """, "does not match the sample")]
    [InlineData(""" "name": "a", "pattern": "x", "note": "n", "ignore_seconds": 5 """, "only to a recovery")]
    [InlineData(""" "name": "a", "kind": "oops", "note": "n" """, "sets or ends a condition")]
    [InlineData(""" "name": "a", "pattern": "x", "note": "n", "condition": { "type": "a" } """, "not the type")]
    [InlineData(""" "name": "a", "kind": "oops", "note": "n", "condition": { "type": "oops", "count": 2 } """, "both")]
    [InlineData(""" "name": "oops", "condition": { "within_seconds": 5 } """, "a count above 1")]
    [InlineData(""" "name": "oops", "condition": { "ends_with_boot": true } """, "no effect")]
    [InlineData(""" "name": "a", "pattern": "(?P<subject>x)", "note": "n" """, "drop the P")]
    [InlineData(""" "name": "a", "pattern": "x", "note": "n", "severity": "critical" """, "warning: severity outside")]
    [InlineData(""" "name": "a", "pattern": "x", "note": "n", "severity": "fatal", "condition": {} """, "warning: sev")]
    [InlineData(""" "name": "a", "pattern": "(?<Subject>x)", "note": "n" """, "warning: pattern has the group")]
    [InlineData(""" "name": "a", "pattern": "(?<subjet>x)", "note": "n" """, "write (?<subject>")]
    [InlineData(""" "name": "a", "pattern": "\bx", "note": "n" """, "warning: pattern has a backspace")]
    [InlineData(""" "name": "a", "pattern": "\bx", "recovers": ["overheating"] """, "error: pattern has a backspace")]
    [InlineData(""" "name": "a", "pattern": "x[[:digit:]]", "note": "n" """, "warning: pattern has the POSIX")]
    [InlineData(""" "name": "a", "pattern": "kernel: x", "note": "n" """, "warning: pattern has syslog's")]
    [InlineData(""" "name": "a", "pattern": "x", "recovers": ["raid-failed"] """, "error: the recovery can never")]
    [InlineData(
        """ "name": "a", "pattern": "x", "note": "n", "condition": {} }, { "name": "b", "pattern": "(?<subject>y)", "recovers": ["a"] """,
        "only the recovery has a subject"
    )]
    public void AMistakeInARule_IsOneProblem(string rule, string expected) =>
        SiteRuleFile
            .Read(Encoding.UTF8.GetBytes($$"""{ "version": 1, "rules": [{ {{rule}} }] }"""), "rules")
            .Problems.ShouldHaveSingleItem()
            .ToString()
            .ShouldContain(expected);

    [Fact]
    public void ARuleWithAWarning_DoesNotKeepRasdFromStarting()
    {
        var rules = scratch.Path("rules.json");
        File.WriteAllText(
            rules,
            """{ "version": 1, "rules": [{ "name": "a", "pattern": "kernel: x", "note": "n" }] }"""
        );
        File.WriteAllText(scratch.Path("config"), $$"""{ "version": 1, "kernel_log_rules": "{{rules}}" }""");

        var settings = RasdSettings.Read(new(IsAgent: false, scratch.Path("config")));

        settings.Warnings.ShouldHaveSingleItem().Path.ShouldBe(rules);
        settings.Values.Problems.ShouldNotContain(problem => problem.Path == rules);
    }

    private ConditionSettings Read(string members, bool isAgent, params string[] checkFlags)
    {
        File.WriteAllText(scratch.Path("config"), $$"""{ "version": 1, {{members}} }""");
        var flags = ImmutableDictionary<string, ImmutableArray<string>>.Empty.Add("checks", [.. checkFlags]);
        var values = new OptionValues(
            [ConditionOptions.ChecksOption, ConditionOptions.WatchProcessesOption],
            new(isAgent, scratch.Path("config")) { Flags = flags }
        );
        problems.AddRange(values.Problems.Select(RasdSettings.Describe));
        return new(values.Get(ConditionOptions.ChecksOption), values.Get(ConditionOptions.WatchProcessesOption));
    }
}
