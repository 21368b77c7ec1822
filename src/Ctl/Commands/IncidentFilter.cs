using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands;

/// <summary>Selects incidents by kind and opening time. Replies are filtered again, because rasd 0.1.0 ignores these filters.</summary>
internal sealed class IncidentFilter(string[] kinds, DateTimeOffset? since, DateTimeOffset? until)
{
    public bool IsEmpty => kinds.Length == 0 && since is null && until is null && Signature is null && Job is null;

    /// <summary>Only incidents in which this job, pod or unit was running or lost; null: all.</summary>
    public string? Job { get; init; }

    /// <summary>Only incidents with a crash signature that starts with this; null: all.</summary>
    public string? Signature { get; init; }

    /// <summary>How many incidents were rejected only because they have no time.</summary>
    public int Undated { get; private set; }

    public void AddTo(ListIncidentsRequest request)
    {
        request.Kinds.Add(Enum.GetValues<EventKind>().Where(kind => kinds.Contains(EnumNames.Word(kind))));
        request.Job = Job ?? "";
        if (since is { } from)
        {
            request.SinceUnixMs = (ulong)Math.Max(0, from.ToUnixTimeMilliseconds());
        }

        if (until is { } to)
        {
            request.UntilUnixMs = (ulong)Math.Max(0, to.ToUnixTimeMilliseconds());
        }
    }

    public bool Accept(Incident incident)
    {
        if (Job is not null && incident.Workloads is null)
        {
            throw RefusedException.No("this server cannot search by job; upgrade it, or ask another with --node.");
        }

        if (kinds.Length > 0 && !kinds.Contains(EnumNames.Word(incident.Kind)))
        {
            return false;
        }

        if (
            Signature is not null
            && (
                incident.Signature.Length == 0
                || !incident.Signature.StartsWith(Signature, StringComparison.OrdinalIgnoreCase)
            )
        )
        {
            return false;
        }

        if (!incident.HasOpenedUnixMs && (since ?? until) is not null)
        {
            Undated++;
            return false;
        }

        var opened = (long)incident.OpenedUnixMs;
        return (since is null || opened >= since.Value.ToUnixTimeMilliseconds())
            && (until is null || opened <= until.Value.ToUnixTimeMilliseconds());
    }
}
