using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.Kdump;

namespace ClusterRas.Ctl.Kdump;

/// <summary>A command that makes changed files take effect.</summary>
/// <param name="Undo">Runs after the files are restored, if this or a later step fails.</param>
internal sealed record SetupStep(string[] Command, string[]? Undo = null)
{
    /// <summary>As it is typed in a shell. No word has a single quote.</summary>
    public override string ToString() =>
        string.Join(' ', Command.Select(word => word.AsSpan().ContainsAny(" >$;") ? $"'{word}'" : word));
}

/// <summary>Changes to a machine, which are shown, or applied all or not at all.</summary>
internal sealed class SetupPlan(KdumpMachine machine)
{
    private KdumpPlan? kdump;
    private bool startsKdump;

    public List<FileChange> Files { get; } = [];

    /// <summary>They run only on the running system. For an image they are printed.</summary>
    public List<SetupStep> Steps { get; } = [];

    public List<string> Notes { get; } = [];

    /// <summary>Null if the command does not look at boot parameters.</summary>
    public bool? NeedsReboot { get; set; }

    /// <summary>The boot parameters that the administrator must add, because we cannot change this boot loader.</summary>
    public List<string> ManualParameters { get; } = [];

    /// <summary>The local dump directory, if it is missing.</summary>
    public string? DumpDirectory =>
        startsKdump
        && kdump?.Config.Target is { Kind: KdumpTargetKind.Local, Path: ['/', ..] path }
        && !path.Contains('$', StringComparison.Ordinal)
        && !machine.Exists(path)
            ? path
            : null;

    public void Add(KdumpPlan plan, bool starts)
    {
        (kdump, startsKdump) = (plan, starts);
        Files.AddRange(plan.Changes);
        Notes.AddRange(plan.Notes());
    }

    /// <summary>Plans a file's content, or its removal. False if it is already so.</summary>
    public bool Set(string path, string? text)
    {
        var change = machine.Change(path, text);
        if (change.Before != change.After)
        {
            Files.Add(change);
        }

        return change.Before != change.After;
    }

    public void Run(TextWriter output, bool apply, bool isJson)
    {
        var diff = string.Concat(Files.Select(change => change.Diff()));
        if (DumpDirectory is { } directory)
        {
            Notes.Add($"{(apply ? "Created" : "--apply creates")} the directory {directory}.");
            if (apply)
            {
                Directory.CreateDirectory(machine.Resolve(directory));
            }
        }

        if (apply)
        {
            Apply(Files, machine.IsImage ? [] : Steps, kdump is null ? null : Activate);
        }

        if (isJson)
        {
            output.WriteLine(Json(diff, apply));
            return;
        }

        var verb =
            machine.IsImage ? "Run in that system"
            : apply ? "Ran"
            : "Runs";
        var lines = diff.Split('\n').SkipWhile(line => line == "").Concat(Steps.Select(step => $"{verb}: {step}"));
        foreach (var line in lines.Concat(Notes))
        {
            output.WriteLine(string.Join('\t', line.Split('\t').Select(Printable.Of)));
        }

        output.WriteLine(
            Files.Count == 0 && (Steps.Count == 0 || machine.IsImage) ? "No file needs a change."
            : !apply ? "Nothing was changed. Add --apply to write this."
            : NeedsReboot == true ? "Applied."
            : "Applied. Check the result with: rasctl doctor --probe"
        );
        if (NeedsReboot == true)
        {
            output.WriteLine("The boot parameters need one reboot. After it, run: rasctl doctor --probe");
        }
    }

    /// <summary>Writes the files, runs the steps and activates kdump. After a failure it takes back what it has done.</summary>
    /// <param name="activate">Gets true when it is called again, for the restored files.</param>
    internal static void Apply(List<FileChange> files, List<SetupStep> steps, Action<bool>? activate)
    {
        Stack<Action> restoreFiles = [];
        List<Action> restoreState = [];
        try
        {
            foreach (var change in files)
            {
                change.Apply();
                restoreFiles.Push(change.Revert);
            }

            foreach (var step in steps)
            {
                if (step.Undo is { } undo)
                {
                    restoreState.Add(() => SystemTool.Run(undo));
                }

                SystemTool.Run(step.Command);
            }

            restoreState.Add(() => activate?.Invoke(true));
            activate?.Invoke(false);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException && restoreFiles.Count > 0)
        {
            var left = restoreFiles.Select(Try).OfType<string>().ToList();
            var outcome =
                left.Count == 0 ? "the previous files are restored" : $"not restored: {string.Join("; ", left)}";
            var failures = restoreState.Select(Try).OfType<string>().Select(why => $"; after that, {why}");
            throw new IOException($"{error.Message.TrimEnd('.')}; {outcome}{string.Concat(failures)}", error);
        }
    }

    private static string? Try(Action action)
    {
        try
        {
            action();
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error.Message;
        }
    }

    private void Activate(bool isRestoring)
    {
        var hasChanged = kdump!.Changes.Count > 0;
        if (!isRestoring || hasChanged)
        {
            machine.Activate(startsKdump || isRestoring ? "restart" : "try-restart", hasChanged);
        }

        if (!isRestoring && startsKdump && machine.RunsSystemd)
        {
            SystemTool.Run(["systemctl", "enable", machine.Unit]);
        }
    }

    private string Json(string diff, bool isApplied) =>
        new KdumpSetupJson(
            isApplied,
            Files.Select(change => change.Path),
            diff,
            Notes,
            NeedsReboot is null ? null : Steps.Select(step => step.ToString()),
            NeedsReboot,
            NeedsReboot is null ? null : ManualParameters
        ).ToJson();
}
