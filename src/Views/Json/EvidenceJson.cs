using System.Text.Json.Serialization;
using ClusterRas.Wire.V1;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace ClusterRas.Views.Json;

/// <summary>A piece of evidence. See docs/guides/evidence.md.</summary>
/// <param name="Sha256">If set, /api/v1/attachments/SHA256 returns the text.</param>
public sealed record AttachmentJson(
    string Type,
    string Source,
    string? Name,
    ulong UnixMs,
    string Summary,
    string? State,
    ulong Size,
    string? Sha256,
    string? Location,
    string? Cause,
    string? Signature,
    string? Note,
    bool Unauthenticated,
    string Collector
)
{
    public static AttachmentJson Of(Attachment one, NodeNames names) =>
        new(
            Type: one.Type,
            Source: one.Source,
            Name: one.Name.OrNull(),
            UnixMs: one.UnixMs,
            Summary: one.Summary,
            State: one.State.OrNull(),
            Size: one.Size,
            Sha256: one.Sha256.OrNull(),
            Location: one.Location.OrNull(),
            Cause: one.Cause.OrNull(),
            Signature: one.Signature.OrNull(),
            Note: one.Note.OrNull(),
            Unauthenticated: one.Unauthenticated,
            Collector: names.Of(one.Collector)
        );
}

/// <summary>Evidence that was expected, and how to get it next time.</summary>
/// <param name="Hint">For people.</param>
public sealed record MissingHintJson(string Type, string Hint);

/// <summary>The top frames of a stack trace.</summary>
public sealed record FramesJson(IEnumerable<string> Frames) : IReply;

/// <summary>The boot in which the incident began.</summary>
public sealed record BootDetailsJson(
    string? Kernel,
    ulong Taint,
    string? TaintFlags,
    string? Model,
    string? Firmware,
    [property: JsonIgnore(Condition = WhenWritingNull)] ulong? UptimeMs
)
{
    public static BootDetailsJson? Of(BootDetails? boot) =>
        boot is null
            ? null
            : new(
                Kernel: boot.Kernel.OrNull(),
                Taint: boot.Taint,
                TaintFlags: FlagsOf(boot).OrNull(),
                Model: boot.Model.OrNull(),
                Firmware: boot.Firmware.OrNull(),
                UptimeMs: boot.HasUptimeMs ? boot.UptimeMs : null
            );

    public static string FlagsOf(BootDetails boot) => new Protocol.BootDetails("", boot.Taint, "", "").TaintFlags;
}
