using ClusterRas.Evidence;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Evidence.Store;
using ClusterRas.Node.Services;
using ClusterRas.Protocol;
using Google.Protobuf;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Attachments;

internal sealed class AttachmentsService(
    AttachmentTexts texts,
    TextExport export,
    IEvidenceSink sink,
    IServiceProvider services
) : V1.Attachments.AttachmentsBase
{
    public const string NotFound = "the text has expired, or no reachable node has a copy";

    public override async Task<V1.AttachmentText> GetText(V1.GetTextRequest request, ServerCallContext context)
    {
        if (!TextStore.IsDigest(request.Sha256))
        {
            throw Refused(StatusCode.InvalidArgument, "sha256 must be 64 lower-case hex digits");
        }

        var read = request.LocalOnly
            ? texts.ReadLocalAsync(request.Sha256, context.CancellationToken)
            : texts.ReadAsync(request.Sha256, context.CancellationToken);
        var text = await read ?? throw Refused(StatusCode.NotFound, NotFound);
        return new() { Text = UnsafeByteOperations.UnsafeWrap(text) };
    }

    public override Task ExportTexts(
        V1.ExportTextsRequest request,
        IServerStreamWriter<V1.ExportedText> responseStream,
        ServerCallContext context
    ) => export.WriteAsync(request, responseStream, context.CancellationToken);

    public override async Task<V1.StoreTextReply> StoreText(V1.AttachmentText request, ServerCallContext context)
    {
        CheckSize(request.Text.Length);
        return Reply(await texts.WriteLocalAsync(TextBundle.Plain(request.Text.Memory), context.CancellationToken));
    }

    public override async Task<V1.StoreTextReply> StoreTexts(V1.StoreTextsRequest request, ServerCallContext context)
    {
        var batch = request.Pack.IsEmpty
            ? []
            : TextPack.Parse(request.Pack.Memory) ?? throw Refused(StatusCode.InvalidArgument, "the pack is damaged");
        batch.AddRange(request.Texts.Select(static text => TextBundle.Plain(text.Memory)));
        foreach (var text in batch.SelectMany(static bundle => bundle.Texts))
        {
            CheckSize(text.Length);
        }

        return Reply(await texts.WriteLocalAsync(batch, context.CancellationToken));
    }

    public override async Task<V1.AttachLogReply> AttachLog(V1.AttachLogRequest request, ServerCallContext context)
    {
        CheckSize(System.Text.Encoding.UTF8.GetByteCount(request.Text));
        var stop = context.CancellationToken;
        var status = await sink.ViewAsync(stop);
        if (!status.State.Incidents.TryGetValue(new(new((long)request.Incident)), out var incident))
        {
            throw Refused(
                StatusCode.NotFound,
                $"no recent incident {request.Incident}; one that is only in the archive takes no new evidence"
            );
        }

        var audit = Commands.Operators.Sign(request.By, $"incident {incident.Id}");
        var log = new Attachment(
            AttachmentTypes.KernelLog,
            AttachmentSources.Operator,
            audit.UnixMs,
            $"{request.Name}, attached by {audit.By}"
        )
        {
            Name = request.Name,
        };
        var classifier = services.GetRequiredService<KernelLogClassifier>();
        var refusal = await sink.AuditAsync("attach", incident.Victim, request.Name, audit, stop)
            ?? await sink.AttachLogAsync(incident.Id, log, request.Text, classifier, stop);
        return refusal is null ? new() : throw Refused(StatusCode.FailedPrecondition, refusal);
    }

    private static V1.StoreTextReply Reply(bool isStored) =>
        isStored ? new() : throw Refused(StatusCode.ResourceExhausted, "cannot store the text; see this node's log");

    private static void CheckSize(int bytes)
    {
        if (bytes is 0 or > Attachment.MaxTextBytes)
        {
            throw Refused(
                StatusCode.InvalidArgument,
                $"the text has {bytes} bytes; it must have 1 to {Attachment.MaxTextBytes}"
            );
        }
    }

    private static RpcException Refused(StatusCode code, string reason) => new(new Status(code, reason));
}
