using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Codec;

/// <summary>Notes on outages and the scheduler's states as generated messages and back.</summary>
internal static class OutageEntries
{
    public static V1.OutageNote Write(OutageNote note) => new() { Kind = (uint)note.Kind, Text = note.Text };

    public static OutageNote Read(V1.OutageNote? wire, ref FieldCheck check)
    {
        var note = new OutageNote((NoteKind)(wire?.Kind ?? 0), wire?.Text ?? "");
        if (wire is null || !note.IsValid)
        {
            check.Refuse("a note on an outage is missing or out of range");
        }

        return note;
    }

    public static EquatableArray<OutageNote> Notes(V1.Order wire, ref FieldCheck check)
    {
        var notes = new OutageNote[
            check.Fits(wire.Notes.Count, OutageNote.PerOrderMax, "notes") ? wire.Notes.Count : 0
        ];
        for (var at = 0; at < notes.Length; at++)
        {
            notes[at] = Read(wire.Notes[at], ref check);
        }

        return [.. notes];
    }

    public static V1.Noted Write(EntryPayload.Noted noted) =>
        new()
        {
            Incident = (ulong)noted.Incident.Index.Value,
            Note = Write(noted.Note),
            By = noted.By,
            Order = (ulong)noted.Order.Value,
        };

    public static EntryPayload.Noted Read(V1.Noted wire, ref FieldCheck check) =>
        new(
            check.Incident(wire.Incident),
            Read(wire.Note, ref check),
            check.Text(wire.By, "by"),
            check.Index(wire.Order, "order")
        );

    public static V1.SchedulerSeen Write(EntryPayload.SchedulerSeen seen) =>
        new()
        {
            Node = (uint)seen.Node.Value,
            Incident = (ulong)(seen.Incident?.Index.Value ?? 0),
            Hold = (uint)seen.State.Hold,
            State = seen.State.State,
            WaitsFor = (V1.OutageWait)seen.State.WaitsFor,
            Detail = seen.State.Detail,
            Command = seen.State.Command,
        };

    public static EntryPayload.SchedulerSeen Read(V1.SchedulerSeen wire, ref FieldCheck check)
    {
        if (!Enum.IsDefined((SchedulerHold)wire.Hold) || !Enum.IsDefined(wire.WaitsFor))
        {
            check.Refuse("a node's state in the scheduler is out of range");
        }

        var state = new SchedulerState(
            (SchedulerHold)wire.Hold,
            check.Text(wire.State, "state"),
            (OutageWait)wire.WaitsFor,
            check.Text(wire.Detail, "detail"),
            check.Text(wire.Command, "command")
        );
        return new(
            check.Monitored(true, wire.Node, "node"),
            wire.Incident == 0 ? null : check.Incident(wire.Incident),
            state
        );
    }
}
