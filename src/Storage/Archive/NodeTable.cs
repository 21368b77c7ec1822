using ClusterRas.Fabric;
using ClusterRas.Protocol;
using ClusterRas.Storage.Sqlite;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Storage.Archive;

/// <summary>What the archive knows of each node when an incident opens: its name, its last two boots and its maintenance.</summary>
internal sealed class NodeTable(SqliteConnection database)
{
    private const int AllNodes = -1;

    /// <summary>The registrations and descriptions of its last two boots, in log order. None if the row is damaged.</summary>
    public List<Entry> BootsOf(NodeId node) =>
        database
            .Statement("SELECT entries FROM nodes WHERE id = ?1")
            .Bind(1, node.Value)
            .First(static row => RowDecoder.BootsOfNode(row.Blob(0)))
        ?? [];

    public bool IsInMaintenance(NodeId node, long unixMs) =>
        database
            .Statement("SELECT 1 FROM maintenance WHERE node IN (?1, ?2) AND until_ms > ?3")
            .Bind(1, node.Value)
            .Bind(2, AllNodes)
            .Bind(3, unixMs)
            .Number()
            is not null;

    /// <returns>False: it registers the boot that is registered already, and so changes no incident.</returns>
    public bool Apply(Entry entry)
    {
        switch (entry.Payload)
        {
            case EntryPayload.Joined joined:
                var before = BootsOf(joined.Node);
                var current = before.FindLastIndex(static one => one.Payload is EntryPayload.Joined);
                if (current >= 0 && ((EntryPayload.Joined)before[current].Payload).Boot == joined.Boot)
                {
                    return false;
                }

                PutBoots(joined.Node, [.. before.Skip(current), entry]);
                break;
            case EntryPayload.BootDescribed described:
                var boots = BootsOf(described.Node);
                boots.RemoveAll(one => (one.Payload as EntryPayload.BootDescribed)?.Boot == described.Boot);
                PutBoots(described.Node, [.. boots, entry]);
                break;
            case EntryPayload.AgentRegistered registered:
                PutName(registered.Node, registered.Name, entry.Index);
                break;
            case EntryPayload.NodesDeclared declared:
                foreach (var (id, node) in declared.Ids().Zip(declared.Nodes))
                {
                    PutName(id, node.Name, entry.Index);
                }

                break;
            default:
                ApplyMaintenance(entry);
                break;
        }

        return true;
    }

    public void ApplyMaintenance(Entry entry)
    {
        if (entry.Payload is EntryPayload.Unmuted { Nodes.Count: > 0 } part)
        {
            foreach (var node in part.Nodes)
            {
                database
                    .Statement("DELETE FROM maintenance WHERE node = ?1 AND mute = ?2")
                    .Bind(1, node.Value)
                    .Bind(2, part.Mute.Value)
                    .Run();
            }
        }
        else if (entry.Payload is EntryPayload.Unmuted unmuted)
        {
            database.Statement("DELETE FROM maintenance WHERE mute = ?1").Bind(1, unmuted.Mute.Value).Run();
        }
        else if (entry.Payload is EntryPayload.Muted { IsMaintenance: true } muted)
        {
            foreach (var node in muted.AllNodes.Select(static node => node.Value).DefaultIfEmpty(AllNodes))
            {
                database
                    .Statement("INSERT OR REPLACE INTO maintenance VALUES(?1, ?2, ?3)")
                    .Bind(1, node)
                    .Bind(2, entry.Index.Value)
                    .Bind(3, muted.UntilUnixMs)
                    .Run();
            }
        }
    }

    public void Put(V1.ArchivedNode node) =>
        database
            .Statement("INSERT OR REPLACE INTO nodes VALUES(?1, ?2, ?3, ?4)")
            .Bind(1, node.Node)
            .Bind(2, node.Name)
            .Bind(3, node.ChangedIndex)
            .Bind(4, node.Entries.Span)
            .Run();

    /// <summary>Forgets boots and maintenance, which a snapshot's entries then bring back. The names of removed agents stay.</summary>
    public void Reset() => database.Execute("UPDATE nodes SET entries = x''; DELETE FROM maintenance");

    private void PutBoots(NodeId node, List<Entry> entries) =>
        database
            .Statement(
                "INSERT INTO nodes(id, changed, entries) VALUES(?1, ?2, ?3) "
                    + "ON CONFLICT DO UPDATE SET changed = max(changed, ?2), entries = ?3"
            )
            .Bind(1, node.Value)
            .Bind(2, entries[^1].Index.Value)
            .Bind(3, HistoryMessages.Encode(entries))
            .Run();

    private void PutName(NodeId node, string name, LogIndex index) =>
        database
            .Statement(
                "INSERT INTO nodes(id, changed, name) VALUES(?1, ?2, ?3) "
                    + "ON CONFLICT DO UPDATE SET changed = max(changed, ?2), name = ?3"
            )
            .Bind(1, node.Value)
            .Bind(2, index.Value)
            .Bind(3, name)
            .Run();
}
