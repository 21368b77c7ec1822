namespace ClusterRas.Options;

/// <summary>The node options of the daily backup.</summary>
public static class BackupOptions
{
    public static readonly ValueOption<string?> BackupDir = new NodeOption(
        "backup_dir",
        "--backup-dir DIR",
        "an existing directory in which this server saves a backup every day",
        "the path of a directory, best on another machine or disk",
        "none",
        "\"/mnt/backups\"",
        "without a backup, the loss of all servers' disks loses every incident and quarantine"
    ).AsOptional(NodeOptionKind.Path, Declare.NotEmpty);

    public static readonly ValueOption<int> BackupKeep = Declare.Number(
        "backup_keep",
        "--backup-keep N",
        "how many complete daily backups this server keeps",
        (1, 3650),
        7,
        "older backups are deleted"
    );
}
