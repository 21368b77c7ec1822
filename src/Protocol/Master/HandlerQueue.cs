namespace ClusterRas.Protocol;

/// <summary>The calls of one handler that are equally urgent.</summary>
/// <param name="IsRequired">Acks wait for these calls.</param>
internal readonly record struct HandlerQueue(string Handler, CallUrgency Urgency, bool IsRequired)
{
    public static HandlerQueue Of(Incident incident, HandlerDeclaration handler) =>
        new(handler.Name, UrgencyOf(incident), handler.Required);

    private static CallUrgency UrgencyOf(Incident incident) =>
        incident.Kind switch
        {
            var kind when kind.IsOnlyNoted() => CallUrgency.Noted,
            var kind when kind.IsFatal() && !incident.IsDrill => CallUrgency.Fatal,
            _ => CallUrgency.PowerOffOrDrill,
        };
}

/// <summary>Least urgent first. Noted events are those that the node survives, such as memory errors.</summary>
internal enum CallUrgency
{
    Noted,
    PowerOffOrDrill,
    Fatal,
}
