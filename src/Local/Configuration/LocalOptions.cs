using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;
using ClusterRas.Options;
using ClusterRas.Protocol;

namespace ClusterRas.Local;

/// <summary>The options of the local sources and collectors, which members and agents share.</summary>
public abstract record LocalOptions
{
    protected LocalOptions() { }

    /// <param name="settings">Without problems.</param>
    protected LocalOptions(RasdSettings settings, Guid bootId)
    {
        var values = settings.Values;
        Settings = settings;
        DataFolder = settings.DataFolder!;
        VolatileStorage = Local.VolatileStorage.Of(DataFolder);
        Sources = [.. settings.Sources.Select(name => Enum.Parse<HostSource>(name, ignoreCase: true))];
        HostEvents = KindsOf(values.Get(CoreOptions.Events) ?? NodeOption.EventWords);
        PanicWait = Enum.Parse<Local.Sources.KernelModule.PanicWait>(
            values.Get(ModuleOptions.PanicWait),
            ignoreCase: true
        );
        PanicLogKib = values.Get(ModuleOptions.PanicLogKib);
        SchedulesSelfTests = values.Get(ModuleOptions.PanicSelfTest) == "auto";
        KmsgPath = values.Get(CoreOptions.KmsgFile);
        KernelLogs = settings.KernelLogs;
        WatchdogSysfs = settings.Machines.WatchdogSysfs;
        Conditions = new(values.Get(ConditionOptions.ChecksOption), values.Get(ConditionOptions.WatchProcessesOption))
        {
            Collectors = values.Get(ConditionOptions.CollectorsOption),
        };
        DoctorSkip = values.Get(CoreOptions.DoctorSkip);
        DoctorRoot = values.Get(CoreOptions.DoctorRoot);
        ProbeListen = values.Get(CoreOptions.ProbeListen) is { } address ? IPEndPoint.Parse(address) : null;
        Boot = new(BinaryPrimitives.ReadUInt128BigEndian(bootId.ToByteArray(bigEndian: true)));
        IsVerbose = values.Get(CoreOptions.Verbose);
    }

    /// <summary>What they were read from; null only in tests.</summary>
    public RasdSettings? Settings { get; init; }

    /// <summary>The data directory; created if missing.</summary>
    public string DataFolder { get; init; } = "";

    /// <summary>The memory storage that holds <see cref="DataFolder"/>, such as "tmpfs"; null: it survives a reboot.</summary>
    public string? VolatileStorage { get; init; }

    /// <summary>The enabled host sources.</summary>
    public ImmutableHashSet<HostSource> Sources { get; init; } = [];

    /// <summary>Some source reports this machine's own events.</summary>
    public virtual bool HasHostSources => !Sources.IsEmpty;

    /// <summary>The kinds that host sources report: those of <c>--events</c> if it is given, otherwise all.</summary>
    public ImmutableHashSet<EventKind> HostEvents { get; init; } = [.. EventKindNames.All.Select(known => known.Kind)];

    /// <summary>When the kernel module waits for the ack of a panic.</summary>
    public Local.Sources.KernelModule.PanicWait PanicWait { get; init; }

    /// <summary>How much of the kernel log the module sends after a panic.</summary>
    public int PanicLogKib { get; init; }

    /// <summary>The module's self-test runs without being asked for.</summary>
    public bool SchedulesSelfTests { get; init; } = true;

    /// <summary>The kernel log device.</summary>
    public string KmsgPath { get; init; } = "";

    /// <summary>Site rules, netconsole and pstore.</summary>
    public KernelLogSettings KernelLogs { get; init; } = new([], null, []);

    /// <summary>rasd sets up this kernel's netconsole.</summary>
    public bool SendsNetconsole => Settings?.SendsNetconsole == true;

    /// <summary>The directory of the watchdog devices in sysfs.</summary>
    public string WatchdogSysfs { get; init; } = "";

    /// <summary>Checks, collectors and watched processes.</summary>
    public Local.Conditions.ConditionSettings Conditions { get; init; } = new([], []);

    /// <summary>Ids of doctor checks that are left out.</summary>
    public ImmutableArray<string> DoctorSkip { get; init; } = [];

    /// <summary>The host's root directory.</summary>
    public string DoctorRoot { get; init; } = "/";

    /// <summary>A further address for /livez and /readyz; null: none.</summary>
    public IPEndPoint? ProbeListen { get; init; }

    /// <summary>This boot.</summary>
    public BootId Boot { get; init; }

    /// <summary>True: what is ordinary is logged, too.</summary>
    public bool IsVerbose { get; init; }

    /// <summary>These options, with what a reload applies of <paramref name="read"/>.</summary>
    public virtual LocalOptions Reloaded(LocalOptions read) =>
        this with
        {
            Settings = read.Settings,
            KernelLogs = KernelLogs with { Rules = read.KernelLogs.Rules },
            Conditions = Conditions with { Checks = read.Conditions.Checks, Collectors = read.Conditions.Collectors },
        };

    /// <summary>The names of the other options that differ in <paramref name="read"/>.</summary>
    public virtual IEnumerable<string> NeedingRestart(LocalOptions read) => Settings!.NeedingRestart(read.Settings!);

    public static ImmutableHashSet<EventKind> KindsOf(ImmutableArray<string> names) =>
        [.. EventKindNames.All.Where(known => names.Contains(known.Word)).Select(known => known.Kind)];
}
