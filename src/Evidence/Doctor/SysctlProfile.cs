using System.Globalization;
using System.Text;
using ClusterRas.Files;

namespace ClusterRas.Evidence.Doctor;

/// <summary>The sysctl profiles of deploy/sysctl, which are both shipped and checked against.</summary>
public static class SysctlProfile
{
    /// <summary>Where a profile is installed.</summary>
    public const string InstalledPath = "/etc/sysctl.d/90-clusterras.conf";

    /// <summary>The profiles' names; the first is the default.</summary>
    public static IReadOnlyList<string> Names { get; } = ["production", "debug"];

    /// <summary>A profile in sysctl.d format.</summary>
    public static string Text(string name)
    {
        using var reader = new StreamReader(
            typeof(SysctlProfile).Assembly.GetManifestResourceStream($"sysctl/{name}")!
        );
        return reader.ReadToEnd();
    }

    /// <summary>Writes a profile below a root directory and returns the file's path. The running kernel is not changed.</summary>
    /// <exception cref="IOException">The file cannot be written, or has local edits.</exception>
    public static string Install(string name, string root)
    {
        var files = new HostFiles(root);
        var directory = files.Resolve(Path.GetDirectoryName(InstalledPath)!);
        var path = Path.Join(directory, Path.GetFileName(InstalledPath));
        if (files.Text(InstalledPath) is { } old && !Names.Any(known => Text(known).TrimEnd() == old))
        {
            throw new IOException($"{path} has local changes; move it away first");
        }

        Directory.CreateDirectory(directory);
        AtomicFile.Write(path, Encoding.UTF8.GetBytes(Text(name)));
        return path;
    }

    internal static string Of(Machine machine) =>
        machine.Options.Profile
        ?? Names.FirstOrDefault(
            name => machine.Files.Text(InstalledPath)?.Split('\n')[0].Trim() == Text(name).Split('\n')[0],
            Names[0]
        );

    internal static IEnumerable<(string Key, long Value)> Settings(string name) =>
        from line in Text(name).Split('\n')
        where line is [not '#', ..]
        let pair = line.TrimStart('-').Split('=', StringSplitOptions.TrimEntries)
        select (pair[0], long.Parse(pair[1], CultureInfo.InvariantCulture));
}
