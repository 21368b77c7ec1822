using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Master.Handlers;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>What programs say to the node they run on: events go in, calls to handlers come out.</summary>
internal sealed class EventsService(
    NodeId self,
    CurrentTopology currentTopology,
    StatusView view,
    ReportSubmitter submitter,
    ClusterClient cluster,
    HandlerRoster roster,
    SubscribedHandlers subscribed
) : V1.Events.EventsBase
{
    private const int KindsMax = 16;

    /// <summary>A kind that may be said; throws InvalidArgument otherwise.</summary>
    public static EventKind Kind(V1.EventKind kind)
    {
        var known = (EventKind)kind;
        return known.IsReportable()
            ? known
            : throw Refused($"kind {kind} cannot be reported; expected one of POWER_OFF to LINK_CHANGE");
    }

    /// <summary>Any kind that can have handlers and notifications; throws InvalidArgument otherwise.</summary>
    public static EventKind AnyKind(V1.EventKind kind) =>
        (EventKind)kind is EventKind.Silent or EventKind.Condition ? (EventKind)kind : Kind(kind);

    /// <summary>A window within its range; null: none. Throws InvalidArgument otherwise.</summary>
    public static long? Window(bool isSet, ulong windowMs) =>
        !isSet ? null
        : windowMs <= Limits.WindowMsMax ? (long)windowMs
        : throw Refused($"window_ms is {windowMs}; expected 0 to {Limits.WindowMsMax}");

    /// <inheritdoc />
    public override async Task<V1.ReportReply> Report(V1.ReportRequest request, ServerCallContext context)
    {
        var kind = Kind(request.Kind);
        var windowMs = Window(request.HasWindowMs, request.WindowMs);
        if (request.Nonce.Length is not (0 or 16))
        {
            throw Refused($"nonce has {request.Nonce.Length} bytes; expected 16, or none");
        }

        var (node, eid, cna) = Victim(request);
        var detail = Detail(request, kind);
        var victim = node
            ?? (
                eid is { } known
                    ? currentTopology.Topology.FindDie(known)?.Node
                    : currentTopology.Topology.FindNode(cna!.Value)
            )?.Id;
        if (detail is EventDetail.OutOfMemory { Sync: true } && victim != self)
        {
            throw Refused(
                "out_of_memory.sync cannot be reported for another node: send it to the node where the task is waiting"
            );
        }

        if (kind == EventKind.PowerOff && victim != self && !request.Drill)
        {
            throw Refused("POWER_OFF cannot be reported for another node: send it to the node that is powering off");
        }

        UInt128? nonce =
            request.Nonce.Length == 0
                ? null
                : System.Buffers.Binary.BinaryPrimitives.ReadUInt128BigEndian(request.Nonce.Span);
        var ending = await submitter.SayAsync(
            kind,
            request.Drill ? ReportOrigin.Drill : ReportOrigin.Said,
            // By whichever address: a word of this node on itself names its boot.
            victim == self
                ? self
                : node,
            eid,
            cna,
            windowMs,
            nonce,
            detail,
            context.CancellationToken
        );
        return Reply(ending);
    }

    /// <inheritdoc />
    public override async Task Subscribe(
        V1.SubscribeRequest request,
        IServerStreamWriter<V1.HandlerCall> responseStream,
        ServerCallContext context
    )
    {
        var declaration = Declaration(request);
        await cluster.CommitOrThrowAsync(new EntryPayload.HandlerDeclared(declaration), context.CancellationToken);

        var handler = new SubscribedHandler(declaration, subscribed);
        using var presence = roster.Add(handler);

        // Headers tell the subscriber that it is connected: from here on no call is missed.
        await context.WriteResponseHeadersAsync([]);
        await foreach (var call in handler.Calls.ReadAllAsync(context.CancellationToken))
        {
            await responseStream.WriteAsync(View(call));
        }
    }

    /// <inheritdoc />
    public override Task<V1.CompleteReply> Complete(V1.CompleteRequest request, ServerCallContext context)
    {
        var outcome = request.Outcome switch
        {
            V1.HandlerOutcome.Done => HandlerOutcome.Done,
            V1.HandlerOutcome.Failed => HandlerOutcome.Failed,
            _ => throw Refused($"outcome {request.Outcome}; expected DONE or FAILED"),
        };
        var message = FreeText.Clip(request.Message);
        var isNew = subscribed.Complete(
            new IncidentId(new LogIndex(unchecked((long)request.Incident))),
            new Term((long)request.Term),
            new HandlerResult(request.Handler, outcome, request.Result, message)
        );
        return isNew
            ? Task.FromResult(new V1.CompleteReply())
            : throw new RpcException(
                new Status(
                    StatusCode.NotFound,
                    $"no call of handler \"{request.Handler}\" for incident {request.Incident} is open here: "
                        + "it was already completed, has timed out, or came from another node"
                )
            );
    }

    // The core goes by the detail: with that of a waiting task a power-off would be let go here, without a majority and its handlers (S2).
    private static EventDetail? Detail(V1.ReportRequest request, EventKind kind)
    {
        var detail = DetailView.Read(request);
        var its = detail switch
        {
            EventDetail.OutOfMemory => EventKind.OutOfMemory,
            EventDetail.MemoryFault => EventKind.MemoryFault,
            EventDetail.LinkChange => EventKind.LinkChange,
            _ => kind,
        };
        return its == kind
            ? detail
            : throw Refused($"kind {kind} cannot carry {its} details; use matching details, text, or none");
    }

    private static V1.ReportReply Reply(ReportOutcome ending)
    {
        var reply = new V1.ReportReply();
        if (ending.LeftMs is { } left)
        {
            reply.WindowLeftMs = (ulong)left;
        }

        if (ending.Answer is not { } answer)
        {
            reply.Ending = V1.ReportEnding.WindowOver;
            reply.Message = "no ack within the window; the report is stored and will be retried";
            return reply;
        }

        reply.Ending = answer.IsLate ? V1.ReportEnding.RecordedLate : V1.ReportEnding.Acked;
        reply.Verdict = (V1.Verdict)answer.Verdict;
        reply.Result = answer.Result;
        if (answer.Incident is { } incident)
        {
            reply.Incident = (ulong)incident.Index.Value;
        }

        return reply;
    }

    private (NodeId? Node, Eid? Eid, Cna? Cna) Victim(V1.ReportRequest request)
    {
        switch (request.VictimCase)
        {
            case V1.ReportRequest.VictimOneofCase.NodeName:
                return currentTopology.Nodes.FindNode(request.NodeName) is { } node
                    ? (node.Id, null, null)
                    : throw new RpcException(
                        new Status(
                            StatusCode.NotFound,
                            $"no node \"{request.NodeName}\" in the topology{(currentTopology.Nodes.Agents.Active.IsEmpty ? "" : " or among the agents")}"
                        )
                    );
            case V1.ReportRequest.VictimOneofCase.Eid:
                return Eid.TryParse(request.Eid, out var eid)
                    ? (null, eid, null)
                    : throw Refused($"eid \"{request.Eid}\"; expected 8 groups of 4 hex digits");
            case V1.ReportRequest.VictimOneofCase.Cna:
                var cna = new Cna(request.Cna);
                return cna.IsValid ? (null, null, cna) : throw Refused($"cna {request.Cna}; expected 0 to {Cna.Max}");
            default:
                return (self, null, null);
        }
    }

    private static HandlerDeclaration Declaration(V1.SubscribeRequest request)
    {
        if (!DnsLabel.IsValid(request.Name))
        {
            throw Refused($"name \"{request.Name}\"; expected {DnsLabel.Form}");
        }

        if (request.Kinds.Count is 0 or > KindsMax || request.DeadlineMs is 0 or > Limits.WindowMsMax)
        {
            throw Refused(
                $"{request.Kinds.Count.ToString(CultureInfo.InvariantCulture)} kinds and a deadline of {request.DeadlineMs} ms; expected 1 to {KindsMax} kinds and 1 to {Limits.WindowMsMax} ms"
            );
        }

        return new HandlerDeclaration(
            request.Name,
            new([.. request.Kinds.Select(AnyKind).Distinct()]),
            TimeSpan.FromMilliseconds(request.DeadlineMs),
            request.Required,
            request.Idempotent,
            request.NeedsSilence
        );
    }

    private V1.HandlerCall View(HandlerCall call)
    {
        var message = new V1.HandlerCall
        {
            // A task that waits for memory has a negative number, which comes back in Complete.
            Incident = unchecked((ulong)call.Incident.Index.Value),
            VictimNodeName = view.Name(call.Victim),
            Kind = (V1.EventKind)call.Kind,
            DeadlineMs = (ulong)Math.Max(0, call.Deadline.TotalMilliseconds),
            Term = (ulong)call.Term.Value,
            Drill = call.Report is { IsDrill: true },
            Message = call.Message,
            Cause = call.Cause,
            Signature = call.Signature,
            Dumping = call.IsDumping,
            Condition = Codec.ConditionEntries.Write(call.Condition),
        };
        if (call.Report is { } report)
        {
            message.Words = new V1.CallWords
            {
                WitnessNodeName = view.Name(report.Id.Witness),
                Door = (V1.ReportDoor)report.Id.Origin,
                VictimEid = report.VictimEid?.ToString() ?? "",
                VictimBoot =
                    report.VictimBoot == default
                        ? ""
                        : report.VictimBoot.Value.ToString("x32", CultureInfo.InvariantCulture),
            };
            if (report.VictimCna is { } cna)
            {
                message.Words.VictimCna = cna.Value;
            }

            if (report.WindowMs is { } window)
            {
                message.Words.WindowMs = (ulong)window;
            }

            DetailView.Write(report.Detail, message.Words);
        }

        return message;
    }

    private static RpcException Refused(string found) => new(new Status(StatusCode.InvalidArgument, found));
}
