using System.Collections.Immutable;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Notifications;

/// <summary>A destination for notifications.</summary>
/// <param name="Name">A unique DNS label, the same on every node that can be master.</param>
/// <param name="Kinds">The incident kinds to notify.</param>
/// <param name="TellsEnd">Also notify when an incident closes.</param>
/// <param name="Delivery">The webhook or program that sends the messages.</param>
public sealed record NotificationChannel(
    string Name,
    ImmutableHashSet<EventKind> Kinds,
    bool TellsEnd,
    INotificationDelivery Delivery
)
{
    public ChannelPolicy Policy { get; init; } = new();

    /// <summary>Alertmanager learns of escalations and diagnoses from the <see cref="AlertTracker"/>.</summary>
    internal bool IsAlertmanager => Delivery is Webhook { Alerts: not null };
}

public interface INotificationDelivery
{
    /// <summary>The longest that an attempt can continue on a node that is no longer master.</summary>
    TimeSpan Patience { get; }

    /// <summary>How much longer the receiver has asked to be left alone. It holds for every notification of the channel.</summary>
    TimeSpan PauseLeft => TimeSpan.Zero;

    /// <summary>Makes one attempt. Throws only for <paramref name="stop"/>.</summary>
    Task<DeliveryOutcome> AttemptAsync(Notification notification, CancellationToken stop);
}

/// <summary>The result of a delivery.</summary>
/// <param name="IsTaken">The receiver accepted the notification.</param>
/// <param name="Detail">Text for operators, such as an HTTP status, an exit status or the number of attempts.</param>
public sealed record DeliveryOutcome(bool IsTaken, string Detail)
{
    /// <summary>What the receiver said about a failed test. Untrusted, and never stored or logged.</summary>
    public string Response { get; init; } = "";
}

/// <summary>A failed delivery attempt.</summary>
/// <param name="Attempt">The attempt's number.</param>
/// <param name="Next">The delay before the next attempt.</param>
public sealed record FailedTry(Notification Notification, int Attempt, TimeSpan Next, string Why)
{
    /// <summary>It was a periodic resend to Alertmanager, which the ledger does not show.</summary>
    public bool IsResend { get; init; }
}
