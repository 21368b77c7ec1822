using System.Collections.Immutable;
using System.Text.Json;
using System.Text.RegularExpressions;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.Kmsg;

/// <summary>A rule of <c>kernel-log-rules.json</c>; docs/host-events.md describes the format.</summary>
internal sealed record KernelLogRule(string Name, Regex Pattern, EventKind Kind, int Burst, int RefillSeconds)
{
    private static readonly ImmutableArray<KernelLogRule> All = Load();

    /// <summary>The first rule that matches a message without its prefix; null: none.</summary>
    public static KernelLogRule? Find(string message) => All.FirstOrDefault(rule => rule.Pattern.IsMatch(message));

    private static ImmutableArray<KernelLogRule> Load()
    {
        using var stream = typeof(KernelLogRule).Assembly.GetManifestResourceStream("kernel-log-rules.json")!;
        using var file = JsonDocument.Parse(stream);
        return [.. file.RootElement.GetProperty("rules").EnumerateArray().Select(Read)];
    }

    private static KernelLogRule Read(JsonElement rule) =>
        new(
            rule.GetProperty("name").GetString()!,
            new Regex(rule.GetProperty("pattern").GetString()!),
            EventWords.TryParse(rule.GetProperty("event").GetString()!, out var kind)
                ? kind
                : throw new InvalidDataException($"unknown event in kernel log rule {rule}"),
            rule.GetProperty("burst").GetInt32(),
            rule.GetProperty("refill_seconds").GetInt32()
        );
}
