using System.CommandLine;
using System.Text.RegularExpressions;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Json;
using ClusterRas.Ctl.Setup;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Kdump;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Kdump;

/// <summary><c>rasctl kdump setup</c>.</summary>
internal sealed class KdumpSetupCommand(AskingOptions asking, Surroundings surroundings)
{
    // These values end up unquoted in kdump's shell scripts and in unit files.
    private const string PathPattern = "/[A-Za-z0-9_./+-]*";
    private const string NamePattern = "[A-Za-z0-9_][A-Za-z0-9_.-]*";
    private const string HostPattern = $@"({NamePattern}|\[[0-9A-Fa-f:.]+\])";

    private readonly Option<string?> nfs = new("--nfs")
    {
        HelpName = "HOST:/DIR",
        Description = "Save dumps in this NFS directory",
    };
    private readonly Option<string?> ssh = new("--ssh")
    {
        HelpName = "USER@HOST:/DIR",
        Description = "Save dumps over SSH",
    };
    private readonly Option<string?> local = new("--local")
    {
        HelpName = "/DIR",
        Description = "Save dumps in this local directory",
    };
    private readonly Option<string?> sshKey = new("--ssh-key")
    {
        HelpName = "/FILE",
        Description = "The private key for an SSH target",
    };
    private readonly Option<string?> data = new("--data")
    {
        HelpName = "/DIR",
        Description = "rasd's data directory (default: from rasd.json)",
    };
    private readonly Option<string?> root = new("--root")
    {
        HelpName = "DIR",
        Description = "Edit the system image in DIR, and start nothing",
    };
    private readonly Option<bool> noNotifier = new("--no-notifier")
    {
        Description = "Leave out or remove the crash-kernel notifier",
    };
    private readonly Option<bool> undo = new("--undo")
    {
        Description = "Remove all changes that this command has made",
    };
    private readonly Option<bool> apply = new("--apply") { Description = "Write the changes and restart kdump" };

    public Command Create()
    {
        var command = new Command(
            "setup",
            """
            Configure this machine's kdump target and the crash-kernel notifier.

            Only shows a diff unless --apply is given. Without --nfs, --ssh or --local, the target stays as it is.
            """
        )
        {
            nfs,
            ssh,
            local,
            sshKey,
            data,
            root,
            noNotifier,
            undo,
            apply,
        };
        command.SetAction(parsed => SetupFiles.Run(() => Run(parsed)));
        return command;
    }

    private void Run(ParseResult parsed)
    {
        var target = ReadTarget(parsed);
        var (isUndo, image) = (parsed.GetValue(undo), parsed.GetValue(root));
        if (isUndo && (target is not null || parsed.GetValue(sshKey) is not null))
        {
            throw RefusedException.Usage("--undo restores the previous target; it takes no other");
        }

        if (image is not null && !Directory.Exists(image))
        {
            throw RefusedException.Usage($"--root \"{Printable.Of(image)}\" is not a directory");
        }

        var machine = new KdumpMachine(image);
        var file = FileChange.Of(machine.Resolve(machine.ConfigPath), null);
        var notifier =
            isUndo || parsed.GetValue(noNotifier) ? null : Checked("the notifier's path", machine.FindNotifier());
        var edited = Edit(parsed, machine, file, target, notifier);
        var settings = notifier is null ? "" : SettingsPath(parsed, machine);
        var changes = Hooks(machine, notifier, settings)
            .Prepend(file with { After = edited })
            .Where(change => change.Before != change.After)
            .ToList();
        var diff = string.Concat(changes.Select(change => change.Diff()));
        var config = machine.HasTools ? KdumpToolsReader.Parse(edited) : KdumpConfReader.Parse(edited);
        if (parsed.GetValue(apply))
        {
            if (target?.Kind == KdumpTargetKind.Local)
            {
                Directory.CreateDirectory(machine.Resolve(target.Path));
            }

            machine.Apply(changes, enable: target is not null || notifier is not null);
        }

        Print(parsed, changes, diff, isUndo ? [] : [.. Notes(machine, config, settings)]);
    }

    private string Edit(
        ParseResult parsed,
        KdumpMachine machine,
        FileChange file,
        KdumpTarget? target,
        string? notifier
    )
    {
        var (text, key) = (file.Before ?? "", Read(parsed, sshKey));
        try
        {
            return parsed.GetValue(undo) ? KdumpEditor.Undo(text)
                : machine.HasTools ? KdumpEditor.EditTools(text, target, key)
                : KdumpEditor.EditConf(text, target, key, notifier);
        }
        catch (FormatException error)
        {
            throw RefusedException.Usage(Printable.Of($"{file.Path}: {error.Message}"));
        }
    }

    private static IEnumerable<FileChange> Hooks(KdumpMachine machine, string? notifier, string settings)
    {
        var files = machine.HasTools
            ? CrashNotifierFiles.ForTools(notifier ?? "", settings)
            : CrashNotifierFiles.ForConf(notifier ?? "", settings);
        foreach (var (path, text) in files)
        {
            var resolved = machine.Resolve(path);
            yield return resolved == machine.Resolve("/dev/null")
                ? throw new IOException($"{path} is masked; remove that link first")
                : FileChange.Of(resolved, notifier is null ? null : text);
        }

        if (notifier is null)
        {
            yield return FileChange.Of(machine.Resolve(CrashNotifierFiles.ConfHook), null) with
            {
                IsSecret = true,
            };
        }
    }

    private static IEnumerable<string> Notes(KdumpMachine machine, KdumpConfig config, string settings)
    {
        if (!machine.RunsSystemd)
        {
            yield return $"That system needs {machine.Unit} enabled and crashkernel= on its kernel command line.";
        }
        else if (!machine.HasCrashMemory)
        {
            yield return "No memory is reserved for a crash kernel. Add crashkernel=512M to the kernel command line and reboot.";
        }

        if (machine.RunsSystemd && settings != "" && !machine.Exists(settings))
        {
            yield return $"{settings} does not exist yet. Add kdump to rasd's sources and restart rasd.";
        }

        if (config.Target.Kind == KdumpTargetKind.Ssh && !machine.Exists(config.SshKey))
        {
            yield return $"{config.SshKey} does not exist. Create it with ssh-keygen and install it with ssh-copy-id.";
        }

        if (settings != "" && !machine.HasTools && config.Target.Host is null && config["fence_kdump_nodes"] is null)
        {
            yield return "With a local target the crash kernel has no network for the notifier. Install fence-agents-kdump and name a peer in fence_kdump_nodes.";
        }
    }

    private void Print(ParseResult parsed, List<FileChange> changes, string diff, List<string> notes)
    {
        var output = surroundings.Out;
        if (asking.IsJson(parsed))
        {
            output.WriteLine(
                JsonLine.Of(json =>
                {
                    json.WriteBoolean("applied", parsed.GetValue(apply));
                    json.WriteStartArray("files");
                    changes.ForEach(change => json.WriteStringValue(change.Path));
                    json.WriteEndArray();
                    json.WriteString("diff", diff);
                    json.WriteStartArray("notes");
                    notes.ForEach(json.WriteStringValue);
                    json.WriteEndArray();
                })
            );
            return;
        }

        foreach (var line in diff.Split('\n').SkipWhile(line => line == "").Concat(notes))
        {
            output.WriteLine(string.Join('\t', line.Split('\t').Select(Printable.Of)));
        }

        output.WriteLine(
            changes.Count == 0 ? "No file needs a change."
            : parsed.GetValue(apply) ? "Applied. Check the result with: rasctl doctor --probe"
            : "Nothing was changed. Add --apply to write this."
        );
    }

    private string SettingsPath(ParseResult parsed, KdumpMachine machine)
    {
        var directory =
            Read(parsed, data)
            ?? machine.ReadNodeFile()?.Data?.Value
            ?? throw new IOException(
                $"found no \"data\" in {machine.Resolve(NodeFile.PathDefault)}; name rasd's data directory with --data"
            );
        var absolute = Path.GetFullPath(directory, Path.GetDirectoryName(NodeFile.PathDefault)!);
        return Path.Join(Checked("rasd's data directory", absolute), CrashNotifierFiles.SettingsName);
    }

    private KdumpTarget? ReadTarget(ParseResult parsed) =>
        (
            Read(parsed, local),
            Read(parsed, nfs, $"{HostPattern}:"),
            Read(parsed, ssh, $"{NamePattern}@{HostPattern}:")?.Split(":/")
        ) switch
        {
            (null, null, null) => null,
            ({ } directory, null, null) => new(KdumpTargetKind.Local, "", directory),
            (null, { } export, null) => new(KdumpTargetKind.Nfs, export, "/"),
            // ssh takes an IPv6 address without brackets.
            (null, null, [var login, var path]) => new(
                KdumpTargetKind.Ssh,
                string.Concat(login.Split('[', ']')),
                $"/{path}"
            ),
            _ => throw RefusedException.Usage("give only one of --nfs, --ssh and --local"),
        };

    private static string? Read(ParseResult parsed, Option<string?> option, string prefixPattern = "") =>
        parsed.GetValue(option) is { } value ? Checked(option.Name, value, option.HelpName!, prefixPattern) : null;

    private static string Checked(string what, string value, string form = "a path", string prefixPattern = "") =>
        Regex.IsMatch(value, $@"\A{prefixPattern}{PathPattern}\z")
            ? value
            : throw RefusedException.Usage(
                $"{what} \"{Printable.Of(value)}\": expected {form}, with only letters, digits and _ . / + - in the path"
            );
}
