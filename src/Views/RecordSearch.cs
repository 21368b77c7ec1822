using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>Applies a <see cref="Search"/> to incidents and audit entries. Labels are those that the nodes have now.</summary>
public sealed class RecordSearch(Search search, NodeStatus status, StatusView names)
{
    public bool Matches(Incident incident)
    {
        var account = new IncidentAccount(names.Of(incident, status.State.KnownIssues), static (_, name) => name);
        var one = account.Incident;
        return Matches(
            [incident.Victim],
            [
                account.Title,
                account.Ending,
                EnumNames.Text(one.Kind),
                one.Message,
                one.Cause,
                one.Signature,
                one.Condition?.Subject,
                one.Condition?.Reason,
                one.KnownIssue,
                one.Owner,
                .. one.Notes.Select(static note => note.Text),
            ],
            [
                $"{one.Id}",
                EnumNames.Word(one.Kind),
                EnumNames.Word(one.State),
                EnumNames.Word(account.Severity),
                TriageView.StateOf(one.Issue, one.KnownIssue),
            ]
        );
    }

    public bool Matches(Entry entry, AuditRows rows)
    {
        var auditEntry = rows.Of(entry);
        return Matches(
            [.. rows.NodesOf(entry)],
            [AuditText.Sentence(auditEntry), auditEntry.By, auditEntry.Why],
            [$"{auditEntry.LogIndex}", AuditView.Word(auditEntry)]
        );
    }

    private bool Matches(NodeId[] nodes, string?[] texts, string[] keywords) =>
        search.Matches(
            nodes.Select(names.Name),
            nodes.SelectMany(node => status.Nodes.LabelsOf(node)).Select(static label => (label.Key, label.Value)),
            texts,
            keywords
        );
}
