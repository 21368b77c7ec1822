using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Text;

/// <summary>Mutes for people.</summary>
internal static class MuteText
{
    private const int ShownMax = 5;

    public static void Write(Page page, Mute mute) =>
        page.Line($"muted {About(mute)} until {Spans.Time(mute.UntilUnixMs)}; to end early: rasctl mute end {mute.Id}");

    public static void Write(Page page, ListMutesReply reply)
    {
        var sheet = new Sheet("MUTE", "OF", "UNTIL", "BY", "WHY");
        foreach (var mute in reply.Mutes)
        {
            sheet.Add(
                $"{mute.Id}",
                About(mute),
                Spans.Time(mute.UntilUnixMs),
                Printable.Of(mute.By),
                Printable.Of(mute.Why)
            );
        }

        page.Table(sheet);
        page.Line(
            reply.Channels.Count == 0
                ? "no notification channels; configure them with rasd --notifications FILE"
                : $"channels: {string.Join(", ", reply.Channels.Select(Printable.Of))}"
        );
    }

    /// <summary>A line for each of the first few, in the status, the health check and a node's details.</summary>
    public static void WriteActive(Page page, IEnumerable<Mute> mutes, int count, string heading)
    {
        foreach (var mute in mutes.Take(ShownMax))
        {
            page.Line(heading + Describe(mute), Tone.Uneasy);
        }

        if (count > ShownMax)
        {
            page.Line($"{heading}{count - ShownMax} more; see rasctl mute list", Tone.Uneasy);
        }
    }

    /// <summary><c>n03 (maintenance) until TIME, mute 130 by anna: new memory</c>.</summary>
    public static string Describe(Mute mute) => $"{About(mute)} until {Spans.Second(mute.UntilUnixMs)}, {Origin(mute)}";

    public static string Origin(Mute mute) =>
        Printable.Of($"mute {mute.Id} by {mute.By}{(mute.Why.Length > 0 ? $": {mute.Why}" : "")}");

    private static string About(Mute mute) => Printable.Of(MuteMessages.Subject(mute));
}
