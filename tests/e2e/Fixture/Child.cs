namespace ClusterRas.E2e.Fixture;

/// <summary>Runs commands on this machine.</summary>
internal static class Child
{
    /// <summary>Runs a command that must succeed and returns its standard output, as a <see cref="LineLog"/> has it.</summary>
    public static async Task<string> RunAsync(params string[] command)
    {
        try
        {
            var run = await Command.RunAsync(command, new() { KillsTree = true }, limit: Check.Limit);
            Check.That(run.ExitCode == 0, run.Summary);
            var lines = run.Output.ReplaceLineEndings("\n").Split('\n');
            return string.Join('\n', lines.SkipLast(lines[^1] == "" ? 1 : 0).Select(LineLog.Printable));
        }
        catch (TimeoutException late)
        {
            throw new CheckFailedException(late.Message);
        }
    }
}
