namespace ClusterRas.Protocol;

/// <summary>The handlers that stand for the programs that subscribe to other nodes' panics and reboots through xalarm, sysSentry's alarm
/// service.</summary>
/// <remarks>
/// An xalarm client need not register for the alarms that it wants. One that does not may be a subscriber, or may only listen to other
/// alarms. For such clients the handler is declared as not required, which is called tentative here. The master waits for it while a node
/// has such a client and so offers the handler. Otherwise its absence is no failure.
/// </remarks>
public static class XalarmHandlers
{
    public const string Panic = "xalarm-panic";

    public const string Reboot = "xalarm-reboot";

    /// <summary>The handler was declared for clients that sent no registration, so they may not be subscribers at all.</summary>
    internal static bool IsTentative(HandlerDeclaration? handler) =>
        handler is { Name: Panic or Reboot, Required: false };

    /// <summary>The handlers that a new incident records. A tentative one becomes required if a node may offer it, and is otherwise left
    /// out.</summary>
    internal static EquatableArray<HandlerDeclaration> Resolve(
        IEnumerable<HandlerDeclaration> handlers,
        Func<string, bool> mayBeOffered
    ) =>
        [
            .. handlers
                .Where(handler => !IsTentative(handler) || mayBeOffered(handler.Name))
                .Select(static handler => IsTentative(handler) ? handler with { Required = true } : handler),
        ];

    /// <summary>A tentative handler's clients have left since the incident opened. That does not make the verdict a failure.</summary>
    internal static bool IsExcused(HandlerResult result, ClusterState state) =>
        result.Outcome == HandlerOutcome.Absent
        && IsTentative(state.Handlers.GetValueOrDefault(result.Handler).Handler);
}
