using System.Globalization;
using System.Runtime.Versioning;

namespace ClusterRas.Architecture.Tests;

/// <summary>What <c>./x</c> says where something is missing, and how it counts.</summary>
[SupportedOSPlatform("linux")]
public sealed class ScriptTests : IDisposable
{
    private readonly Script script = new();

    public void Dispose() => script.Dispose();

    [Fact]
    public void UnknownVerb_ShowsUsageAndExits2()
    {
        var (exitCode, output, errors) = script.Run("frobnicate");
        exitCode.ShouldBe(2);
        output.ShouldBeEmpty();
        errors.ShouldStartWith("usage: ./x build");
    }

    [Fact]
    public void NoDotnet_SaysOnceWhereItLooked()
    {
        var (exitCode, output, errors) = script.Run("build");
        exitCode.ShouldBe(2);
        output.ShouldBeEmpty();
        errors.ShouldContain("PATH: no dotnet");
        errors.ShouldContain("DOTNET_ROOT: no dotnet");
        errors.ShouldContain("Needed: SDK 11.0.100 or a later 11.0 one");
    }

    [Theory]
    [InlineData("10.0.100")]
    [InlineData("12.0.100")]
    [InlineData("11.1.100")]
    public void WrongDotnet_SaysWhatItFound(string version)
    {
        script.AddDotnet(version);
        var (exitCode, output, errors) = script.Run("test");
        exitCode.ShouldBe(2);
        output.ShouldBeEmpty();
        errors.ShouldContain($"dotnet, SDK {version}");
        errors.ShouldContain("Needed: SDK 11.0.100 or a later 11.0 one");
    }

    [Fact]
    public void Test_CountsWhatReallyRan()
    {
        script.AddDotnet("11.0.100");
        script.AddTests("Good.Tests", Report(passed: 3, skipped: "Good.Odd.Skips"));
        script.AddTests("Bad.Tests", Report(passed: 1, failed: 2) + "exit 2");
        script.AddTests("Crash.Tests", "exit 134");
        script.AddTests("Empty.Tests", Report(passed: 0) + "exit 8");
        script.AddTests("Liar.Tests", Report(passed: 1) + "exit 1");
        script.AddTests("Idle.Tests", Report(passed: 0, skipped: "Idle.All.Skip") + "exit 8");
        script.AddTests("Support", "exit 1");
        var (exitCode, output, _) = script.Run("test");
        exitCode.ShouldBe(1);
        output.ShouldContain("x: FAILED Crash.Tests: ended with exit code 134 and no report");
        output.ShouldContain("x: FAILED Empty.Tests: ran no test");
        output.ShouldContain("x: FAILED Liar.Tests: ended with exit code 1 although no test failed");
        output.ShouldContain("x: skipped Good.Odd.Skips (1): no engine here");
        output.ShouldEndWith("\n5 passed, 5 failed, 2 skipped\n");
    }

    [Fact]
    public void Failures_AreNamedAgainRightBeforeTheLastLine()
    {
        script.AddDotnet("11.0.100");
        script.AddTests("Bad.Tests", FailedReport + "exit 2");
        script.AddTests("Crash.Tests", "exit 134");
        script.AddTests("Good.Tests", Report(passed: 3));
        script
            .Run("test")
            .Output.ShouldEndWith(
                """

                x: FAILED Bad.Tests: House.Door: InvalidOperationException : hinge
                x: FAILED Bad.Tests: House.Door.Opens(key: "a<b"): door should be open but was shut
                x: FAILED Bad.Tests: House.Door.Shuts the door shuts: no message
                x: FAILED Crash.Tests: ended with exit code 134 and no report
                3 passed, 4 failed, 0 skipped

                """
            );

        var (exitCode, output, _) = script.RunCi();

        exitCode.ShouldBe(1);
        var end = output[output.LastIndexOf("\nFAILED test: exit code 1\n", StringComparison.Ordinal)..];
        end.ShouldStartWith(
            """

            FAILED test: exit code 1
            FAILED test: Bad.Tests: House.Door: InvalidOperationException : hinge
            FAILED test: Bad.Tests: House.Door.Opens(key: "a<b"): door should be open but was shut
            FAILED test: Bad.Tests: House.Door.Shuts the door shuts: no message
            FAILED test: Crash.Tests: ended with exit code 134 and no report
            FAILED test --rest: exit code 1
            FAILED test --rest: no test project
            FAILED test browser: exit code 1
            FAILED test browser: no test project with browser in its name
            """
        );
        end.ShouldMatch(
            @"in its name\nFAILED lint: exit code 1\n((FAILED|   ) lint: .*\n)+FAILED native: exit code 127\n    native: "
        );
        end.ShouldContain("\nFAILED chaos: exit code 127\n");
        end.ShouldEndWith("No such file or directory\n4 passed, 26 failed, 0 skipped\n");
    }

    [Fact]
    public void Tests_WithoutAClock_RunBesideThoseOfDaemonsAndGiveWayToThem()
    {
        script.AddDotnet("11.0.100");
        script.AddTests("Any.Simulator.Tests", Meet("lives", "daemons") + Report(passed: 2));
        script.AddTests("Any.Daemon.Tests", Meet("daemons", "lives") + Report(passed: 1));

        var (exitCode, output, _) = script.Run("test", "--all");

        output.ShouldEndWith("\n3 passed, 0 failed, 0 skipped\n");
        exitCode.ShouldBe(0);
        int Niceness(string of) =>
            int.Parse(
                output.Split('\n').Single(line => line.StartsWith(of, StringComparison.Ordinal))[of.Length..],
                CultureInfo.InvariantCulture
            );
        Niceness("lives ").ShouldBe(Math.Min(19, Niceness("daemons ") + 10));
    }

    [Fact]
    public void Ci_SuiteThatReportsTotals_IsCountedAndItsFailuresNamed()
    {
        script.AddScript("tests/chaos/run", "echo FAILED one; echo 700 passed, 1 failed, 0 skipped; exit 1");

        var (_, output, _) = script.RunCi();

        output.ShouldContain("\nFAILED chaos: one\n");
        output.ShouldMatch(@"\n700 passed, \d+ failed, 0 skipped\n$");
    }

    [Fact]
    public void Tests_BesideOthers_AreCountedOnceAndTheirFailuresNamed()
    {
        script.AddDotnet("11.0.100");
        script.AddTests("Crash.Tests", "exit 134");
        script.AddTests("Good.Tests", Report(passed: 1));
        script.AddTests("Any.Protocol.Tests", Report(passed: 10, skipped: "Any.Odd.Skips"));
        script.AddTests("Any.Simulator.Tests", "exit 139");
        script.AddTests("Any.Daemon.Tests", Report(passed: 100));

        var (exitCode, output, _) = script.Run("test", "--all");

        exitCode.ShouldBe(1);
        output.ShouldEndWith(
            """

            x: FAILED Crash.Tests: ended with exit code 134 and no report
            x: FAILED Any.Simulator.Tests: ended with exit code 139 and no report
            111 passed, 2 failed, 1 skipped

            """
        );
    }

    [Fact]
    public void Tests_BesideOthers_WhoseShellIsKilled_Fail()
    {
        script.AddDotnet("11.0.100");
        // The parent is timeout, and its parent that shell.
        script.AddTests("Any.Simulator.Tests", "read -r _ _ _ shell _ </proc/$PPID/stat; kill -KILL $shell");
        script.AddTests("Any.Daemon.Tests", Report(passed: 1));

        script
            .Run("test", "--all")
            .Output.ShouldEndWith("ended before it had counted\n1 passed, 1 failed, 0 skipped\n");
    }

    [Fact]
    public void Test_OnABuildMachine_FailsSkipsThatAreNotAllowed()
    {
        script.AddDotnet("11.0.401");
        script.Set("CI", "true");
        script.AddTests("Good.Tests", Report(passed: 1, skipped: "Good.Odd.Skips"));
        script.Run("test").Output.ShouldEndWith("\n1 passed, 1 failed, 0 skipped\n");
        script.AllowSkip("Good.Odd.*", "");
        script.Run("test").Output.ShouldEndWith("\n1 passed, 1 failed, 0 skipped\n");
        script.AllowSkip("Good.Odd.*", "there is no engine on any build machine");
        var (exitCode, output, _) = script.Run("test");
        output.ShouldEndWith("\n1 passed, 0 failed, 1 skipped\n");
        exitCode.ShouldBe(0);
    }

    [Fact]
    public void Test_NamesThatFitNothing_Fail()
    {
        script.AddDotnet("11.0.401");
        script.AddTests("Good.Tests", Report(passed: 1));
        var (exitCode, output, _) = script.Run("test", "nothing");
        exitCode.ShouldBe(1);
        output.ShouldEndWith("\n0 passed, 1 failed, 0 skipped\n");
    }

    [Fact]
    public void Test_QuickAndRest_RunEveryTestOnce()
    {
        script.AddDotnet("11.0.401");
        script.AddTests("Any.Options.Tests", Report(passed: 1));
        script.AddTests("Any.Simulator.Tests", Report(passed: 10));
        script.AddTests("Any.Daemon.Tests", Report(passed: 100));

        var (quick, rest) = (script.Run("test").Output, script.Run("test", "--rest").Output);

        quick.ShouldEndWith("\n101 passed, 0 failed, 0 skipped\n");
        rest.ShouldEndWith("\n110 passed, 0 failed, 0 skipped\n");
        Classes(rest, "--filter-not-class").ShouldBe(Classes(quick, "--filter-class"));
        script.Run("test", "--all").Output.ShouldNotContain("--filter");

        static string Classes(string output, string option) => output.Split(option)[1].Split("--")[0];
    }

    private const string FailedReport = """
        cat >"$report" <<'XML'
        <?xml version="1.0"?><assemblies><assembly name="a" test-framework="xUnit.net v3" errors="1" failed="2" passed="0" skipped="0" total="2">
        <errors><error type="House.Door" name="House.Door"><failure exception-type="E"><message><![CDATA[InvalidOperationException : hinge]]></message></failure></error></errors>
        <test name="House.Door.Opens(key: &quot;a&lt;b&quot;)" type="House.Door" method="Opens" time="0.1" result="Fail"><failure exception-type="E"><message><![CDATA[door
            should be
        open
            but was
        shut]]></message><stack-trace><![CDATA[at House.Door]]></stack-trace></failure></test>
        <test name="the door shuts" type="House.Door" method="Shuts" result="Fail"></test></assembly></assemblies>
        XML

        """;

    // Each ends only when the other has begun.
    private static string Meet(string mine, string other) =>
        $": >{mine}; until [ -e {other} ]; do [ $SECONDS -lt 60 ] || exit 1; sleep 0.01; done; echo {mine} $(nice)\n";

    private static string Report(int passed, int failed = 0, string? skipped = null)
    {
        var test = "";
        if (skipped is not null)
        {
            var dot = skipped.LastIndexOf('.');
            test =
                $"""<test name="x" result="Skip" type="{skipped[..dot]}" method="{skipped[(dot + 1)..]}"><reason><![CDATA[no engine here]]></reason></test>""";
        }

        return $"""
            cat >"$report" <<'XML'
            <?xml version="1.0"?><assemblies><assembly name="a" test-framework="xUnit.net v3" errors="0" failed="{failed}" passed="{passed}" skipped="{(
                skipped is null ? 0 : 1
            )}" total="9"><test name="p" type="T" method="m" result="Pass" />{test}</assembly></assemblies>
            XML

            """;
    }
}
