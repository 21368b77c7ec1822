using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Serial;
using ClusterRas.Ctl.Text;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Power;

/// <summary><c>rasctl power status|is-off NODE</c>.</summary>
internal static class PowerCommands
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    public static Command Create(AskingOptions asking, Surroundings surroundings) =>
        new("power", "Ask a node's BMC for its power state, or vouch for a BMC or console.")
        {
            Define(
                new("status", "Print a node's power state. Exits with 1 if it is unknown."),
                reading => reading.HasOn,
                asking,
                surroundings
            ),
            Define(
                new("is-off", "Exit with 0 only if a failed node is confirmed to be powered off now."),
                reading => reading.ConfirmedOff,
                asking,
                surroundings
            ),
            VouchCommand.Create(asking, surroundings),
        };

    private static Command Define(
        Command command,
        Func<PowerReading, bool> succeeds,
        AskingOptions asking,
        Surroundings surroundings
    )
    {
        var node = new Argument<string>("NODE") { Description = "A server or agent" };
        command.Add(node);
        command.SetAction(
            async (parsed, stop) =>
            {
                var name = parsed.GetRequiredValue(node);
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop, tryLast: name);
                name = (await SerialCalls.FindAsync(asked, name, stop)).NodeName;
                var request = new ReadPowerRequest { NodeName = name };
                var reading = await asked.ReadAsync(
                    asked.SerialConsoles.ReadPowerAsync,
                    request,
                    "see docs/guides/recovery.md",
                    stop,
                    Timeout
                );
                var mark = reading.Unverified ? " (unverified BMC)" : "";
                surroundings.Out.WriteLine(
                    asking.IsJson(parsed)
                        ? PowerJson.Of(name, reading).ToJson()
                        : Printable.Of($"{name}: power {PowerJson.StateOf(reading)}{mark}")
                );
                await surroundings.Out.FlushAsync(stop);
                if (!succeeds(reading) || reading is { On: false, ConfirmedOff: false })
                {
                    surroundings.Note(
                        Printable.Of(reading.HasOn ? $"not confirmed off: {reading.Reason}" : reading.Reason)
                    );
                }

                return succeeds(reading) ? ExitCode.Done : ExitCode.Refused;
            }
        );
        return command;
    }
}
