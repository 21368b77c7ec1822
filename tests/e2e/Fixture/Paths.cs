namespace ClusterRas.E2e.Fixture;

/// <summary>Locations that the <c>run</c> script passes in the environment.</summary>
internal static class Paths
{
    public static string Home => Variable("E2E_HOME");
    public static string Logs => Variable("E2E_LOGS");
    public static string ConsoleUrl => Variable("E2E_CONSOLE");

    /// <summary>Prefix that runs a command of the host inside the test network.</summary>
    public static string Enter =>
        $"nsenter -t {Variable("CLUSTERRAS_BED_PID")} -n"
        + (
            File.ReadAllText("/proc/self/uid_map").Contains($"{uint.MaxValue}", StringComparison.Ordinal)
                ? ""
                : " -U --preserve-credentials"
        );

    private static string Variable(string name) =>
        Environment.GetEnvironmentVariable(name) ?? throw new InvalidOperationException($"{name} is not set");
}
