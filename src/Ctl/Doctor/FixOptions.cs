using System.CommandLine;
using System.Text.RegularExpressions;
using ClusterRas.Ctl.Kdump;
using ClusterRas.Ctl.Setup;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Doctor;

namespace ClusterRas.Ctl.Doctor;

/// <summary><c>rasctl doctor --fix</c> and the options that need it.</summary>
internal sealed partial class FixOptions
{
    private const int CrashMiBMin = 64;

    private readonly KdumpOptions kdump = new();
    private readonly Option<string?> dumpDirectory = new("--dump-dir")
    {
        HelpName = "/DIR",
        Description = "Where rasd sees the dumps. Default: a local or mounted target",
    };
    private readonly Option<string?> crashKernel = new("--crashkernel")
    {
        HelpName = "SIZE",
        Description = "Memory for the crash kernel, such as 512M. Default: what KD03 expects",
    };
    private readonly Option<string?> console = new("--serial-console")
    {
        HelpName = "PORT,SPEED",
        Description = "Add a serial console, such as ttyS0,115200",
    };
    private readonly Option<bool> watchdog = new("--watchdog")
    {
        Description = "Let systemd feed the hardware watchdog",
    };

    public Option<bool> Fix { get; } =
        new("--fix") { Description = "Show the changes that set this machine up. The options below need it" };

    public Option[] All => [Fix, .. kdump.All, dumpDirectory, crashKernel, console, watchdog];

    /// <summary>Whether --fix is given.</summary>
    /// <exception cref="RefusedException">One of its options is given without it.</exception>
    public bool IsGiven(ParseResult parsed) =>
        parsed.GetValue(Fix)
        || (
            All.Skip(1).FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false }) is { } stray
                ? throw RefusedException.Usage($"{stray.Name} needs --fix.")
                : false
        );

    public int Run(
        ParseResult parsed,
        string? image,
        string? profile,
        HashSet<string> skip,
        TextWriter output,
        bool isJson
    ) =>
        SetupFiles.Run(() =>
        {
            var machine = KdumpMachine.At(image);
            var accepted = machine.ReadNodeFile()?.TextsOf(ClusterRas.Options.CoreOptions.DoctorSkip) ?? [];
            var request = new FixRequest(
                kdump.Read(parsed),
                skip.Concat(accepted).ToHashSet(),
                ReadSize(parsed.GetValue(crashKernel)),
                ReadConsole(parsed.GetValue(console)),
                KdumpOptions.Read(parsed, dumpDirectory),
                parsed.GetValue(watchdog)
            );
            if (
                request.Kdump.IsUndo
                && (
                    request.WantsWatchdog
                    || request.CrashMiB is not null
                    || (request.Console ?? request.DumpDirectory ?? profile) is not null
                )
            )
            {
                throw RefusedException.Usage("--undo takes back all changes; it takes no settings.");
            }

            try
            {
                FixPlanner
                    .Plan(machine, new SetupFacts(machine.Resolve("/"), profile), request)
                    .Run(output, parsed.GetValue(kdump.Apply), isJson);
            }
            catch (Exception error) when (error is FormatException or InvalidDataException)
            {
                throw RefusedException.Usage(Printable.Of(error.Message));
            }
        });

    private static long? ReadSize(string? size) =>
        size is null ? null
        : KernelCommandLine.MiB(size) is >= CrashMiBMin and var mib ? mib
        : throw RefusedException.Usage(
            $"--crashkernel \"{Printable.Of(size)}\": expected a size of at least {CrashMiBMin}M, such as 512M or 1G."
        );

    private static string? ReadConsole(string? port) =>
        port is null || SerialPort().IsMatch(port)
            ? port
            : throw RefusedException.Usage(
                $"--serial-console \"{Printable.Of(port)}\": expected the BMC's port and speed, such as ttyS0,115200 or ttyAMA0,115200."
            );

    [GeneratedRegex(@"^(tty[A-Z][A-Za-z]{0,7}[0-9]{1,3},[0-9]{4,7}([noe][78]r?)?|hvc[0-9])\z")]
    private static partial Regex SerialPort();
}
