using ClusterRas.Fabric;
using ClusterRas.Sentry.Settings;

namespace ClusterRas.Node.Sources.Tests;

/// <summary>The drivers' files in memory, with their side effects and read-back formats, and a clock that the test moves.</summary>
internal sealed class SimulatedDrivers : TimeProvider, IDriverHost
{
    private readonly HashSet<string> missing = ["sentry_reporter", "sentry_remote_reporter"];

    public Dictionary<DriverFile, string> Files { get; } =
        DriverFile.All.ToDictionary(file => file, file => file.Default);
    public List<DriverFile> Writes { get; } = [];
    public Func<DriverFile, string, bool> Refuses { get; set; } = (_, _) => false;
    public bool IsInstalled { get; set; } = true;
    public bool IsLinked { get; private set; }
    public bool RunsPanicNotifiers { get; set; } = true;
    public bool HasNumaRemote { get; set; } = true;
    public long Seconds { get; set; }
    public override long TimestampFrequency => 1;

    public override long GetTimestamp() => Seconds;

    public string[] Missing() => [.. missing];

    public string? Load(string driver) => IsInstalled && missing.Remove(driver) ? null : "not found";

    public string? Read(DriverFile file) =>
        !IsInstalled ? null
        : file == DriverFile.Cna && Files[file] == "" ? "4294967295\n"
        : file == DriverFile.OomPolicy
            ? string.Join('\n', Enumerable.Reverse(Files[file].Split(',')).Where(limit => limit.StartsWith('R')))
        : file != DriverFile.ClientInfo ? Files[file]
        : Files[file].Split(' ') is [var lists, var jetty] ? $"server_eid:{lists}, client_jetty_id:{jetty}\n"
        : "server_eid:null, client_jetty_id:-1\n";

    public int Write(DriverFile file, string text)
    {
        Writes.Add(file);
        IsLinked &= file != DriverFile.Eid;
        var other =
            file == DriverFile.Uvb ? DriverFile.Urma
            : file == DriverFile.Urma ? DriverFile.Uvb
            : null;
        if (
            Refuses(file, text)
            || (other is not null && text == "off\n" && Files[other] == "off")
            || (file == DriverFile.ClientInfo && text[..Eid.TextLength] != Files[DriverFile.Eid])
        )
        {
            return 22;
        }

        IsLinked |= file == DriverFile.ClientInfo;
        Files[file] = text.TrimEnd('\n');
        return Errno.None;
    }
}
