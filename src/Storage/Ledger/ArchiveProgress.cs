namespace ClusterRas.Storage;

/// <summary>Tells the ledger what the archive has, so that no entry leaves the log too early. Thread-safe.</summary>
public sealed class ArchiveProgress
{
    private long index;
    private bool isMigrated;

    /// <summary>The last entry that the archive has durably; 0: none, or not known yet.</summary>
    public long Index
    {
        get => Volatile.Read(ref index);
        set => Volatile.Write(ref index, value);
    }

    /// <summary>The archive has the incident tables of releases up to 0.4.0, and the next snapshot drops them.</summary>
    /// <remarks>Those releases cannot run on a ledger without them, so this must wait until a rollback is ruled out.</remarks>
    public bool IsMigrated
    {
        get => Volatile.Read(ref isMigrated);
        set => Volatile.Write(ref isMigrated, value);
    }
}
