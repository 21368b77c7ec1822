using System.Diagnostics;
using ClusterRas.Fabric;
using ClusterRas.Sentry;

namespace ClusterRas.Demo;

/// <summary>A victim's kernel tells the kernels of two other nodes, and waits for their acks.</summary>
internal sealed class FailureReports(Stage stage, Machine victim, SampleEvent kind)
{
    // The promise is a commit within 3.5 s of the word, and the ack at once after it.
    private static readonly TimeSpan AckWithin = TimeSpan.FromSeconds(3.5);
    private const int WindowSeconds = 35;
    private int bootCounter;

    /// <summary>When the last of the acks came, on <see cref="Stopwatch"/>'s clock.</summary>
    public long LastAckAt { get; private set; }

    /// <summary>Reads from the cluster which life the victim's kernel was armed for.</summary>
    public async Task ArmAsync(Machine asked) =>
        bootCounter = (await stage.Operator.StatusAsync(asked, stage.Stop))?[victim.Name].BootCounter ?? 0;

    /// <summary>Tells all witnesses at once; ends when each has its ack or its window is over.</summary>
    /// <returns>How long the first ack took; null: there was none.</returns>
    public async Task<TimeSpan?> TellAsync(IReadOnlyList<Machine> witnesses)
    {
        var armed = new ArmedTimeout(WindowSeconds, bootCounter);
        var text = string.Join(" and ", witnesses.Select(w => w.Name));
        stage.Timeline.Say(victim.Name, kind.Says);
        stage.Timeline.More($"its kernel notifies {text} and waits up to {WindowSeconds} s for an ack");
        var acks = await Task.WhenAll(witnesses.Select(async w => (Witness: w, Ack: await TellAsync(w, armed))));
        LastAckAt = Stopwatch.GetTimestamp();
        var first = acks.Min(a => a.Ack?.After);
        stage.Expectations.State(
            acks.All(a => a.Ack is { } ack && ack.After <= AckWithin),
            $"both witnesses get the ack within {AckWithin.TotalSeconds:0.0} s"
                + (first is { } soonest ? $"; {victim.Name} can proceed after {Seconds.Of(soonest)}" : "")
        );
        return first;
    }

    private async Task<KernelAck?> TellAsync(Machine witness, ArmedTimeout armed)
    {
        // Each witness hears of another DIE of the victim, as kernels that send on both.
        var die = victim.Node.Dies[witness.Number % FixtureTopology.DieCount];
        var ack = await witness.Kernel.TellAsync(
            (msgid, start) => kind.Make(msgid, start, (ulong)armed.Ms, victim.Node.Cna ?? default, die.Eid),
            stage.Stop
        );
        if (ack is null)
        {
            stage.Timeline.Say(witness.Name, $"no ack; the window of {WindowSeconds} s is over");
            stage.Timeline.More(string.Join("\n                      ", witness.LogTail().TakeLast(10)));
        }
        else
        {
            // The kernel counts whole seconds; the last digits of the armed number only say which life it is.
            var left = TimeSpan.FromSeconds(WindowSeconds) - ack.After;
            stage.Timeline.Say(
                stage.Timeline.At(ack.At),
                witness.Name,
                $"ack for {victim.Name}'s {kind.Noun}, {Seconds.Of(ack.After)} after the report; "
                    + $"{Seconds.Of(left)} of {WindowSeconds} s were left"
            );
        }

        return ack;
    }
}
