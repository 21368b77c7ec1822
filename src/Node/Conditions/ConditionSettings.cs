using System.Collections.Immutable;
using ClusterRas.Fabric;
using ClusterRas.Options;

namespace ClusterRas.Node.Conditions;

/// <summary>The validated values of <see cref="ConditionOptions"/>.</summary>
/// <remarks>A missing program is a failed check, not a reason to stop: its mount may be the very thing that is broken.</remarks>
internal sealed record ConditionSettings(ImmutableArray<CheckSetting> Checks, ImmutableArray<WatchedProcess> Processes)
{
    public static ConditionSettings Read(RawOptions raw, List<string> problems)
    {
        var option = ConditionOptions.Processes;
        problems.AddRange(
            from text in raw.Flags.GetValueOrDefault(option.Name, [])
            where WatchedProcess.Parse(text) is null
            select $"{option.Flag} {Spelling.Shown(text)}: expected {option.Expected}"
        );
        return new(
            raw.Flags.TryGetValue(ConditionOptions.Checks.Name, out var flags)
                ? ReadFlags(flags, problems)
                :
                [
                    .. (raw.File?.Checks ?? []).Select(one =>
                        Rooted(one.Value, Path.GetDirectoryName(one.At.Text.Path))
                    ),
                ],
            [.. raw.List(option.Name).Select(WatchedProcess.Parse).OfType<WatchedProcess>()]
        );
    }

    private static ImmutableArray<CheckSetting> ReadFlags(ImmutableArray<string> flags, List<string> problems)
    {
        List<CheckSetting> checks = [];
        foreach (var flag in flags)
        {
            var where = $"{ConditionOptions.Checks.Flag} {Spelling.Shown(flag)}";
            if (
                flag.Split('=', 2) is not [var name, var line]
                || !DnsLabel.IsValid(name)
                || line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [_, ..] command
            )
            {
                problems.Add($"{where}: expected NAME=PROGRAM [ARG...], where NAME is {DnsLabel.Form}");
            }
            else if (checks.Count == CheckSetting.CountMax || checks.Exists(check => check.Name == name))
            {
                problems.Add($"{where}: expected up to {CheckSetting.CountMax} checks with distinct names");
            }
            else
            {
                checks.Add(Rooted(new(name, [.. command]), directory: null));
            }
        }

        return [.. checks];
    }

    private static CheckSetting Rooted(CheckSetting check, string? directory) =>
        check with
        {
            Command = check.Command.SetItem(0, Path.GetFullPath(Path.Combine(directory ?? "", check.Command[0]))),
        };
}
