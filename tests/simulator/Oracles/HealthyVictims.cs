using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>S6 for the victim: no handler is started for the end of an earlier life while the master hears its victim in the present one,
/// and none that needs silence while it hears it at all.</summary>
/// <remarks>The log alone does not show it: there the incident is open until the new life is registered, some milliseconds later.</remarks>
internal sealed class HealthyVictims(ProtocolOptions options, Hearing hearing) : IOracle
{
    // Far less than the time after which nobody counts as heard.
    private readonly TimeSpan heardWithin = options.SilentAfter * 0.3;

    private readonly HashSet<(NodeId Node, BootIdentity Boot)> boots = [];
    private readonly ProcessTable<Dictionary<NodeId, (BootIdentity Reported, BootIdentity? Announced)>> nodeBoots = new(
        static _ => []
    );

    public string Name => "S6";

    public IReadOnlyList<IRegister> Reads { get; } = [hearing];

    public Topic Sees => Topic.HelloTaken | Topic.FrameDecided | Topic.Note | Topic.Act;

    public string? See(Sighting sighting, Chronicle chronicle)
    {
        var here = nodeBoots.See(sighting);
        switch (sighting)
        {
            case Sighting.Booted booted:
                boots.Add((booted.Node, booted.Boot));
                return null;
            case Sighting.Took { Input: Input.Arrived { Frame.Message: Message.Hello hello } } when here is not null:
                here[hello.Node] = (hello.Boot, here.GetValueOrDefault(hello.Node).Announced);
                return null;
            case Sighting.Decided { Effect: Effect.Note { Diagnostic: DiagnosticEvent.LinkUp { Link.Peer: var peer } } }
                when here is not null && here.TryGetValue(peer, out var heard):
                here[peer] = (heard.Reported, heard.Reported);
                return null;
            case Sighting.Decided { Effect: Effect.StartHandler { Call: var call } } when here is not null:
                return Judge(sighting.Node, call, here, chronicle);
            // One without time starts nothing: it only asks for the answer to an earlier one.
            case Sighting.Decided { Effect: Effect.Send { Frame.Message: Message.HandlerStart start } } decided
                when here is not null && start.DecidedAt == decided.Now && start.Call.Deadline > TimeSpan.Zero:
                return Judge(sighting.Node, start.Call, here, chronicle);
            default:
                return null;
        }
    }

    private string? Judge(
        NodeId master,
        HandlerCall call,
        Dictionary<NodeId, (BootIdentity Reported, BootIdentity? Announced)> announced,
        Chronicle chronicle
    ) =>
        chronicle.IsMaster(master)
        && chronicle.Log.Find(call.Incident) is { Opened: { Victim: var victim, Boot: var ended } opened }
        && opened.Kind.IsFatal()
        && chronicle.Running(victim) is { Boot: var boot }
        && announced.GetValueOrDefault(victim).Announced == boot
        && (ended != boot || opened.Handlers.Any(handler => handler.NeedsSilence && handler.Name == call.Handler))
        && boots.Contains((victim, ended))
        && hearing.Of(master)?.HeardAgo(victim) <= heardWithin
            ? $"{master} starts {call.Handler} for the end of {victim} in {ended}, and hears it in {boot}"
            : null;
}
