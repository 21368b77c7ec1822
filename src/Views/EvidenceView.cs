using ClusterRas.Codec;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>An incident's attachments and diagnosis in the API.</summary>
public static class EvidenceView
{
    public static void Write(Incident incident, V1.Incident view)
    {
        var diagnosis = Diagnosis.Of(incident);
        view.Cause = diagnosis.Cause;
        view.CauseSource = diagnosis.CauseSource;
        view.CauseUnauthenticated = diagnosis.IsUnauthenticated;
        view.Signature = diagnosis.Signature;
        view.Dumping = diagnosis.IsDumping;
        view.UnauthenticatedPanic = incident.IsUnauthenticatedPanic();
        view.Attachments.Add(
            incident.Attachments.Select(record => AttachmentEntries.Write(record.Attachment)).OrderBy(one => one.UnixMs)
        );
        view.Missing.Add(
            MissingEvidence.Of(incident).Select(one => new V1.MissingEvidence { Type = one.Type, Hint = one.Hint })
        );
    }

    /// <summary><c>all on kernel 6.1.0-18 and model R650</c>; empty: the crashes share neither.</summary>
    public static string Shared(string kernel, string model) =>
        (kernel, model) switch
        {
            ("", "") => "",
            (_, "") => $"all on kernel {kernel}",
            ("", _) => $"all on model {model}",
            _ => $"all on kernel {kernel} and model {model}",
        };

    /// <summary>The times and log indexes that only a timeline needs.</summary>
    private static void WriteEntries(Incident incident, V1.Incident view)
    {
        var entries = incident.Reports.Select(one => one.Index).Concat(incident.Releases.Select(one => one.Index));
        foreach (var index in entries.Concat([incident.Id.Index, incident.Silence?.Index ?? incident.Id.Index]))
        {
            if (incident.TimeOf(index) is { } time)
            {
                view.EntryUnixMs[(ulong)index.Value] = (ulong)time;
            }
        }

        view.AttachmentLogIndexes.Add(
            incident.Attachments.OrderBy(one => (ulong)one.Attachment.UnixMs).Select(one => (ulong)one.Index.Value)
        );
    }

    /// <summary>What needs the rest of the record, and is too costly for a list.</summary>
    public static void WriteContext(NodeStatus status, IncidentContext context, V1.Incident view, StatusView names)
    {
        var (incident, group) = (context.Incident, context.Group);
        WriteEntries(incident, view);
        (view.NextStep, view.NextCommand) = NextStep.Of(status.State, incident, names.Name(incident.Victim), group);
        view.Workloads = WorkloadView.Of(incident, context.Repeat);
        view.PrecedingConditions.Add(context.Preceding.Select(ConditionMessages.Of));
        view.ConditionRecord = incident.Condition is { } own ? ConditionMessages.Of(own) : null;
        view.SameCrash = group is null ? null : Of(group, names);
        if (context.Boot is { } boot)
        {
            view.BootDetails = BootEntries.Write(boot.Details with { SystemUuid = "" }, boot.UptimeMsAt(incident));
        }

        foreach (var (report, shown) in incident.Reports.Zip(view.Reports))
        {
            foreach (var (link, count) in status.Frames.GetValueOrDefault(report.Report.Id)?.AsEnumerable() ?? [])
            {
                shown.Copies.Add(
                    new V1.ReportCopies
                    {
                        ByNodeName = names.Name(link.Peer),
                        Die = (uint)link.Die.Value,
                        Count = (uint)count,
                    }
                );
            }
        }
    }

    public static V1.CrashGroup Of(CrashGroup group, StatusView names) =>
        new()
        {
            Count = (uint)group.Count,
            NodeNames = { group.Nodes.Select(names.Name) },
            Incidents = { group.Newest.Select(id => (ulong)id.Index.Value) },
            Kernel = group.Kernel,
            Model = group.Model,
        };
}
