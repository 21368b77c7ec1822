using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources.Kmsg;

/// <summary>How far this boot's kernel log has been read, and the reports that await their ack. Thread-safe.</summary>
/// <remarks>
/// A report is saved before it is submitted, so a restart resubmits it under the same id even if
/// the ring buffer has wrapped. The file is only valid for one boot, so it needs no fsync.
/// </remarks>
internal sealed class KmsgCursor
{
    private readonly Lock gate = new();
    private readonly string path;
    private readonly ILogger log;
    private volatile KmsgPosition position;
    private KmsgPosition saved;
    private bool failing;

    public KmsgCursor(string path, BootId boot, ILogger log)
    {
        (this.path, this.log) = (path, log);
        saved = position = Load() is { } found && found.Boot == boot.Value ? found : new(boot.Value, 0, []);
    }

    /// <summary>The first sequence number that has not been read.</summary>
    public long Next => position.Next;

    public ImmutableList<HostReport> Pending => position.Pending;

    /// <summary>Moves past a record. With a report, the new position is saved at once.</summary>
    public void Advance(long sequence, HostReport? report)
    {
        lock (gate)
        {
            position = position with { Next = sequence + 1, Pending = report is null ? Pending : Pending.Add(report) };
            if (report is not null)
            {
                Save();
            }
        }
    }

    /// <summary>Forgets an acknowledged report. If this is never saved, the cluster recognizes the repeat by its id.</summary>
    public void Complete(HostReport report)
    {
        lock (gate)
        {
            position = position with { Pending = Pending.Remove(report) };
        }
    }

    /// <summary>Writes the file if anything has changed. A failure is logged once and does not stop reporting.</summary>
    public void Save()
    {
        lock (gate)
        {
            if (position == saved)
            {
                return;
            }

            try
            {
                File.WriteAllBytes(
                    $"{path}.new",
                    JsonSerializer.SerializeToUtf8Bytes(position, KmsgJson.Default.KmsgPosition)
                );
                File.Move($"{path}.new", path, overwrite: true);
                (saved, failing) = (position, false);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                if (!failing)
                {
                    KmsgLog.CursorFailed(log, path, error.Message);
                }

                failing = true;
            }
        }
    }

    private KmsgPosition? Load()
    {
        try
        {
            // A crash of the machine can leave the previous boot's file empty.
            var found =
                File.Exists(path) && File.ReadAllBytes(path) is { Length: > 0 } bytes
                    ? JsonSerializer.Deserialize(bytes, KmsgJson.Default.KmsgPosition)
                    : null;
            return found is null || found.Pending.All(IsValid)
                ? found
                : throw new JsonException("invalid pending report");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            KmsgLog.CursorFailed(log, path, error.Message);
            return null;
        }
    }

    private static bool IsValid(HostReport? report) =>
        report is { Origin: ReportOrigin.Said or ReportOrigin.KernelLog, WindowMs: null, RaisedAtNs: >= 0 }
        && report.Kind.IsReportable();
}

/// <summary>The content of the cursor file.</summary>
internal sealed record KmsgPosition(UInt128 Boot, long Next, ImmutableList<HostReport> Pending);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(KmsgPosition))]
internal sealed partial class KmsgJson : JsonSerializerContext;
