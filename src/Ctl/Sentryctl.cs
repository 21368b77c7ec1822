namespace ClusterRas.Ctl;

/// <summary>rasctl under the name <c>sentryctl</c>, with that tool's commands and exit codes.</summary>
internal static class Sentryctl
{
    private const int Failed = 255;
    private const string CommandLine = "/proc/self/cmdline";

    // The runtime's own argv[0] has symbolic links resolved.
    public static bool IsProgramName =>
        File.Exists(CommandLine) && Path.GetFileName(File.ReadAllText(CommandLine).Split('\0')[0]) == "sentryctl";

    public static async Task<int> RunAsync(string[] args, Surroundings surroundings, CancellationToken stop)
    {
        string[]? translated = args switch
        {
            ["set" or "get", ..] => args,
            ["reload", "sentry_msg_monitor", .. var rest] => ["set", "--reload", .. rest],
            ["status", "sentry_msg_monitor", .. var rest] => ["get", "--monitor", .. rest],
            _ => null,
        };
        if (translated is null)
        {
            surroundings.Note(
                "as sentryctl, the commands are: set MODULE --OPTION=VALUE..., get [MODULE], status sentry_msg_monitor, reload sentry_msg_monitor. Other tasks need sysSentry's own sentryctl."
            );
            return args is ["-h" or "--help"] ? ExitCode.Done : Failed;
        }

        using var errors = new StringWriter();
        var exitCode = await Rasctl.RunAsync(translated, surroundings with { Error = errors }, stop);
        if (exitCode != ExitCode.Refused)
        {
            await surroundings.Error.WriteAsync(errors.ToString(), CancellationToken.None);
            return exitCode;
        }

        await surroundings.Out.WriteAsync($"failed\n{errors}", CancellationToken.None);
        return Failed;
    }
}
