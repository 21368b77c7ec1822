using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace ClusterRas.Tests;

/// <summary>A line of tests/vectors/option-cases.txt.</summary>
/// <param name="Members">The members that differ from the section's.</param>
public sealed record OptionCase(string Line, bool IsAgent, string Section, string Verdict, string Members, string Flags)
{
    public static IReadOnlyList<OptionCase> All { get; } = [.. Read()];

    /// <summary>The option that the line is about.</summary>
    public string Option => Members.Split('\'').ElementAtOrDefault(1) ?? "";

    /// <summary>Writes the files that the cases name, except those in tls/.</summary>
    public static void Prepare(string directory)
    {
        Write(
            "topology.json",
            "{ 'version': 1, 'cluster': 'lab', 'nodes': [{ 'name': 'n1', 'addresses': ['127.0.0.1'] }] }"
        );
        Write(
            "fabric.json",
            """
            { 'version': 1, 'cluster': 'lab', 'jetty': 20, 'nodes': [{ 'id': 0, 'name': 'n1', 'cna': 7, 'dies': [
              { 'eid': 'fd00:0000:0000:0000:0000:0000:0000:0001', 'grpc': '127.0.0.1:7400' },
              { 'eid': 'fd01:0000:0000:0000:0000:0000:0000:0001', 'grpc': '127.0.0.2:7400' }] }] }
            """
        );
        Write("channels.json", "{ 'version': 1, 'channels': [{ 'name': 'c', 'command': ['/bin/true'] }] }");
        Write("rules.json", "{ 'version': 1, 'rules': [{ 'name': 'r', 'note': 'n', 'pattern': 'p' }] }");
        Write("boot_id", $"{Guid.NewGuid()}\n");
        Write("token", "word\n");
        Write("key", new string('a', 64));
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(Path.Combine(directory, "key"), UnixFileMode.UserRead);
        }

        void Write(string name, string text) =>
            File.WriteAllText(Path.Combine(directory, name), text.Replace('\'', '"'));
    }

    /// <summary>Writes the configuration file, and returns its path.</summary>
    public string Write(string directory)
    {
        var file = Parse($"'version': 1, {Section}");
        foreach (var (name, value) in Parse(Members))
        {
            file.Remove(name);
            if (value is not null)
            {
                file[name] = value.DeepClone();
            }
        }

        var path = Path.Combine(directory, IsAgent ? "agent.json" : "rasd.json");
        File.WriteAllText(path, file.ToString().Replace("\"@", $"\"{directory}", StringComparison.Ordinal));
        return path;

        static JsonObject Parse(string members) => JsonNode.Parse($"{{{members.Replace('\'', '"')}}}")!.AsObject();
    }

    public IEnumerable<string> Arguments(string directory) =>
        Flags
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(word => word.Trim('\'').Replace('~', ' ').Replace("@", directory, StringComparison.Ordinal));

    private static IEnumerable<OptionCase> Read([CallerFilePath] string source = "")
    {
        string[] section = [];
        foreach (
            var line in File.ReadLines(Path.Combine(Path.GetDirectoryName(source)!, "../vectors/option-cases.txt"))
        )
        {
            if (line.StartsWith('['))
            {
                section = line.Split(' ', 2);
            }
            else if (line is [not '#', ..] && line.Split(' ', 2) is [var verdict, var rest])
            {
                var parts = $"{rest}|".Split('|', StringSplitOptions.TrimEntries);
                yield return new(line, section[0] == "[agent]", section[1], verdict, parts[0], parts[1]);
            }
        }
    }
}
