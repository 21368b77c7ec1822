using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.Kdump;

/// <summary>Edits a kdump configuration so that the edit can be undone without a backup, keeping later changes by others.</summary>
/// <remarks>Our settings form one marked block at the end. Directives that would conflict are commented out with a mark.</remarks>
public static partial class KdumpEditor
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

    /// <summary>The same, for a distribution's kdump scripts; null: upstream's.</summary>
    public static string EditConf(
        string text,
        KdumpTarget? target,
        string? sshKey,
        string? notifier,
        KdumpScripts? scripts
    )
    {
        scripts ??= KdumpScripts.Upstream;
        var (original, block) = Split(text);
        var before = KdumpConfReader.Parse(Join(original));
        if (target is not null)
        {
            Set("nfs", target.Kind == KdumpTargetKind.Nfs ? target.Location : null);
            Set("ssh", target.Kind == KdumpTargetKind.Ssh ? target.Location : null);
            Set("path", target.Path);
            var collector = KdumpConfReader.Parse(Join(block))["core_collector"] ?? before["core_collector"];
            collector = CollectorFor(target.Kind, collector) ?? collector;
            Set("core_collector", collector == before["core_collector"] ? null : collector);
        }

        if (sshKey is not null)
        {
            Set("sshkey", sshKey);
        }

        var isChained = notifier is not null && !scripts.RunsHookDirectories;
        if (isChained && before["kdump_pre"] == CrashNotifierFiles.PreHook)
        {
            throw new FormatException(
                $"kdump_pre names {CrashNotifierFiles.PreHook}, which would run itself; remove that line"
            );
        }

        string?[] hooks = isChained ? [before["kdump_pre"], CrashNotifierFiles.ChainedHook] : [];
        Set(
            "extra_bins",
            notifier is null
                ? null
                : string.Join(' ', before.ExtraPrograms.Concat(hooks).Append(notifier).OfType<string>())
        );
        Set("kdump_pre", isChained ? CrashNotifierFiles.PreHook : null);
        var result = DisableReplaced(original, block);
        if (target is not null && KdumpConfReader.Parse(Join(original)).Target.Kind != KdumpTargetKind.Local)
        {
            throw new FormatException("dracut_args sets the target with --mount; remove that first");
        }

        RequireValid(KdumpConfReader.Parse(result, scripts));
        return result;

        void Set(string name, string? value) => Replace(block, $"{name} ", value);
    }

    /// <summary>Sets makedumpfile's dump level to 31 in an edited text. Other collectors and computed values stay.</summary>
    /// <param name="isTools">The text is /etc/default/kdump-tools.</param>
    public static string FilterPages(string text, bool isTools)
    {
        var config = isTools ? KdumpToolsReader.Parse(text) : KdumpConfReader.Parse(text);
        var name = isTools ? "MAKEDUMP_ARGS" : "core_collector";
        if (config[name] is not { } value || !PlainMakedumpfile().IsMatch(config.Collector))
        {
            return text;
        }

        var filtered = DumpLevel().IsMatch(value) ? DumpLevel().Replace(value, "31") : $"{value} -d 31";
        if (filtered == value)
        {
            return text;
        }

        var (original, block) = Split(text);
        Replace(block, isTools ? $"{name}=" : $"{name} ", isTools ? $"\"{filtered}\"" : filtered);
        return isTools ? Join([.. original, Begin, .. block, End]) : DisableReplaced(original, block);
    }

    /// <summary>kdump.conf with the block at its end, and without the directives that the block replaces.</summary>
    private static string DisableReplaced(List<string> original, List<string> block)
    {
        var ours = KdumpConfReader.Parse(Join(block));
        foreach (var setting in KdumpConfReader.Parse(Join(original)).Settings)
        {
            if (ours[KdumpConfReader.IsTarget(setting.Name) ? "path" : setting.Name] is not null)
            {
                original[setting.Line - 1] = Disabled + original[setting.Line - 1];
            }
        }

        return Join(block.Count == 0 ? original : [.. original, Begin, .. block, End]);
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

    [GeneratedRegex(@"^([\w/]*/)?makedumpfile([ \t][\w \t,./=-]*)?\z")]
    private static partial Regex PlainMakedumpfile();

    [GeneratedRegex(@"(?<=(^|\s)-[clpzEFXef]*d\s*)[0-9]+(,[0-9]+)*")]
    private static partial Regex DumpLevel();
}
