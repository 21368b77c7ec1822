using System.Text.Json;
using ClusterRas.Evidence.Watchdogs;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Qmp;

/// <summary>What one line from a QEMU monitor says about its guest.</summary>
/// <param name="Evidence">Null: nothing that concerns a failure.</param>
/// <param name="RunState">The answer to query-status; otherwise empty.</param>
/// <param name="EndsBoot">The guest's kernel is gone, so later events are about another one.</param>
internal sealed record QmpMessage(Attachment? Evidence, string RunState, bool EndsBoot)
{
    private const string Panic = "kernel panic";
    private const string Expired = "watchdog expired";

    /// <exception cref="InvalidDataException">The line is not QMP, or is an error reply.</exception>
    public static QmpMessage Parse(ReadOnlyMemory<byte> line, long unixMs)
    {
        try
        {
            using var document = JsonDocument.Parse(line);
            var root = document.RootElement;
            if (root.TryGetProperty("error", out _))
            {
                throw new InvalidDataException($"QEMU refused a command ({Word(root, "error", "class")})");
            }

            var (name, state) = (Word(root, "event"), Word(root, "return", "status"));
            var (action, reason) = (Word(root, "data", "action"), Word(root, "data", "reason"));
            var why = reason.Length > 0 ? $" ({reason})" : "";

            // A state shares its event's key, so that recovering it never doubles the event.
            var evidence = (name, state) switch
            {
                ("WATCHDOG", _) => Of(
                    name,
                    $"The guest's watchdog expired (action: {action})",
                    action == "reset" ? WatchdogBootStatus.Cause : Expired
                ),
                ("GUEST_PANICKED", _) => Of(name, $"The guest panicked (action: {action})", Panic),
                ("GUEST_CRASHLOADED", _) => Of(name, "The guest panicked with a crash kernel loaded", Panic),
                ("RESET", _) => Of(name, $"The guest was reset{why}", ""),
                ("SHUTDOWN", _) => Of(name, $"The guest was shut down{why}", ""),
                (_, "watchdog") => Of("WATCHDOG", "Found the guest paused by its watchdog", Expired),
                (_, "guest-panicked") => Of("GUEST_PANICKED", "Found the guest stopped after a panic", Panic),
                (_, "shutdown") => Of("SHUTDOWN", "Found the guest shut down", ""),
                (_, "paused") => Of(state, "Found the guest paused", ""),
                (_, "io-error" or "internal-error") => Of(state, $"Found the guest stopped ({state})", $"QEMU {state}"),
                _ => null,
            };
            return new(evidence, state, name is "RESET" or "SHUTDOWN");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new InvalidDataException(
                "it does not speak QMP; use QEMU's -qmp, not -monitor or -qmp-pretty",
                error
            );
        }

        Attachment Of(string name, string summary, string cause) =>
            new(
                name == "WATCHDOG" ? AttachmentTypes.Watchdog : AttachmentTypes.Hypervisor,
                AttachmentSources.Qmp,
                unixMs,
                summary
            )
            {
                Name = name,
                Cause = cause,
            };
    }

    /// <summary>A QAPI enumeration value; empty if it is absent or anything else.</summary>
    private static string Word(JsonElement element, params ReadOnlySpan<string> path)
    {
        foreach (var name in path)
        {
            if (element.ValueKind != JsonValueKind.Object || !element.TryGetProperty(name, out element))
            {
                return "";
            }
        }

        return
            element.ValueKind == JsonValueKind.String
            && element.GetString() is { Length: <= 64 } word
            && word.All(static c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
            ? word
            : "";
    }
}
