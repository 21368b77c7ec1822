using ClusterRas.Protocol;

namespace ClusterRas.Master.Tests.Notifications;

/// <summary>Two histories that continue from one backup: the lost one, and the one after the restore.</summary>
public sealed class KeysAfterRestoreTests
{
    [Fact]
    public void PageKeepsItsKey_ButANoteADiagnosisAndAnEndGetNewOnes()
    {
        var (lost, restored) = (History(isRestored: false), History(isRestored: true));

        restored
            .Select(one => one.Moment)
            .ShouldBe([
                NotificationMoment.Opened,
                NotificationMoment.Annotated,
                NotificationMoment.Diagnosed,
                NotificationMoment.Closed,
            ]);
        lost.Count.ShouldBe(restored.Count);
        restored
            .IntersectBy(lost.Select(one => one.Key), one => one.Key)
            .ShouldHaveSingleItem()
            .Moment.ShouldBe(NotificationMoment.Opened);
    }

    private static List<(NotificationMoment Moment, string Key)> History(bool isRestored)
    {
        var chat = new NotificationFixture(new() { SendsUpdates = true });
        var id = chat.Open(2, EventKind.Panic);
        if (isRestored)
        {
            chat.Known.Log(
                new EntryPayload.Recovered(1, new(1), new(new(0), new(1)), [], new("ana", "", 1)) { IsRestore = true }
            );
        }

        chat.Run(5);
        chat.Known.Note(id, NoteKind.Note, isRestored ? "replace the NIC" : "replace the DIMM");
        chat.Run(5);
        chat.AttachTrace(id);
        chat.Run(5);
        chat.Close(id);
        chat.Run(5);
        return chat.Sent.ConvertAll(one => (one.Message.Moment, one.Message.Key));
    }
}
