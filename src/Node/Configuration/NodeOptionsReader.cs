using ClusterRas.Etcd;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Options;
using ClusterRas.Protocol;
using ClusterRas.Security;

namespace ClusterRas.Node;

/// <summary>Validates a server's options, and loads the credentials that they name.</summary>
internal static class NodeOptionsReader
{
    /// <param name="isCheck">rasd will not start, so look ahead at the files that it would create.</param>
    /// <returns>The options; or null and at least one problem, each of one line.</returns>
    public static (NodeOptions? Options, IReadOnlyList<string> Problems) Read(OptionInput input, bool isCheck = false)
    {
        var settings = RasdSettings.Read(input);
        var (bootId, keys) = MachineChecks.Run(settings);
        if (isCheck)
        {
            MachineChecks.CheckNewFiles(settings);
        }

        var (values, problems) = (settings.Values, settings.Errors());
        var listen = problems.Count == 0 ? settings.Listening.For(settings.Node!, problems) : [];
        var tls = LoadTls(settings, problems);
        var oidc = Security.OidcSettings.Read(values, problems);
        var channels = ChannelOptionsReader.Read(settings.Notifications, problems);
        if (settings.Etcd is { } etcd && EtcdCredentials.Problem(etcd) is { } problem)
        {
            problems.Add(problem);
        }

        if (problems.Count > 0 || settings is not { Topology: { } topology, Node: { } node })
        {
            return (null, problems);
        }

        var sentry = Sources.SentryOptions.Read(values);
        var devices = values.Get(CoreOptions.Devices);
        var definitions = SettingsDigests.ChannelDefinitions(settings);
        var options = new NodeOptions(settings, bootId)
        {
            Topology = topology,
            TopologyWarnings = [.. settings.TopologyProblems, .. settings.Warnings],
            TopologyPath = settings.TopologyPath!,
            Node = node,
            ArchiveLimits = new(values.Get(CoreOptions.ArchiveDays), (long)values.Get(CoreOptions.ArchiveMib) << 20),
            Backup = Backups.BackupRegistration.ReadOptions(values),
            DumpStores = Collectors.Dumps.DumpRegistration.ReadOptions(values),
            DumpAnalysis = Collectors.DumpAnalysis.DumpAnalysisRegistration.ReadOptions(values),
            Listen = listen,
            Listening = settings.Listening,
            Sentry = sentry,
            Devices = sentry.ManagesDrivers && devices.IsEmpty ? [sentry.DevicePath] : devices,
            EventsOn = LocalOptions.KindsOf(
                values.Get(CoreOptions.Events) ?? (sentry.ManagesDrivers ? NodeOption.EventWords : [])
            ),
            ClusterKeys = keys,
            Tls = tls,
            SessionLifetime = values.Get(SignInOptions.SessionLifetime),
            Oidc = oidc,
            Etcd = settings.Etcd,
            IsInsecure = values.Get(CoreOptions.Insecure),
            ConsoleHosts = values.Get(CoreOptions.ConsoleHosts),
            Handlers = [.. settings.Handlers.Select(HandlerOf)],
            Channels = [.. channels.Select(channel => channel with { Definition = definitions[channel.Name] })],
            Serial = settings.Serial,
            Scheduler = settings.Scheduler,
            BootCounterPath = BootCounterFile.PathOf(values.Get(CoreOptions.BootIdFile), topology.Cluster, node.Name),
            Protocol = TunedProtocol.Of(topology),
            InventoryPath = values.Get(CoreOptions.Inventory),
            RecordPath = values.Get(CoreOptions.Record),
            Machines = settings.Machines,
            Transports =
            [
                .. values.Get(CoreOptions.Transports).Select(name => Enum.Parse<TransportKind>(name, ignoreCase: true)),
            ],
            UrmaLibrary = values.Get(CoreOptions.UrmaLibrary),
            UvbLibrary = values.Get(CoreOptions.UvbLibrary),
        };
        var vote = values.Get(CoreOptions.Vote) switch
        {
            "never" => VotePreference.Never,
            "auto" when options.VolatileStorage is not null => VotePreference.Fallback,
            _ => VotePreference.Voter,
        };
        return (options with { VotePreference = vote }, []);
    }

    private static ExecutableHandlerOptions HandlerOf(HandlerSetting setting) =>
        new(
            new HandlerDeclaration(
                setting.Name.Value,
                new([.. setting.Events.Select(ChannelOptionsReader.KindOf)]),
                TimeSpan.FromMilliseconds(setting.DeadlineMs.Value),
                setting.IsRequired,
                setting.IsIdempotent,
                setting.NeedsSilence
            ),
            [.. setting.Command.Select(word => word.Value)]
        );

    private static NodeCertificate? LoadTls(RasdSettings settings, List<string> problems)
    {
        try
        {
            return settings.Values.Get(CoreOptions.Tls) is { } directory && settings.Node is { } node
                ? NodeCertificate.Load(directory, settings.Topology!.Cluster, node.Name)
                : null;
        }
        catch (CredentialException error)
        {
            problems.Add($"{settings.Values.NameOf(CoreOptions.Tls)}: {Spelling.Plain(error.Message, int.MaxValue)}");
            return null;
        }
    }
}
