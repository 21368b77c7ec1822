namespace ClusterRas.Protocol;

/// <summary>Receives what happens to a replicated log, with either back end.</summary>
internal interface ILogListener
{
    /// <summary>The <see cref="Entry.UnixMs"/> of an entry that is appended now.</summary>
    long? EntryTime();

    /// <summary>This node appended an entry as leader. Called in log order.</summary>
    void OnAppended(Entry entry);

    /// <summary>Called in log order, once for each entry.</summary>
    void OnCommitted(EquatableArray<Entry> entries);

    /// <summary>A snapshot has replaced the log.</summary>
    void OnRestored(Snapshot snapshot);

    /// <summary>This node has become leader and appended its no-op, or has stepped down.</summary>
    void OnLeadership(bool leads);
}
