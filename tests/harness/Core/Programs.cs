namespace ClusterRas.Harness.Core;

/// <summary>Finds the programs under test: by environment variable, or else in the caller's own build.</summary>
public static class Programs
{
    private static readonly DirectoryInfo Output = new(AppContext.BaseDirectory);

    /// <summary>The repository. Callers run from artifacts/bin/PROJECT/CONFIGURATION.</summary>
    public static string Root { get; } = Path.GetFullPath("../../../..", Output.FullName);

    public static string Rasd => Variable("CLUSTERRAS_RASD") ?? Built("ClusterRas.Node", "rasd");

    public static string Rasctl => Variable("CLUSTERRAS_RASCTL") ?? Built("ClusterRas.Ctl", "rasctl");

    /// <summary>The rasd of a guest's peers, which may be another build than the guest's.</summary>
    public static string HostRasd => Variable("CLUSTERRAS_HOST_RASD") ?? Rasd;

    public static bool IsOnPath(string program) =>
        (Variable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, program)));

    private static string Built(string project, string program) =>
        Path.GetFullPath($"../../{project}/{Output.Name}/{program}", Output.FullName);

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
