using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views.Tests;

public sealed class NameTableTests
{
    /// <summary>The core's enumerations that the console shows.</summary>
    private static readonly Type[] ConsoleTypes =
    [
        typeof(CloseReason),
        typeof(EventKind),
        typeof(TopologyFileStatus),
        typeof(GroupCause),
        typeof(HandlerOutcome),
        typeof(NotificationStage),
        typeof(ReleaseOutcome),
        typeof(ReportOrigin),
        typeof(Verdict),
        typeof(Waiter),
    ];

    /// <summary>The page gets these from /api/v1. They share words, such as "failed", so it names the table too.</summary>
    private static readonly Type[] NamedTables =
    [
        typeof(V1.ReportDoor),
        typeof(V1.ReleaseOutcome),
        typeof(V1.HandlerOutcome),
    ];

    /// <summary>The page shows their words as they are, or gets a sentence.</summary>
    private static readonly Type[] UnlabelledTables =
    [
        typeof(V1.GroupCause),
        typeof(V1.CloseReason),
        typeof(V1.Verdict),
        typeof(V1.NoticeMoment),
        typeof(V1.NoticeStage),
    ];

    private static IEnumerable<Type> Tables => NameTables.Rows.Select(row => row.Value.GetType()).Distinct();

    [Fact]
    public void EveryValue_HasARow() =>
        ValuesOf(Tables).Except(NameTables.Rows.Select(row => row.Value)).ShouldBeEmpty();

    [Fact]
    public void EveryValueOfTheCore_FindsTheRowOfItsName()
    {
        Type[] others =
        [
            typeof(NotificationMoment),
            typeof(ConditionClearing),
            typeof(PanicReportingState),
            typeof(CaptureMethod),
            typeof(Views.NodeState),
        ];
        foreach (var value in ValuesOf([.. ConsoleTypes, .. others]))
        {
            var type = value is TopologyFileStatus ? nameof(V1.MapFile) : TableOf(value);
            var row = NameTables.Rows.Where(one => $"{TableOf(one.Value)}.{one.Value}" == $"{type}.{value}");
            EnumNames.Word(value).ShouldBe(row.ShouldHaveSingleItem($"{type}.{value}").Word);
        }
    }

    [Fact]
    public void ValueOfANewerRelease_IsItsNumber_AndATypeWithoutATableIsRefused()
    {
        var kind = (V1.EventKind)99;

        (EnumNames.Word(kind), EnumNames.Text(kind), EnumNames.ConsoleValue(kind)).ShouldBe(("99", "99", "unknown"));
        EnumNames.Word(V1.EventKind.Unspecified).ShouldBe("");
        Should.Throw<ArgumentException>(() => EnumNames.Word(DayOfWeek.Monday));
    }

    [Fact]
    public void RasctlValues() => Verify("rasctl-values", Tables.Where(type => type != typeof(Waiter)), EnumNames.Word);

    [Fact]
    public void ConsoleValues() => Verify("console-values", ConsoleTypes, EnumNames.ConsoleValue);

    [Fact]
    public void LabelsOfThePage_AreGenerated()
    {
        var labels = ValuesOf(Tables.Except(NamedTables).Except(UnlabelledTables))
            .Select(value => (Value: EnumNames.ConsoleValue(value), Text: EnumNames.Text(value)))
            .Concat(NameTables.Attachments.Select(type => (Value: type.Key, type.Value.Text)))
            .Concat(
                ValuesOf([typeof(EventKind)]).Select(kind => (Value: EnumNames.Word(kind), Text: EnumNames.Text(kind)))
            )
            .Concat(
                from value in ValuesOf(NamedTables)
                where EnumNames.Word(value) != EnumNames.Text(value)
                select (Value: $"{TableOf(value)}.{EnumNames.Word(value)}", Text: EnumNames.Text(value))
            )
            .Append((Value: "no_ack", Text: "no ack"))
            .Distinct()
            .ToList();

        labels.CountBy(label => label.Value).Where(same => same.Value > 1).ShouldBeEmpty("one value with two texts");
        var rows = labels
            .Where(label => label.Value != label.Text)
            .Select(label => $"  [\"{label.Value}\", \"{label.Text}\"],");
        $$"""
            // Display text for the API's enumerated values, which stay stable for scripts.
            // Generated from src/Views/NameTables.cs by CLUSTERRAS_REWRITE_GOLDENS=1 ./x test views. Do not edit.
            const labels = new Map([
            {{string.Join('\n', rows)}}
            ]);

            /** @type {(value: string, table?: "ReportDoor" | "ReleaseOutcome" | "HandlerOutcome") => string} */
            export const label = (value, table) => labels.get(table ? `${table}.${value}` : value) ?? value;

            """.ShouldMatchFile("../../src/Console/web/labels.js");
    }

    // The golden files and the console name some tables differently from their C# types.
    private static string TableOf(Enum value) =>
        value switch
        {
            Protocol.NotificationMoment => "NoticeMoment",
            Protocol.NotificationStage => "NoticeStage",
            Protocol.ReportOrigin => "ReportDoor",
            Protocol.TopologyFileStatus => "FileStanding",
            _ => value.GetType().Name,
        };

    private static IEnumerable<Enum> ValuesOf(IEnumerable<Type> types) =>
        types
            .SelectMany(type => Enum.GetValues(type).Cast<Enum>())
            .Where(value => $"{value}" is not ("None" or "Unspecified"));

    private static void Verify(string golden, IEnumerable<Type> types, Func<Enum, string> name)
    {
        var lines = ValuesOf(types).Select(value => $"{TableOf(value)}.{value}: {name(value)}\n");
        string.Concat(lines.Order(StringComparer.Ordinal)).ShouldMatchFile($"goldens/{golden}.txt");
    }
}
