using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Json;

internal sealed record DrillJson(ulong? Incident, string? Verdict, ulong Result, ulong? WindowLeftMs, string Asked)
    : ICtlReply
{
    public static DrillJson Of(DrillReply reply, string asked) =>
        new(
            reply.HasIncident ? reply.Incident : null,
            reply.Verdict.Word(),
            reply.Result,
            reply.HasWindowLeftMs ? reply.WindowLeftMs : null,
            asked
        );
}

internal sealed record ReportedJson(
    string Node,
    bool Acked,
    ulong? Incident,
    string? Verdict,
    ulong Result,
    ulong? WindowLeftMs
) : ICtlReply
{
    public static ReportedJson Of(string node, bool acked, ReportReply reply) =>
        new(
            Node: node,
            Acked: acked,
            Incident: reply.HasIncident ? reply.Incident : null,
            Verdict: reply.Verdict.Word(),
            Result: reply.Result,
            WindowLeftMs: reply.HasWindowLeftMs ? reply.WindowLeftMs : null
        );
}

internal sealed record AttachmentTextJson(string Type, string Source, string? Name, string Text) : ICtlReply;

internal sealed record ExportJson(
    string Path,
    IEnumerable<string> Files,
    IEnumerable<string> Unavailable,
    string Notice
) : ICtlReply;
