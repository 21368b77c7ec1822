using System.Runtime.Versioning;
using System.Text.RegularExpressions;

namespace ClusterRas.Architecture.Tests;

/// <summary><c>./x suites</c>, with three made-up suites that note each run and do what a variable says.</summary>
[SupportedOSPlatform("linux")]
public sealed partial class SuitesTests : IDisposable
{
    private readonly Script script = new();

    public SuitesTests()
    {
        script.AddScript("tests/suites.sh", Repository.Read("tests/suites.sh"));
        script.AddScript("tests/suites.txt", "one ./suite one\ntwo ./suite two\nthree ./suite three");
        script.AddScript("suite", "echo \"output of $1\"; eval \"${!1:-true}\"");
    }

    public void Dispose() => script.Dispose();

    [Fact]
    public void List_HasEveryEndToEndSuiteInFull()
    {
        var suites = EndToEnd()
            .Matches(Repository.Read("tests/e2e/run"))
            .Select(match => match.Groups[1].Value)
            .ToList();
        var commands = File.ReadLines(Path.Combine(Repository.Root, "tests/suites.txt"))
            .Where(line => !line.StartsWith('#'))
            .Select(line => line.Split(' ', 2, StringSplitOptions.TrimEntries)[1])
            .ToList();

        suites.ShouldContain("panic");
        suites.Select(suite => $"./x e2e {suite}").Except(commands).ShouldBeEmpty();
        commands
            .Select(command => Path.Combine(Repository.Root, command.Split(' ')[0]))
            .ShouldAllBe(program => File.Exists(program));
    }

    [Fact]
    public void WithoutArguments_OnlyLists() => Run(0).ShouldBe(("", "not-run not-run not-run"));

    [Theory]
    [InlineData("")]
    [InlineData("tow")]
    [InlineData("--all")]
    public void UnknownName_RunsNothing(string name)
    {
        var (exitCode, output, errors) = script.Run("suites", "one", name);

        (exitCode, output).ShouldBe((2, ""));
        errors.ShouldContain("some of: one two three");
    }

    [Theory]
    [InlineData("exit 1", "failed")]
    [InlineData("exit 2", "not-set-up")]
    [InlineData("echo '0 passed, 0 failed, 3 skipped'", "not-set-up")]
    public void Failure_IsRecorded_AndOnlyItIsResumed(string two, string result)
    {
        script.Set("two", two);
        Run(1, "--all").ShouldBe(("one two three", $"passed {result} passed"));
        script.Run("suites", "two").Output.ShouldContain("    output of two\n");

        script.Set("two", "true");
        Run(0, "--resume").ShouldBe(("two", "passed passed passed"));
        Run(0, "--resume").ShouldBe(("", "passed passed passed"));
    }

    [Fact]
    public void Hang_IsEnded()
    {
        script.Set("X_SUITE_SECONDS", "1");
        script.Set("one", "sleep 600");
        Run(1, "one").ShouldBe(("one", "timed-out not-run not-run"));
    }

    [Fact]
    public void InterruptedRun_KeepsNoEarlierPass_AndResumesWithWhatHasNotRun()
    {
        Run(0, "--all");
        script.Set("one", "exit 1");

        // The suite's parent is timeout, whose parent is ./x.
        script.Set("two", "read -r _ _ _ x _ </proc/$PPID/stat; kill -TERM $x; sleep 600");
        Run(143, "--all").ShouldBe(("one two", "failed unfinished not-run"));

        script.Set("two", "true");
        Run(1, "--resume").ShouldBe(("two three one", "failed passed passed"));
    }

    [Fact]
    public void SecondRunAtOnce_IsRefused()
    {
        script.Set("one", "bash x suites two");
        Run(1, "one").ShouldBe(("one", "not-set-up not-run not-run"));
    }

    [GeneratedRegex(@"(?m)^(?:usage:)? +\./x e2e (\w+) ")]
    private static partial Regex EndToEnd();

    [GeneratedRegex(@"(?m)^x: (\w+): \./suite")]
    private static partial Regex Started();

    [GeneratedRegex(@"(?m)^\w+ +(\S+) .* \./suite \w+$")]
    private static partial Regex Result();

    /// <summary>The suites that ran, and the results that a later call lists.</summary>
    private (string Ran, string Results) Run(int exitCode, params string[] words)
    {
        var run = script.Run(["suites", .. words]);
        run.ExitCode.ShouldBe(exitCode, run.Output + run.Errors);
        return (Found(Started(), run.Output), Found(Result(), script.Run("suites").Output));

        static string Found(Regex pattern, string text) =>
            string.Join(' ', pattern.Matches(text).Select(match => match.Groups[1].Value));
    }
}
