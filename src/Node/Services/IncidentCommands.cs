using ClusterRas.Node.Archive;
using ClusterRas.Node.Commands;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>The commands that close an incident and release held actions.</summary>
internal sealed class IncidentCommands(
    CommandExecutor commands,
    UntrackedCommands untracked,
    RecordRpcs record,
    StatusView view
)
{
    public async Task<V1.CloseIncidentReply> CloseAsync(V1.CloseIncidentRequest request, ServerCallContext context)
    {
        var call = commands.Begin(context, request, request.By, request.Why);
        var outcome = await commands.RunAsync(call, PrepareAsync);
        var state = outcome.After.State;
        var shown = Find(state, request.Id) is { } incident
            ? view.Of(incident, state.KnownIssues)
            : await record.GetIncidentAsync(request.Id, call.Stop);
        return new() { Incident = shown, Unchanged = outcome.Change is null };

        async Task<CommandPlan> PrepareAsync(NodeStatus status)
        {
            if (Find(status.State, request.Id) is { } known)
            {
                return new EntryPayload.Closed(known.Id, CloseReason.Operator, call.Audit.By)
                {
                    Why = call.Audit.Why,
                    Request = call.RequestNumber,
                };
            }

            // The core drops only closed incidents. This throws if the archive lacks it too.
            await record.GetIncidentAsync(request.Id, call.Stop);
            return new CommandPlan.Nothing();
        }
    }

    public async Task<V1.ReleaseActionsReply> ReleaseAsync(V1.ReleaseActionsRequest request, ServerCallContext context)
    {
        if (request.All == request.Incidents.Count > 0)
        {
            throw Refused(StatusCode.InvalidArgument, "set either incidents or all");
        }

        var call = commands.Begin(context, request, request.By, request.Why);
        var outcome = await commands.RunAsync(call, Prepare);
        var named = request.All
            ? outcome
                .Changes.SelectMany(static entry => ((EntryPayload.HoldDecided)entry.Payload).Incidents)
                .Select(static id => (ulong)id.Index.Value)
            : request.Incidents.Distinct();
        return new() { Incidents = { named.Where(id => Find(outcome.After.State, id)?.Hold.LiftedAt is not null) } };

        CommandPlan Prepare(NodeStatus status)
        {
            var ids = request.All
                ? ActionHold.HeldIn(status.State).Select(static incident => incident.Id)
                : request.Incidents.Distinct().Select(id => Releasable(status.State, id));
            var releases = ids.Chunk(EntryPayload.HoldDecided.IncidentsMax)
                .Select(part => new EntryPayload.HoldDecided([.. part], IsHeld: false, call.Audit));
            return untracked.PlanOf([.. releases], call.Stop);
        }
    }

    private static Incident? Find(ClusterState state, ulong id) =>
        state.Incidents.GetValueOrDefault(new(new LogIndex((long)Math.Min(id, long.MaxValue))));

    private static IncidentId Releasable(ClusterState state, ulong id) =>
        Find(state, id) switch
        {
            null => throw Refused(StatusCode.NotFound, $"incident {id} is closed or unknown, so nothing was released"),
            { IsHeld: false, Hold.LiftedAt: null } => throw Refused(
                StatusCode.FailedPrecondition,
                $"incident {id} is not held, so nothing was released; rasctl events list shows which are"
            ),
            var incident => incident.Id,
        };

    private static RpcException Refused(StatusCode code, string why) => new(new Status(code, why));
}
