using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S7, in the log: as much is left of a window there as its master was told, less what has passed since.</summary>
/// <remarks>Later masters and people have nothing else to go by.</remarks>
internal sealed class TrueWindows(ReportedWindows windows) : IOracle
{
    public string Name => "S7";

    public IReadOnlyList<IRegister> Reads { get; } = [windows];

    public Topic Sees => Topic.Persist;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        if (
            sighting is not Sighting.Decided { Effect: Effect.Persist persist } decided
            || !chronicle.IsMaster(decided.Node)
        )
        {
            return null;
        }

        foreach (var entry in persist.Write.Append)
        {
            var (report, leftMs) = entry.Payload switch
            {
                EntryPayload.Opened opened => (opened.Report, opened.LeftMs),
                EntryPayload.Reported reported => (reported.Report, reported.LeftMs),
                _ => default,
            };
            if (
                entry.Term == chronicle.MasterTerm
                // Any word that was kept through a reboot comes with a window that is over.
                && report is { Waiter: not Waiter.Nobody }
                && windows.Of(decided.Node, report.Id) is var (first, last, _)
                && !(leftMs >= MsUntil(first, decided.Now) && leftMs <= MsUntil(last, decided.Now))
            )
            {
                return $"entry {entry.Index} says that the window of {report.Id} has {leftMs} ms left, and it has {MsUntil(first, decided.Now)}";
            }
        }

        return null;
    }

    private static long MsUntil(Instant ends, Instant now) => Math.Max(0, (long)(ends - now).TotalMilliseconds);
}
