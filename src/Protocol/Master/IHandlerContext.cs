namespace ClusterRas.Protocol;

/// <summary>What <see cref="HandlerDispatcher"/> needs to know about incidents.</summary>
internal interface IHandlerContext
{
    /// <summary>The committed incident; null if the state has dropped it.</summary>
    Incident? FindCommitted(IncidentId id);

    /// <summary>Whether the victim is heard in a later boot, or was only unresponsive and is heard again.</summary>
    /// <remarks>No handler may act on it then (H3). Null if that cannot be known yet, as after a pause of this process; the caller must
    /// wait and ask again.</remarks>
    bool? IsBack(Incident incident);

    /// <summary>The log says that the victim went silent, and it has not been heard since in that boot.</summary>
    bool IsSilent(Incident incident);

    /// <summary>Whether the previous master's failure may have interrupted the handler, so that it should be started again.</summary>
    bool IsCutShort(Incident incident, HandlerDeclaration handler);

    /// <summary>The earliest time after <paramref name="after"/> at which an ack for the incident is due; never if nobody waits.</summary>
    Instant AckByOf(Incident incident, Instant after);

    /// <summary>Every handler that the incident waits for has answered or timed out.</summary>
    /// <returns>False: the verdict cannot be appended now; call again.</returns>
    bool OnHandlersCompleted(Incident incident, EquatableArray<HandlerResult> results);
}
