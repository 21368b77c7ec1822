namespace ClusterRas.Evidence.Kdump;

/// <summary>The files that make a crash kernel run the notifier.</summary>
public static class CrashNotifierFiles
{
    /// <summary>The notifier, below the installation prefix.</summary>
    public const string Program = "libexec/clusterras/crash-notify";

    /// <summary>The settings that rasd writes to its data directory in each boot.</summary>
    public const string SettingsName = "crash-notify.conf";

    /// <summary>The hook for kdump-tools.</summary>
    public const string ToolsHook = $"{Units}/kdump-tools-dump.service.d/50-clusterras.conf";

    /// <summary>The hook for kdump.conf. It holds this boot's key.</summary>
    public const string ConfHook = "/etc/kdump/pre.d/50-clusterras";

    /// <summary>The same hook where kdump has no pre.d. <see cref="PreHook"/> runs it.</summary>
    public const string ChainedHook = "/etc/kdump/clusterras/notify";

    /// <summary>The value of kdump_pre where kdump has no pre.d.</summary>
    public const string PreHook = "/etc/kdump/clusterras/pre";

    /// <summary>Stands in for <see cref="ChainedHook"/> until there is a key; kdump does not start without the file.</summary>
    public const string EmptyHook = "#!/bin/sh\n# Rewritten in each boot by clusterras-kdump.service.\n";

    /// <summary>The name of the path and service units that write <see cref="ConfHook"/>.</summary>
    public const string RefreshUnit = "clusterras-kdump";

    internal const string Header = "# Written by rasctl kdump setup.";

    private const string Units = "/etc/systemd/system";

    /// <summary>The text of <see cref="PreHook"/>. As with pre.d, the site's hook runs first and decides about the dump.</summary>
    /// <param name="siteHook">The site's own kdump_pre; null: none.</param>
    public static string PreHookText(string? siteHook) =>
        $"""
            #!/bin/sh
            {Header}
            '{(siteHook ?? "true").Replace("'", @"'\''", StringComparison.Ordinal)}'
            status=$?
            {ChainedHook}
            exit $status

            """;

    /// <summary>Paths and contents for kdump-tools, whose crash kernel boots the real root file system.</summary>
    public static (string Path, string Text)[] ForTools(string program, string settings) =>
        [
            (
                ToolsHook,
                $"""
                {Header}
                [Service]
                ExecStartPre=-{program} {settings}

                """
            ),
            (
                $"{Units}/kdump-tools.service.d/50-clusterras.conf",
                $"""
                {Header}
                # A crash before rasd starts must not be reported as one of the previous boot.
                [Service]
                ExecStartPre=-/bin/sh -c 'test -e /proc/vmcore || grep -qsx "boot %b" {settings} || rm -f {settings}'

                """
            ),
        ];

    /// <summary>The same, with the path of the hook that the units write.</summary>
    public static (string Path, string Text)[] ForConf(string program, string settings, string hook) =>
        [
            (
                $"{Units}/{RefreshUnit}.path",
                $"""
                {Header}
                [Unit]
                Description=Watch the settings of the ClusterRas crash-kernel notifier

                [Path]
                PathChanged={settings}

                """
            ),
            (
                $"{Units}/{RefreshUnit}.service",
                $"""
                {Header}
                [Unit]
                Description=Put this boot's ClusterRas key into the kdump initramfs
                Requisite=kdump.service
                After=kdump.service

                [Service]
                ExecStart={Path.GetDirectoryName(program)}/kdump-refresh {settings} {hook}

                """
            ),
            (
                $"{Units}/kdump.service.d/50-clusterras.conf",
                $"""
                {Header}
                [Unit]
                Wants={RefreshUnit}.path {RefreshUnit}.service

                """
            ),
        ];
}
