using System.Collections.Immutable;
using System.Text.Json;

namespace ClusterRas.Schedulers;

/// <summary>The contents of schedulers.json (docs/guides/schedulers.md).</summary>
public sealed record SchedulerSettings
{
    public const string PathDefault = "/etc/clusterras/schedulers.json";
    public const string PathVariable = "CLUSTERRAS_SCHEDULER_CONFIG";

    private const int FileBytesMax = 64 * 1024;
    private const string Names =
        "check, check_timeout_ms, cordon, drain, drain_max_percent, evict, hold_suspects, interval_ms, mark, max_age_ms, reboots_per_hour, tell_jobs";

    public ImmutableArray<FailureKind> Mark { get; init; } = [FailureKind.Panic, FailureKind.Reboot];

    public bool Drain { get; init; } = true;

    public int DrainMaxPercent { get; init; } = 10;

    public ImmutableArray<string> Check { get; init; } = [];

    public TimeSpan CheckTimeout { get; init; } = TimeSpan.FromSeconds(20);

    public bool Evict { get; init; }

    public TimeSpan MaxAge { get; init; } = TimeSpan.FromSeconds(60);

    public bool Cordon { get; init; }

    public bool TellJobs { get; init; } = true;

    public bool HoldSuspects { get; init; }

    public int RebootsPerHour { get; init; }

    public TimeSpan Interval { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Only the default file may be missing.</summary>
    /// <param name="path">Null: that of the environment, or the default.</param>
    /// <exception cref="SchedulerException">The file cannot be read or is invalid.</exception>
    public static SchedulerSettings Read(string? path)
    {
        path ??= Environment.GetEnvironmentVariable(PathVariable) is [_, ..] named ? named : null;
        if (path is null && !Path.Exists(PathDefault))
        {
            return new();
        }

        path ??= PathDefault;
        try
        {
            using var reader = new StreamReader(path);
            var text = new char[FileBytesMax + 1];
            var length = reader.ReadBlock(text);
            return length <= FileBytesMax
                ? Parse(new string(text, 0, length))
                : throw new JsonException($"it is larger than {FileBytesMax / 1024} KiB");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SchedulerException($"cannot read the settings in {path}: {error.Message}");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new SchedulerException($"{path}: {Fabric.Spelling.Plain(error.Message, 400)}");
        }
    }

    private static SchedulerSettings Parse(string text)
    {
        using var document = string.IsNullOrWhiteSpace(text) ? null : JsonDocument.Parse(text);
        return document?.RootElement is { ValueKind: JsonValueKind.Object } root
            ? root.EnumerateObject()
                .Aggregate(new SchedulerSettings(), static (settings, member) => settings.With(member))
            : throw new JsonException("expected one JSON object");
    }

    private SchedulerSettings With(JsonProperty member) =>
        member.Name switch
        {
            "mark" => this with { Mark = [.. Strings(member, "an array of panic, reboot and silent").Select(KindOf)] },
            "drain" => this with { Drain = Switch(member) },
            "drain_max_percent" => this with { DrainMaxPercent = Whole(member, 1, 100) },
            "check" => this with { Check = Command(member) },
            "check_timeout_ms" => this with { CheckTimeout = Milliseconds(member, 1, 600_000) },
            "evict" => this with { Evict = Switch(member) },
            "max_age_ms" => this with { MaxAge = Milliseconds(member, 1000, 3_600_000) },
            "cordon" => this with { Cordon = Switch(member) },
            "tell_jobs" => this with { TellJobs = Switch(member) },
            "hold_suspects" => this with { HoldSuspects = Switch(member) },
            "reboots_per_hour" => this with { RebootsPerHour = Whole(member, 0, 1000) },
            "interval_ms" => this with { Interval = Milliseconds(member, 1000, 3_600_000) },
            _ => throw new JsonException($"unknown setting \"{PlainText.Of(member.Name)}\"; use {Names}"),
        };

    private static FailureKind KindOf(string word) =>
        word switch
        {
            "panic" => FailureKind.Panic,
            "reboot" => FailureKind.Reboot,
            "silent" => FailureKind.Unresponsive,
            _ => throw new JsonException($"mark has \"{PlainText.Of(word)}\"; use panic, reboot or silent"),
        };

    private static bool Switch(JsonProperty member) =>
        member.Value.ValueKind is JsonValueKind.True or JsonValueKind.False
            ? member.Value.GetBoolean()
            : throw Expected(member, "true or false");

    private static int Whole(JsonProperty member, int min, int max) =>
        member.Value.ValueKind == JsonValueKind.Number
        && member.Value.TryGetDouble(out var number)
        && double.IsInteger(number)
        && number >= min
        && number <= max
            ? (int)number
            : throw Expected(member, $"a whole number from {min} to {max}");

    private static TimeSpan Milliseconds(JsonProperty member, int min, int max) =>
        TimeSpan.FromMilliseconds(Whole(member, min, max));

    private static ImmutableArray<string> Command(JsonProperty member)
    {
        const string Form = "an array of strings: an absolute path and its arguments";
        var words = Strings(member, Form);
        return words is [] or [['/', ..], ..] ? words : throw Expected(member, Form);
    }

    private static ImmutableArray<string> Strings(JsonProperty member, string form) =>
        member.Value.ValueKind == JsonValueKind.Array
        && member.Value.EnumerateArray().All(static item => item.ValueKind == JsonValueKind.String)
            ? [.. member.Value.EnumerateArray().Select(static item => item.GetString()!)]
            : throw Expected(member, form);

    private static JsonException Expected(JsonProperty member, string form) => new($"{member.Name} must be {form}");
}
