using System.Globalization;
using System.Text.RegularExpressions;
using ClusterRas.Evidence.Kdump;
using static ClusterRas.Evidence.Doctor.Finding;

namespace ClusterRas.Evidence.Doctor;

/// <summary>The command that copies the dump, usually makedumpfile.</summary>
internal static partial class CollectorChecks
{
    private const int UserPages = 8;
    private const int AllFilters = 31;

    private static readonly Dictionary<char, string> Compressions = new()
    {
        ['c'] = "zlib",
        ['l'] = "lzo",
        ['p'] = "snappy",
        ['z'] = "zstd",
    };

    public static Finding Options(Machine machine)
    {
        var command = Command(machine);
        var words = HostFiles.Words(command);
        if (!IsMakedumpfile(command))
        {
            return Info($"{command}: only makedumpfile's options are checked");
        }

        var flags = string.Concat(Flags().Matches(command).Select(match => match.Groups[1].Value)).ToHashSet();
        var fix = $"correct {Setting(machine)}";
        var problem =
            flags.Count(flag => flag == 'E' || Compressions.ContainsKey(flag)) > 1
                ? "use only one of -c, -l, -p, -z and -E"
            : !flags.Contains('F') && machine.Target.Kind is KdumpTargetKind.Ssh or KdumpTargetKind.Raw
                ? "ssh and raw targets need -F"
            : Level(command) > AllFilters ? "the dump level must be 0 to 31"
            : null;
        if (problem is not null)
        {
            return Fail($"{command}: {problem}", fix);
        }

        if (machine.IsLive && machine.Programs.Find(words[0]) is null)
        {
            return Fail($"{words[0]} is not installed", "install makedumpfile");
        }

        // --check-params accepts compressions that are not compiled in.
        var features = string.Join(' ', HostFiles.Words(machine.Programs.Run(words[0], "-v").Out));
        if (
            flags
                .Select(Compressions.GetValueOrDefault)
                .FirstOrDefault(name =>
                    name is not null && features.Contains($"{name} disabled", StringComparison.Ordinal)
                ) is
            { } missing
        )
        {
            return Fail($"{command}: makedumpfile was built without {missing}", $"use -c in {Setting(machine)}");
        }

        string[] operands = flags.Contains('F') ? ["/proc/vmcore"] : ["/proc/vmcore", "/proc/dumpfile"];
        var result = machine.Programs.Run(words[0], ["--check-params", .. words[1..], .. operands]);
        return result.ExitCode == 0 ? Ok(command)
            : result.Reason.Contains("'--check-params'", StringComparison.Ordinal)
                ? Unknown("this makedumpfile has no --check-params", "verify the options with rasctl kdump test")
            : Fail($"{command}: {result.Reason}", fix);
    }

    public static Finding DumpLevel(Machine machine)
    {
        var level = Level(Command(machine));
        return WarnIf(
            level != AllFilters,
            $"level {level}{((level & UserPages) == 0 ? ": the dump includes user memory and its secrets" : "")}",
            $"use makedumpfile's -d 31 in {Setting(machine)}"
        );
    }

    /// <summary>The memory that the dump level keeps right now, plus 10%, before compression.</summary>
    public static long EstimateBytes(Machine machine)
    {
        var level = Level(Command(machine));
        long Dropped(int bits, params string[] fields) =>
            (level & bits) == 0 ? 0 : fields.Sum(name => machine.MemInfo(name) ?? 0);
        var kept =
            machine.MemoryBytes
            - Dropped(16, "MemFree")
            - Dropped(UserPages, "AnonPages", "Hugetlb")
            - Dropped(4, "Cached", "Buffers");
        return Math.Max(kept, 0) / 10 * 11;
    }

    private static string Command(Machine machine) =>
        machine.Kdump.Settings.Any(setting => setting is { Name: "MAKEDUMP_ARGS", IsLiteral: false })
            ? throw new FindingException(Unknown("cannot evaluate MAKEDUMP_ARGS", "see KD09"))
            : machine.Kdump.Collector;

    private static bool IsMakedumpfile(string command) =>
        Path.GetFileName(HostFiles.Words(command).FirstOrDefault()) == "makedumpfile";

    private static int Level(string command) =>
        IsMakedumpfile(command) && LevelOption().Matches(command) is [.., var last]
            ? int.Parse(last.Groups[1].Value, CultureInfo.InvariantCulture)
            : 0;

    private static string Setting(Machine machine) =>
        $"{(machine.IsDebian ? "MAKEDUMP_ARGS" : "core_collector")} in {machine.Kdump.FilePath}";

    [GeneratedRegex(@"\s-([clpzEFXef]+)")]
    private static partial Regex Flags();

    [GeneratedRegex(@"\s-[clpzEFXef]*d\s*([0-9]{1,9})")]
    private static partial Regex LevelOption();
}
