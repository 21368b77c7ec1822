namespace ClusterRas.Protocol;

/// <summary>Finds the messages that must not be sent late. A process that was paused after its decision may no longer be the
/// master.</summary>
public static class Freshness
{
    /// <summary>When the message was decided, or null if it cannot become stale.</summary>
    public static Instant? DecidedAt(Message message) =>
        message switch
        {
            Message.Answering answering => answering.DecidedAt,
            Message.HandlerStart start => start.DecidedAt,
            Message.TimeoutNow now => now.DecidedAt,
            Message.Relayed relayed => DecidedAt(relayed.Inner),
            _ => null,
        };
}
