using System.Collections.Immutable;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Node;

/// <summary>The options of the local sources and collectors, which members and agents share.</summary>
internal abstract record LocalOptions
{
    /// <summary>The data directory; created if missing.</summary>
    public required string DataFolder { get; init; }

    /// <summary>The memory storage that holds <see cref="DataFolder"/>, such as "tmpfs"; null: it survives a reboot.</summary>
    public string? VolatileStorage { get; init; }

    /// <summary>The enabled host sources.</summary>
    public ImmutableHashSet<HostSource> Sources { get; init; } = [];

    /// <summary>The kinds that host sources report: those of <c>--events</c> if it is given, otherwise all.</summary>
    public ImmutableHashSet<EventKind> HostEvents { get; init; } = [.. EventWords.All.Select(known => known.Kind)];

    /// <summary>When the kernel module waits for the ack of a panic.</summary>
    public Sources.KernelModule.PanicWait PanicWait { get; init; }

    /// <summary>How much of the kernel log the module sends after a panic.</summary>
    public int PanicLogKib { get; init; }

    /// <summary>The kernel log device.</summary>
    public string KmsgPath { get; init; } = "";

    /// <summary>Site rules, netconsole and pstore.</summary>
    public Collectors.KernelLogs.KernelLogSettings KernelLogs { get; init; } = new([], null, []);

    /// <summary>Checks and watched processes.</summary>
    public Conditions.ConditionSettings Conditions { get; init; } = new([], []);

    /// <summary>Ids of doctor checks that are left out.</summary>
    public ImmutableArray<string> DoctorSkip { get; init; } = [];

    /// <summary>The root directory that the doctor examines.</summary>
    public string DoctorRoot { get; init; } = "/";

    /// <summary>This boot.</summary>
    public required BootId Boot { get; init; }

    /// <summary>True: what is ordinary is logged, too.</summary>
    public bool IsVerbose { get; init; }

    public static ImmutableHashSet<HostSource> ReadSources(RawOptions raw, List<string> problems) =>
        [.. (raw.Set("sources", problems) ?? []).Select(name => Enum.Parse<HostSource>(name, ignoreCase: true))];

    public static ImmutableHashSet<EventKind> KindsOf(ImmutableArray<string> names) =>
        [.. EventWords.All.Where(known => names.Contains(known.Word)).Select(known => known.Kind)];

    public static BootId ReadBootId(string path, List<string> problems)
    {
        if (InputFile.Refusal(path, out var content) is { } refusal)
        {
            problems.Add($"{Spelling.Plain(path, int.MaxValue)}: cannot be read: {refusal}; expected this boot's id");
            return default;
        }

        var text = Encoding.ASCII.GetString(content).Trim();
        if (Guid.TryParseExact(text, "D", out var id))
        {
            Span<byte> bytes = stackalloc byte[16];
            id.TryWriteBytes(bytes, bigEndian: true, out _);
            return new BootId(System.Buffers.Binary.BinaryPrimitives.ReadUInt128BigEndian(bytes));
        }

        problems.Add($"{path}: found {Spelling.Shown(text)}; expected a boot id, 8-4-4-4-12 hex digits");
        return default;
    }
}
