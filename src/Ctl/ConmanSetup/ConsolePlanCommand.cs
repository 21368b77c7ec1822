using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Setup;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.ConmanFiles;

namespace ClusterRas.Ctl.ConmanSetup;

/// <summary><c>rasctl console plan INVENTORY --out DIR</c>.</summary>
internal sealed class ConsolePlanCommand(AskingOptions asking, Surroundings surroundings)
{
    private const int ConsolesPerDaemon = 256;
    private const int MaxDaemons = 1024;
    private const string DefaultLogs = "/var/log/conman";

    private readonly Argument<string> inventory = new("INVENTORY")
    {
        Description = "CSV file with the columns name, type and address",
    };
    private readonly Option<string> output = new("--out")
    {
        Description = "Directory for the files; an earlier plan there is updated",
        HelpName = "DIR",
        Required = true,
    };
    private readonly Option<int?> daemons = WholeNumber.Option("--daemons", "K", 1, MaxDaemons);
    private readonly Option<int?> port = WholeNumber.Option("--port", "PORT", 1, ushort.MaxValue);
    private readonly Option<string?> passwords = new("--passwords")
    {
        Description = "A conman.pswd for the BMCs whose rows have no password",
        HelpName = "FILE",
    };
    private readonly Option<string?> logs = new("--log-dir")
    {
        Description = $"Directory of the console logs. Default: {DefaultLogs}",
        HelpName = "DIR",
    };
    private readonly Option<string?> installed = new("--install-dir")
    {
        Description = "Where the units will find the files. Default: --out",
        HelpName = "DIR",
    };
    private readonly Option<bool> dryRun = new("--dry-run") { Description = "Show the changes and write nothing" };

    public static ((string, string)[], string) Help =>
        (
            [("rasctl console plan consoles.csv --out /etc/conman.d --daemons 4", "four daemons and their units")],
            """
            Types: ipmi or ipmitool (the BMC's host), telnet (HOST:PORT), serial (/dev/...).
            Optional columns: user, password, key, cipher, seropts, workarounds.
            A later plan in the same directory keeps the daemon count, port and directories.
            """
        );

    public Command Create()
    {
        daemons.Description = $"Number of conmand processes. Default: one per {ConsolesPerDaemon} consoles";
        port.Description = $"Port of the first daemon. Default: {ConmanConf.DefaultPort}";
        var command = new Command("plan", "Generate conman configuration from an inventory.")
        {
            inventory,
            output,
            daemons,
            port,
            passwords,
            logs,
            installed,
            dryRun,
        };
        command.SetAction(parsed => SetupFiles.Run(() => Run(parsed)));
        return command;
    }

    private void Run(ParseResult parsed)
    {
        var consoles = ConsoleInventory.Load(
            parsed.GetRequiredValue(inventory),
            LoadPasswords(parsed.GetValue(passwords)),
            surroundings.Note
        );
        var path = parsed.GetRequiredValue(output);
        var directory = new PlanDirectory(path);
        var settings = ConsolePlan.Marker + "\n";
        var count = Number(daemons, Math.Min(MaxDaemons, ((consoles.Count - 1) / ConsolesPerDaemon) + 1), MaxDaemons);
        var shards = ConsolePlan.Assign(
            consoles,
            count,
            Number(port, ConmanConf.DefaultPort, ushort.MaxValue - count + 1)
        );
        var (logDirectory, confDirectory) = (Folder(logs, DefaultLogs), Folder(installed, path));
        var files = new Dictionary<string, string>
        {
            [PlanDirectory.SettingsFile] = settings,
            [ConsolePlan.PasswordFile] = ConsolePlan.Passwords(shards),
        };
        foreach (var shard in shards)
        {
            files[$"{shard.Name}.conf"] = ConsolePlan.Conf(shard, logDirectory);
            files[$"{shard.Name}.service"] = ConsolePlan.Unit(shard, confDirectory);
        }

        directory.Replace(files, parsed.GetValue(dryRun));
        var changes = new PlanChanges(shards, directory.Files, files);
        if (asking.IsJson(parsed))
        {
            surroundings.Out.WriteLine(changes.Reply.ToJson());
            return;
        }

        var page = Page.On(surroundings);
        changes.Write(page);
        page.Line(
            parsed.GetValue(dryRun) ? "Dry run: nothing was written." : $"The files are in {Printable.Of(path)}."
        );
        if (consoles.Exists(console => console.Type == "ipmitool"))
        {
            page.Line(
                $"ipmitool.exp reads {ConmanPasswords.DefaultPath}: link that to the plan's {ConsolePlan.PasswordFile}."
            );
        }

        int Number(Option<int?> option, int fallback, int max)
        {
            var value = parsed.GetValue(option)
                ?? (
                    directory.Setting(option.Name) is not { } text ? fallback
                    : int.TryParse(text, out var kept) ? kept
                    : 0
                );
            settings += $"{option.Name}={value}\n";
            return value >= 1 && value <= max
                ? value
                : throw RefusedException.Usage($"this plan needs {option.Name} from 1 to {max}.");
        }

        string Folder(Option<string?> option, string fallback)
        {
            var named = parsed.GetValue(option) ?? directory.Setting(option.Name);
            var value = named is "" ? "" : Path.GetFullPath(named ?? fallback);
            settings += named is null ? "" : $"{option.Name}={value}\n";
            return ConsoleInventory.IsPlainPath(value)
                ? value
                : throw RefusedException.Usage(
                    $"\"{Printable.Of(value)}\" cannot go into the files; set {option.Name} to a path of letters, digits and /._:+@-"
                );
        }
    }

    private static ConmanPasswords LoadPasswords(string? path)
    {
        var file = path is null ? ConmanPasswords.Parse("") : ConmanPasswords.Load(path);
        return file.Problems is [var first, ..]
            ? throw RefusedException.Usage(Printable.Of($"{path}:{first.Line}: {first.Message}"))
            : file;
    }
}
