using ClusterRas.Protocol;

namespace ClusterRas.Transport.Recording;

/// <summary>Chooses the instant against which a recorded frame is encoded, so that a replay decodes exactly the same instants.</summary>
internal static class FrameReference
{
    /// <summary>The encoding keeps only whole microseconds. A frame has the times of at most one report or decision, and they were all
    /// decoded as whole microseconds from its arrival. Using one of them as the reference therefore loses nothing.</summary>
    public static Instant Of(Message message) =>
        message switch
        {
            Message.Reporting reporting => reporting.ReadAt ?? reporting.Report.RaisedAt,
            Message.PreVote { Because: { } report } => report.RaisedAt,
            Message.RequestVote { Because: { } report } => report.RaisedAt,
            Message.Relayed relayed => Of(relayed.Inner),
            _ => Freshness.DecidedAt(message) ?? Instant.Zero,
        };
}
