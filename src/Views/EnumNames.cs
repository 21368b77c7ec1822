using System.Globalization;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views;

/// <summary>Looks up a value of the API, or the core's value that it stands for, in <see cref="NameTables"/>.</summary>
public static class EnumNames
{
    private static readonly Dictionary<Enum, NameRow> Rows = NameTables.Rows.ToDictionary(static row => row.Value);

    /// <summary>For programs. Empty if it is not set; the number if only a newer release knows it.</summary>
    public static string Word<T>(T value)
        where T : Enum => RowOf(value).Word;

    /// <summary>For people; "?" if it is not set.</summary>
    public static string Text<T>(T value)
        where T : Enum => RowOf(value).Text ?? Word(value).Replace('_', ' ');

    /// <summary>For people, where they can type it into a filter: the word, but "unresponsive" for "silent".</summary>
    public static string Keyword<T>(T value)
        where T : Enum => Word(value) == "silent" ? Text(value) : Word(value);

    /// <summary>For the console's JSON, metrics and traces.</summary>
    public static string ConsoleValue<T>(T value)
        where T : Enum => RowOf(value).Console ?? Text(value);

    /// <summary>For people, from the word of an event kind.</summary>
    public static string KindText(string word) => Fabric.IncidentNames.Kind(word)?.Text ?? word;

    /// <summary>The row of a value, or a stand-in if it has none.</summary>
    private static NameRow RowOf(Enum value)
    {
        var api = ApiValueOf(value);
        if (Rows.TryGetValue(api, out var row))
        {
            return row;
        }

        if (!Rows.Keys.Any(known => known.GetType() == api.GetType()))
        {
            throw new ArgumentException($"{value.GetType()} has no table", nameof(value));
        }

        var number = Convert.ToInt32(api, CultureInfo.InvariantCulture);
        return number == 0 ? new(api, "", "?", "unknown") : new(api, $"{number}", Console: "unknown");
    }

    private static Enum ApiValueOf(Enum value) =>
        value switch
        {
            EventKind kind => (V1.EventKind)kind,
            CloseReason reason => (V1.CloseReason)reason,
            ReportOrigin origin => (V1.ReportDoor)origin,
            Verdict verdict => (V1.Verdict)verdict,
            ReleaseOutcome outcome => (V1.ReleaseOutcome)outcome,
            HandlerOutcome outcome => (V1.HandlerOutcome)outcome,
            NotificationMoment moment => (V1.NoticeMoment)moment,
            NotificationStage stage => (V1.NoticeStage)stage,
            JoinRefusalCause cause => (V1.JoinRefusalCause)cause,
            GroupCause cause => (V1.GroupCause)cause,
            ConditionClearing clearing => (V1.ConditionClearing)clearing,
            PanicReportingState state => (V1.PanicReportingState)state,
            CaptureMethod method => (V1.CaptureMethod)method,
            Views.NodeState state => (V1.NodeState)state,
            TopologyFileStatus file => (V1.MapFile)((int)file + 1),
            _ => value,
        };
}
