using ClusterRas.Node.Archive;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Views.Tests;

/// <summary>Audit entries as sentences, and the search of entries and incidents.</summary>
public sealed class AuditTextTests
{
    private static readonly AuditDetails Anna = new("anna", "new fans", 1000);
    private static readonly AuditDetails Bob = new("bob", "", 2000);

    private readonly KnownSite site = new(5);
    private readonly long window;
    private readonly long incident;

    public AuditTextTests()
    {
        var known = site.Known;
        known.Log(new EntryPayload.NodesLabelled(KnownSite.Agents(1, 2), [new("row", "east")], Anna));
        window = known.Log(
            new EntryPayload.Muted(KnownSite.Agent(1), [], 7_200_970, true, Anna) { MoreNodes = KnownSite.Agents(2, 3) }
        );
        known.Log(new EntryPayload.Unmuted(new(window), Anna) { Nodes = [KnownSite.Agent(3)] });
        known.Log(new EntryPayload.Unmuted(new(window), Bob));
        known.Log(new EntryPayload.Muted(null, [EventKind.OutOfMemory], 92_000, false, Bob));
        incident = site.Panic(4);
        known.Note(new(new(incident)), NoteKind.Note, "smells of smoke");
        known.Log(new EntryPayload.Closed(new(new(incident)), CloseReason.Operator, "bob"));
        known.Log(new EntryPayload.Audited("power", KnownSite.Agent(5), "cycle", Bob));
    }

    [Fact]
    public void EveryEntry_NamesItsNodes() =>
        Sentences("")
            .ShouldBe([
                "changed the labels of cn[1-2]: row=east",
                "started maintenance of cn[1-3] for 2 h",
                $"ended maintenance {window} for cn3",
                $"ended maintenance {window} of cn[1-3], started by anna",
                "muted oom of all nodes for 1 min 30 s",
                $"added a note to incident {incident} of cn4",
                $"closed incident {incident} of cn4",
                "requested a power cycle of cn5",
            ]);

    [Fact]
    public void EveryKind_HasItsOwnSentence() =>
        Enum.GetValues<V1.ActKind>()
            .Except([V1.ActKind.Unspecified, V1.ActKind.NodeAction, V1.ActKind.Triage])
            .Where(kind => AuditText.Sentence(new() { Kind = kind }) == $"requested {EnumNames.Word(kind)}")
            .ShouldBeEmpty();

    [Theory]
    [InlineData("cn2", 3)]
    [InlineData("row=east BOB", 1)]
    [InlineData("cn[4-5]", 3)]
    [InlineData("smoke", 1)]
    [InlineData("power cn1", 0)]
    public void Search_FindsAnEntry_ByANodeInsideItsHostList_ALabel_OrAText(string text, int count) =>
        Sentences(text).Count.ShouldBe(count);

    [Theory]
    [InlineData("cn4 panic closed", true)]
    [InlineData("cn[3-4] SMOKE", true)]
    [InlineData("row=east", false)]
    [InlineData("open", false)]
    public void Search_FindsAnIncident(string text, bool isFound)
    {
        var status = site.Status();
        var search = new RecordSearch(Search.Parse(text), status, new(status.Nodes.NameOf, ""));

        search.Matches(status.State.Incidents[new(new(incident))]).ShouldBe(isFound);
    }

    [Fact]
    public void SearchThatRunsOutOfTime_SaysWhereToGoOn_AndMissesNothing()
    {
        var record = new ClusterRecord(site.Status(), null);
        var scan = new RecordScan<Entry>(5, entry => entry.Payload is EntryPayload.Muted) { SearchFor = TimeSpan.Zero };
        var pages = new List<RecordPage<Entry>> { record.Audit(long.MaxValue, scan) };
        while (pages[^1].NextBefore > 0)
        {
            pages.Add(record.Audit(pages[^1].NextBefore, scan));
        }

        pages[0].Items.ShouldBeEmpty();
        pages.SelectMany(page => page.Items).Select(entry => entry.Index.Value).ShouldBe([window + 3, window]);
    }

    private List<string> Sentences(string text)
    {
        var status = site.Status();
        var (record, names) = (new ClusterRecord(status, null), new StatusView(status.Nodes.NameOf, ""));
        var (rows, search) = (
            new AuditRows(names, record.FindAuditEntry, record.Find),
            new RecordSearch(Search.Parse(text), status, names)
        );
        return
        [
            .. status
                .State.Audit.Entries.Where(entry => search.Matches(entry, rows))
                .Select(rows.Of)
                .Select(AuditText.Sentence),
        ];
    }
}
