using System.Security.Cryptography;
using System.Text;
using ClusterRas.Fabric;
using ClusterRas.Node.Security;
using ClusterRas.Protocol;
using ClusterRas.Wire;
using Google.Protobuf;
using Grpc.Core;

namespace ClusterRas.Node.Commands;

/// <summary>One attempt of a command, as it has arrived at this server.</summary>
/// <param name="HasOwnId">The caller gave the id, so other servers may have copies of the command.</param>
/// <param name="MasterWithin">How long this server waits for a master before it gives up.</param>
/// <param name="Caller">Null: this server has no TLS.</param>
/// <param name="Trailers">Of the reply.</param>
internal sealed record CommandCall(
    CommandTicket Ticket,
    bool HasOwnId,
    AuditDetails Audit,
    TimeSpan MasterWithin,
    Caller? Caller,
    Metadata Trailers,
    CancellationToken Stop
)
{
    private const int IdLengthMax = 255;

    private static readonly TimeSpan LifetimeMax = TimeSpan.FromMilliseconds(CommandTicket.LifetimeMaxMs);
    private static readonly TimeSpan LifetimeDefault = TimeSpan.FromSeconds(30);

    /// <summary>Outlasts an election.</summary>
    private static readonly TimeSpan HttpMasterWithin = TimeSpan.FromSeconds(5);

    /// <summary>Lets a retry after the deadline still find its result.</summary>
    private static readonly TimeSpan MasterWithinMin = TimeSpan.FromMilliseconds(500);

    /// <summary>Lets the answer "no master" arrive before the call times out.</summary>
    private static readonly TimeSpan ReplyTime = TimeSpan.FromMilliseconds(250);

    /// <summary>The same for every attempt, for the entries that have a request number of their own.</summary>
    public ulong RequestNumber => Ticket.Id ^ Ticket.Digest;

    /// <param name="now">By the master's clock.</param>
    public static CommandCall Of(ServerCallContext context, IMessage request, string by, string why, DateTimeOffset now)
    {
        var (audit, http) = (Operators.Sign(by, why), context.GetHttpContext());
        var id = http.Request.Headers[CommandHeaders.Id].ToString();
        var given = ReadDeadline(http.Request.Headers[CommandHeaders.Deadline].ToString(), now);
        var callLasts = context.Deadline - DateTime.UtcNow;
        var lifetime = given - now ?? (callLasts < LifetimeDefault ? callLasts : LifetimeDefault);
        var masterWithin = given is null && context is ConsoleCall ? HttpMasterWithin : lifetime;
        masterWithin = masterWithin < callLasts - ReplyTime ? masterWithin : callLasts - ReplyTime;
        var ticket = new CommandTicket(
            id.Length > 0 ? IdOf(id) : BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)),
            Hash([.. Encoding.UTF8.GetBytes($"{context.Method}\0{audit.By}\0"), .. request.ToByteArray()]),
            (now + lifetime).ToUnixTimeMilliseconds()
        );
        return new(
            ticket,
            id.Length > 0,
            audit,
            masterWithin > MasterWithinMin ? masterWithin : MasterWithinMin,
            http.Features.Get<Caller>(),
            context.ResponseTrailers,
            context.CancellationToken
        );
    }

    /// <exception cref="RpcException">The id is empty or too long.</exception>
    public static ulong IdOf(string id) =>
        id.Length is > 0 and <= IdLengthMax
            ? Hash(Encoding.UTF8.GetBytes(id))
            : throw Invalid($"a command's id (Idempotency-Key) has 1 to {IdLengthMax} characters, not {id.Length}");

    /// <param name="name">Of the header or parameter.</param>
    /// <exception cref="RpcException">The text is not a time.</exception>
    public static DateTimeOffset ParseDeadline(string name, string text) =>
        CommandHeaders.ParseDeadline(text)
        ?? throw Invalid($"{name} takes a time such as 2027-01-20T12:00:30Z, not {Spelling.Shown(text)}");

    /// <summary>The request for an order that was made from this status.</summary>
    public EntryPayload.OrderRequested Request(Order order, NodeStatus status) =>
        new(order with { Id = RequestNumber }, status.CommitIndex);

    private static DateTimeOffset? ReadDeadline(string text, DateTimeOffset now)
    {
        if (text.Length == 0)
        {
            return null;
        }

        var deadline = ParseDeadline("Command-Deadline", text);
        return deadline <= now + LifetimeMax
            ? deadline
            : throw Invalid(
                $"Command-Deadline must be within {LifetimeMax.TotalMinutes} minutes; the cluster's time is {now:u}"
            );
    }

    private static ulong Hash(byte[] bytes) =>
        System.Buffers.Binary.BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(bytes));

    private static RpcException Invalid(string why) => new(new(StatusCode.InvalidArgument, why));
}
