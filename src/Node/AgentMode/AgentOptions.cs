using System.Collections.Immutable;
using System.Net;
using ClusterRas.Fabric;
using ClusterRas.Node.Collectors.KernelLogs;
using ClusterRas.Node.Conditions;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Options;
using ClusterRas.Security;

namespace ClusterRas.Node.AgentMode;

/// <summary>The validated values of <see cref="AgentFile.Options"/>.</summary>
internal sealed record AgentOptions : LocalOptions
{
    public required string Name { get; init; }

    public required ImmutableArray<HostPort> Servers { get; init; }

    /// <summary>By rail; empty: the routes to the servers decide.</summary>
    public required ImmutableArray<HostPort> Listen { get; init; }

    public required string CaPath { get; init; }

    public required string TokenPath { get; init; }

    public required string WatchdogSysfs { get; init; }

    /// <returns>Null: there are problems, each of one line.</returns>
    public static AgentOptions? Read(RawOptions raw, List<string> problems)
    {
        raw = raw.WithFile(problems);
        if (problems.Count > 0 && raw.File is null or { Values.IsEmpty: true })
        {
            return null;
        }

        problems.AddRange(
            AgentFile
                .Problems(name => raw.List(name))
                .Select(found => $"{raw.NameOf(found.Name)} {found.Fault}; expected {found.Expected}")
        );
        var name = raw.Text("name") is { } given ? HostName.Normalize(given) : HostName.FirstLabel(Dns.GetHostName());
        if (raw.Text("name") is null && !DnsLabel.IsValid(name))
        {
            problems.Add($"this machine's name {Spelling.Shown(name)} is not {DnsLabel.Form}; choose one with --name");
        }

        var data = raw.Text("data") ?? AgentFile.DataDefault;
        if (data is "" || File.Exists(data))
        {
            problems.Add(
                $"{raw.NameOf("data")} \"{data}\" is {(data is "" ? "empty" : "a file")}; expected a directory"
            );
        }

        CheckFile("ca", path => PemFiles.Certificates(path));

        // The token may be deleted once the agent has a credential.
        if (!File.Exists(Path.Combine(data, StoredJoin.FileName)))
        {
            CheckFile("token_file", path => JoinToken.Read(path));
        }

        var options = new AgentOptions
        {
            Name = name,
            Servers = Addresses("servers"),
            Listen = Addresses("listen"),
            CaPath = raw.Text("ca") ?? "",
            TokenPath = raw.Text("token_file") ?? "",
            DataFolder = data,
            VolatileStorage = data is "" ? null : Node.VolatileStorage.Of(data),
            Sources = ReadSources(raw, problems),
            HostEvents = KindsOf(raw.Set("events", problems) ?? NodeOption.EventWords),
            PanicWait = raw.Choice<PanicWait>("panic_wait", problems),
            PanicLogKib = raw.Number("panic_log_kib", problems) ?? ModuleOptions.LogKibDefault,
            KernelLogs = KernelLogSettings.Read(raw, problems),
            Conditions = ConditionSettings.Read(raw, problems),
            KmsgPath = TextOrDefault("kmsg_file"),
            WatchdogSysfs = TextOrDefault("watchdog_sysfs"),
            Boot = ReadBootId(TextOrDefault("boot_id_file"), problems),
            DoctorSkip = raw.List("doctor_skip"),
            DoctorRoot = TextOrDefault("doctor_root"),
            IsVerbose = raw.IsOn("verbose"),
        };
        return problems.Count == 0 ? options : null;

        string TextOrDefault(string option) => raw.Text(option) ?? NodeOption.Of(option).Default;

        ImmutableArray<HostPort> Addresses(string option) =>
            [.. raw.List(option).Select(AgentFile.ParseAddress).OfType<HostPort>()];

        void CheckFile(string option, Action<string> read)
        {
            try
            {
                if (raw.Text(option) is { } path)
                {
                    read(path);
                }
            }
            catch (CredentialException error)
            {
                problems.Add($"{raw.NameOf(option)}: {Spelling.Plain(error.Message, int.MaxValue)}");
            }
        }
    }
}
