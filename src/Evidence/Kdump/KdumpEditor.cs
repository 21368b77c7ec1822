namespace ClusterRas.Evidence.Kdump;

/// <summary>Edits a kdump configuration so that the edit can be undone without a backup, keeping later changes by others.</summary>
/// <remarks>Our settings form one marked block at the end. Directives that would conflict are commented out with a mark.</remarks>
public static class KdumpEditor
{
    private const string Begin = "# BEGIN rasctl kdump setup";
    private const string End = "# END rasctl kdump setup";
    private const string Disabled = "#rasctl# ";

    /// <summary>The text without our changes.</summary>
    /// <exception cref="FormatException">The markers are damaged.</exception>
    public static string Undo(string text) =>
        Split(text) is var (original, _) && original.SequenceEqual(Lines(text)) ? text : Join(original);

    /// <summary>Edits /etc/default/kdump-tools, where the last assignment wins.</summary>
    /// <param name="target">Null keeps the present one.</param>
    /// <exception cref="FormatException">The result would not be valid.</exception>
    public static string EditTools(string text, KdumpTarget? target, string? sshKey)
    {
        var (original, block) = Split(text);
        Set("USE_KDUMP", "1");
        if (target is not null)
        {
            // kdump-tools dumps to every target that is set. For NFS, KDUMP_COREDIR is only the mount point.
            Set("KDUMP_COREDIR", target.Kind == KdumpTargetKind.Nfs ? KdumpConfig.DefaultDirectory : target.Path);
            Set("NFS", target.Kind == KdumpTargetKind.Nfs ? target.Location : "");
            Set("SSH", target.Kind == KdumpTargetKind.Ssh ? target.Location : "");
            Set("FTP", "");
            // The default is the last IPv4 address of any interface, which the topology may not know.
            Set("HOSTTAG", "hostname");
            Set("KDUMP_DUMP_DMESG", "1");
        }

        if (sshKey is not null)
        {
            Set("SSH_KEY", sshKey);
        }

        RequireValid(KdumpToolsReader.Parse(text));
        return Join([.. original, Begin, .. block, End]);

        void Set(string name, string value) => Replace(block, $"{name}=", value is "1" ? value : $"\"{value}\"");
    }

    /// <summary>Edits /etc/kdump.conf, where a repeated directive is an error.</summary>
    /// <param name="target">Null keeps the present one.</param>
    /// <param name="notifier">The program to put into the initramfs; null: none.</param>
    /// <exception cref="FormatException">The result would not be valid.</exception>
    public static string EditConf(string text, KdumpTarget? target, string? sshKey, string? notifier)
    {
        var (original, block) = Split(text);
        var before = KdumpConfReader.Parse(Join(original));
        if (target is not null)
        {
            Set("nfs", target.Kind == KdumpTargetKind.Nfs ? target.Location : null);
            Set("ssh", target.Kind == KdumpTargetKind.Ssh ? target.Location : null);
            Set("path", target.Path);
            Set("core_collector", CollectorFor(target.Kind, before["core_collector"]));
        }

        if (sshKey is not null)
        {
            Set("sshkey", sshKey);
        }

        var programs = before.Settings.Where(setting => setting.Name == "extra_bins").Select(setting => setting.Value);
        Set("extra_bins", notifier is null ? null : string.Join(' ', programs.Append(notifier)));
        var ours = KdumpConfReader.Parse(Join(block));
        foreach (var setting in before.Settings)
        {
            if (ours[KdumpConfReader.IsTarget(setting.Name) ? "path" : setting.Name] is not null)
            {
                original[setting.Line - 1] = Disabled + original[setting.Line - 1];
            }
        }

        if (target is not null && KdumpConfReader.Parse(Join(original)).Target.Kind != KdumpTargetKind.Local)
        {
            throw new FormatException("dracut_args sets the target with --mount; remove that first");
        }

        var result = Join(block.Count == 0 ? original : [.. original, Begin, .. block, End]);
        RequireValid(KdumpConfReader.Parse(result));
        return result;

        void Set(string name, string? value) => Replace(block, $"{name} ", value);
    }

    /// <summary>makedumpfile needs -F exactly when it writes to a pipe. Null: the present collector fits.</summary>
    private static string? CollectorFor(KdumpTargetKind kind, string? present)
    {
        var words = present?.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) ?? [];
        var isPipe = kind == KdumpTargetKind.Ssh;
        return Path.GetFileName(words.FirstOrDefault()) switch
        {
            "makedumpfile" when words.Contains("-F") != isPipe => string.Join(
                ' ',
                isPipe ? words.Append("-F") : words.Where(word => word != "-F")
            ),
            "scp" or "cat" when !isPipe => "cp",
            "cp" when isPipe => "scp",
            _ => null,
        };
    }

    private static void Replace(List<string> block, string prefix, string? value)
    {
        block.RemoveAll(line => line.StartsWith(prefix, StringComparison.Ordinal));
        if (value is not null)
        {
            block.Add(prefix + value);
        }

        block.Sort(StringComparer.Ordinal);
    }

    private static void RequireValid(KdumpConfig config)
    {
        if (config.Problems.FirstOrDefault(problem => problem.IsError) is { } problem)
        {
            throw new FormatException($"line {problem.Line}: {problem.Message}; correct it first");
        }
    }

    private static (List<string> Original, List<string> Block) Split(string text)
    {
        List<string> original = [],
            block = [];
        var isInside = false;
        foreach (var (index, line) in Lines(text).Index())
        {
            if (line.Trim() is Begin or End)
            {
                isInside =
                    line.Trim() == (isInside ? End : Begin)
                        ? !isInside
                        : throw new FormatException(
                            $"line {index + 1}: expected \"{(isInside ? End : Begin)}\" before it"
                        );
            }
            else if (isInside)
            {
                block.Add(line.Trim());
            }
            else
            {
                original.Add(line.StartsWith(Disabled, StringComparison.Ordinal) ? line[Disabled.Length..] : line);
            }
        }

        return isInside ? throw new FormatException($"the line \"{End}\" is missing; restore it") : (original, block);
    }

    // kdump's shell scripts accept neither a byte order mark nor carriage returns, so an edit drops them.
    private static IEnumerable<string> Lines(string text) =>
        text.TrimStart('\uFEFF')
            .Split('\n')
            .SkipLast(text is "" or [.., '\n'] ? 1 : 0)
            .Select(line => line.TrimEnd('\r'));

    private static string Join(List<string> lines) => string.Concat(lines.Select(line => line + "\n"));
}
