using ClusterRas.Fabric;
using ClusterRas.Node.Commands;
using ClusterRas.Protocol;
using ClusterRas.Views;
using Google.Protobuf.Collections;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Services;

/// <summary>The commands that change the owner, the notes, the ticket and the due date of outages.</summary>
internal sealed class OutageOrders(CommandExecutor commands)
{
    private const string None = "none";

    private static readonly TimeSpan DueWithin = TimeSpan.FromDays(366);

    public Task<V1.ChangedNodes> TakeAsync(V1.TakeOutagesRequest request, ServerCallContext context)
    {
        var call = commands.Begin(context, request, request.By, request.Why.Trim());
        var note = new OutageNote(request.Off ? NoteKind.Untake : NoteKind.Take, call.Audit.Why);
        return SendAsync(call, request.Hosts, request.Labels, () => new(request.Force, call.Audit) { Notes = [note] });
    }

    public Task<V1.ChangedNodes> NoteAsync(V1.NoteOutagesRequest request, ServerCallContext context)
    {
        var call = commands.Begin(context, request, request.By, request.Text.Trim());
        OutageNote[] text = call.Audit.Why.Length > 0 ? [new(NoteKind.Note, call.Audit.Why)] : [];
        return text.Length + request.Ticket.Length + request.Due.Length == 0
            ? throw Invalid("the note is empty; give a text, a ticket or a due date")
            : SendAsync(call, request.Hosts, request.Labels, () =>
                new(IsForced: false, call.Audit) { Notes = [.. text, .. Fields(request.Ticket, request.Due)] }
            );
    }

    /// <summary>The notes for a request's ticket and due date. Call it only for a command that has no result yet, because the date passes.</summary>
    /// <exception cref="RpcException">One of them is invalid.</exception>
    internal static IEnumerable<OutageNote> Fields(string ticket, string due)
    {
        if (ticket.Length > 0)
        {
            var note = new OutageNote(NoteKind.Ticket, ticket == None ? "" : ticket.Trim());
            yield return note.IsValid && !string.IsNullOrWhiteSpace(ticket)
                ? note
                : throw Invalid($"ticket takes 1 to {OutageNote.TicketLengthMax} characters, or {None} to remove it");
        }

        if (due.Length > 0)
        {
            yield return OutageNote.Due(
                due == None ? null : DueTime(due.Trim(), ClusterTime.Now).ToUnixTimeMilliseconds()
            );
        }
    }

    /// <summary>Refuses a request that a server of the last release could not read.</summary>
    internal static void RequireFeature(NodeStatus status, string what)
    {
        if (status.State.FeatureLevel < FeatureLevels.Outages)
        {
            var behind = string.Join(
                ", ",
                status.Features.HeldBackBy(status.State.FeatureLevel).Select(status.Nodes.NameOf)
            );
            throw new RpcException(
                new(
                    StatusCode.FailedPrecondition,
                    $"{what} needs every member to be upgraded{(behind.Length > 0 ? $"; upgrade {behind}" : "")}. Nothing was changed"
                )
            );
        }
    }

    /// <summary>A date without a time means the end of that day, in UTC.</summary>
    private static DateTimeOffset DueTime(string text, DateTimeOffset now)
    {
        var isDate = DateOnly.TryParseExact(text, "yyyy-MM-dd", out _) || text == "today";
        var time = SpanText.Parse(text) is { } span
            ? now + span
            : TimeText.Parse(text, now)?.AddSeconds(isDate ? TimeSpan.SecondsPerDay - 1 : 0);
        return time switch
        {
            null => throw Invalid(
                $"due takes a duration such as 14d, a date such as 2027-01-20, a time such as 2027-01-20T12:00:00Z, or {None}, not {Spelling.Shown(text)}"
            ),
            _ when time <= now => throw Invalid($"due is in the past; the cluster's time is {now:u}"),
            _ when time > now + DueWithin => throw Invalid(
                $"due must be within the next {DueWithin.TotalDays} days; the cluster's time is {now:u}"
            ),
            _ => time.Value,
        };
    }

    private static bool LooksLikeHosts(SiteDirectory site, string text) =>
        !text.Contains(' ', StringComparison.Ordinal)
        && (HostList.IsRange(text) || site.IdOf(text.Split(',')[0]) is not null);

    private static RpcException Invalid(string why) => new(new(StatusCode.InvalidArgument, why));

    private async Task<V1.ChangedNodes> SendAsync(
        CommandCall call,
        string hosts,
        RepeatedField<V1.NodeLabel> labels,
        Func<Order.AnnotateOutages> make
    )
    {
        if (hosts.Length > 0 == labels.Count > 0)
        {
            throw Invalid("give either a host list or labels");
        }

        var outcome = await commands.OrderAsync(call, status =>
        {
            RequireFeature(status, "a note or an owner of an outage");
            var site = status.Nodes;
            var order = make();

            // With --label, a forgotten text would turn the host list into the note, and change every node of the label.
            if (
                labels.Count > 0
                && order.Notes is [{ Kind: NoteKind.Note, Text: var text }, ..]
                && LooksLikeHosts(site, text)
            )
            {
                throw Invalid($"give either a host list or labels; the note {Spelling.Shown(text)} is a host list");
            }

            EquatableArray<NodeId> nodes =
                hosts.Length > 0
                    ? site.All(hosts, NodeOrders.RemovedButHeld(status))
                    :
                    [
                        .. NodeQuery
                            .Ordered(site)
                            .Select(static node => node.Id)
                            .Where(site.LabelMatcher(labels))
                            .Order(),
                    ];
            return nodes.Count == 0
                ? throw new RpcException(new(StatusCode.NotFound, "no node has all of these labels"))
                : order with
                {
                    Nodes = nodes,
                };
        });
        return NodeOrders.ChangedBy(outcome);
    }
}
