using ClusterRas.Storage;

namespace ClusterRas.Node;

/// <summary>The log lines of what was found when the ledger was opened.</summary>
internal static partial class LedgerLines
{
    public static void LedgerOpened(this ILogger log, LedgerOpening opening)
    {
        foreach (var note in opening.Notes)
        {
            log.LedgerNote(note);
        }

        if (opening.Condition == LedgerCondition.TreatedAsWiped)
        {
            log.LedgerWiped(opening.Reason, opening.SetAside ?? "nowhere");
        }
    }

    /// <summary group="Disk and ledger">The data directory is in memory, so this node votes only while no node with a
    /// disk can.</summary>
    /// <remarks>Nothing on a diskless node. Otherwise move the data directory to a disk.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "ledger.volatile",
        Message = "{Folder} is on {Storage} and is lost at a reboot, so this node votes only while no node with a disk can"
    )]
    public static partial void LedgerVolatile(this ILogger log, string folder, string storage);

    /// <summary group="Disk and ledger">rasctl ledger restore has replaced this server's data.</summary>
    /// <remarks>Delete the folder once you no longer need it.</remarks>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "ledger.restored",
        Message = "Restarted for a restore; the former data is kept in {SetAside}"
    )]
    public static partial void LedgerRestored(this ILogger log, string setAside);

    /// <summary group="Disk and ledger">rasd found something unusual while opening the ledger.</summary>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "ledger.note", Message = "Ledger: {Note}")]
    public static partial void LedgerNote(this ILogger log, string note);

    /// <summary group="Disk and ledger">The ledger failed its integrity checks and was moved aside. This node copies
    /// the data from its peers, or waits for a restore if none has it.</summary>
    /// <remarks>Keep the old files, check the disk and file system, and run rasctl health.</remarks>
    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "ledger.wiped",
        Message = "The ledger is damaged: {Reason}. Waiting for a copy from the cluster or a restore; the old files are kept in {SetAside}"
    )]
    public static partial void LedgerWiped(this ILogger log, string reason, string setAside);
}
