using ClusterRas.Evidence.ConmanFiles;

namespace ClusterRas.Ctl.ConmanSetup;

/// <summary>One result of <c>console check</c>. Every kind but "warning" fails the check.</summary>
internal sealed record ConsoleFinding(string Kind, string Console, string Where, string Message)
{
    public bool IsError => Kind != "warning";
}

/// <summary>What a set of conman.conf files shows without asking their daemons.</summary>
internal static class ConsoleFindings
{
    public static IEnumerable<ConsoleFinding> Of(List<(string Path, ConmanConf Conf)> files)
    {
        var first = new Dictionary<(string, string), string>();
        foreach (var (path, conf) in files)
        {
            foreach (var problem in conf.Problems)
            {
                yield return new(
                    problem.IsError ? "invalid" : "warning",
                    "",
                    $"{path}:{problem.Line}",
                    problem.Message
                );
            }

            if (conf.Consoles.Count == 0)
            {
                yield return new("invalid", "", path, "it has no console, so conmand does not start");
            }

            if (Repeat("port", $"{conf.Port}", path) is { } port)
            {
                yield return new("doubled", "", path, port);
            }

            if (conf.IsLoopback != true)
            {
                yield return new("warning", "", path, "conmand has no authentication; set SERVER loopback=on");
            }

            if (
                conf.Consoles.Any(console => console.Login.HasSecret)
                && !OperatingSystem.IsWindows()
                && File.GetUnixFileMode(path).HasFlag(UnixFileMode.OtherRead)
            )
            {
                yield return new("warning", "", path, "every user can read its BMC passwords; chmod 600 it");
            }

            foreach (var console in conf.Consoles)
            {
                var where = $"{path}:{console.Line}";
                if (
                    (
                        Repeat("name", console.Name, where)
                        ?? Repeat("device", console.Resource, where)
                        ?? Repeat("log", console.LogPath, where)
                    ) is
                    { } repeat
                )
                {
                    yield return new("doubled", console.Name, where, repeat);
                }

                if (console.LogPath is null)
                {
                    yield return new("warning", console.Name, where, "not logged; put GLOBAL log=\"%N.log\" before it");
                }

                if (console.Kind == ConmanDeviceKind.Unix)
                {
                    yield return new(
                        "warning",
                        console.Name,
                        where,
                        "a Unix socket carries no break; SysRq needs telnet"
                    );
                }
            }
        }

        string? Repeat(string what, string? value, string where) =>
            value is null || first.TryAdd((what, value), where) ? null : $"same {what} as {first[(what, value)]}";
    }
}
