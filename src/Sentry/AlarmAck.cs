using System.Globalization;
using System.Text.RegularExpressions;

namespace ClusterRas.Sentry;

/// <summary>A subscriber's ack.</summary>
/// <param name="Event">The id of the event that it answers.</param>
/// <param name="Msgid">Copied from the event's text.</param>
/// <param name="Result">Power-off: non-zero vetoes. OOM: pages freed. Otherwise unused.</param>
public sealed partial record AlarmAck(AlarmId Event, ulong Msgid, ulong Result)
{
    private const string Number = @"[ \t-\r]*([+-]?[0-9]+)";

    /// <summary>Whether alarms with this id are acks.</summary>
    public static bool IsAck(AlarmId id) =>
        id is AlarmId.PowerOffAck or AlarmId.OutOfMemoryAck or AlarmId.PanicAck or AlarmId.KernelRebootAck;

    /// <summary>Accepts exactly the texts that sysSentry's monitor accepts; null for any other.</summary>
    public static AlarmAck? Parse(AlarmText alarm)
    {
        var form = alarm.Id is AlarmId.PanicAck or AlarmId.KernelRebootAck ? Remote() : Local();
        return IsAck(alarm.Id) && form.Match(alarm.Text) is { Success: true, Groups: var groups }
            ? new AlarmAck(alarm.Id - 1, Unsigned(groups[1].Value), Unsigned(groups[^1].Value))
            : null;
    }

    // Like strtoul: overflow saturates and a minus sign wraps.
    private static ulong Unsigned(string text) =>
        !ulong.TryParse(text.AsSpan().TrimStart("+-"), CultureInfo.InvariantCulture, out var value) ? ulong.MaxValue
        : text[0] == '-' ? unchecked(0 - value)
        : value;

    [GeneratedRegex($@"\A{Number}_{Number}\z")]
    private static partial Regex Local();

    [GeneratedRegex($$"""\A{{Number}}_\{cna:{{Number}},eid:[^}]{1,39}\}_{{Number}}\z""")]
    private static partial Regex Remote();
}
