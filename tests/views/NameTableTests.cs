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
        typeof(FileStanding),
        typeof(GroupCause),
        typeof(HandlerOutcome),
        typeof(NoticeStage),
        typeof(ReleaseOutcome),
        typeof(ReportDoor),
        typeof(Verdict),
        typeof(Waiter),
    ];

    /// <summary>Values of the console's JSON that belong to no enumeration: members, rails and timeline steps.</summary>
    private static readonly (string Value, string Text)[] OtherLabels =
    [
        ("told", "reported down"),
        ("heard", "up"),
        ("not heard", "down"),
        ("never", "no contact yet"),
        ("itself", "this node"),
        ("word", "report"),
        ("end", "closed"),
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
            typeof(NoticeMoment),
            typeof(ConditionClearing),
            typeof(PanicReportingState),
            typeof(Views.NodeState),
        ];
        foreach (var value in ValuesOf([.. ConsoleTypes, .. others]))
        {
            var type = value is FileStanding ? nameof(V1.MapFile) : value.GetType().Name;
            var row = NameTables.Rows.Where(one => $"{one.Value.GetType().Name}.{one.Value}" == $"{type}.{value}");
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
        // The console's value of a voter change is a sentence, which the page shows as it is.
        var labels = ValuesOf(Tables.Where(type => type != typeof(V1.GroupCause)))
            .Select(value => (Value: EnumNames.ConsoleValue(value), Text: EnumNames.Text(value)))
            .Concat(NameTables.Attachments.Select(type => (Value: type.Key, type.Value.Text)))
            .Concat(
                ValuesOf([typeof(EventKind)]).Select(kind => (Value: EnumNames.Word(kind), Text: EnumNames.Text(kind)))
            )
            .Concat(OtherLabels)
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

            /** @param {string} value */
            export const label = (value) => labels.get(value) ?? value;

            """.ShouldMatchFile("../../src/Console/web/labels.js");
    }

    private static IEnumerable<Enum> ValuesOf(IEnumerable<Type> types) =>
        types
            .SelectMany(type => Enum.GetValues(type).Cast<Enum>())
            .Where(value => $"{value}" is not ("None" or "Unspecified"));

    private static void Verify(string golden, IEnumerable<Type> types, Func<Enum, string> name)
    {
        var lines = ValuesOf(types).Select(value => $"{value.GetType().Name}.{value}: {name(value)}\n");
        string.Concat(lines.Order(StringComparer.Ordinal)).ShouldMatchFile($"goldens/{golden}.txt");
    }
}
