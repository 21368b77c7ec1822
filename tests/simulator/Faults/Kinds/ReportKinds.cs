using System.Collections.Immutable;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Faults.Kinds;

/// <summary>Words that no death has made: local events, callers, and mistakes.</summary>
internal static class ReportKinds
{
    public static ImmutableArray<FaultKind> All { get; } =
    [new("local event", 2, DrawLocal), new("said of itself", 1, static (dice, at) =>
        {
            var node = dice.SomeNode();
            return Vary(
                new Fault.Said(at, node, node, DrawFatalKind(dice), dice.WindowMs() + (int)dice.Chance.Below(1_000))
            );
        }), new("said of a healthy node", 1, static (dice, at) =>
        {
            var node = dice.SomeNode();
            var windowMs = dice.WindowMs() + (int)dice.Chance.Below(1_000);
            return Vary(new Fault.Said(at, node, dice.SomeOther(node), DrawFatalKind(dice), windowMs));
        }), new("forged record", 1, static (dice, at) =>
        {
            var node = dice.SomeNode();
            var victim = dice.SomeOther(node);
            return new Fault.ForgedRecord(
                at,
                node,
                victim,
                DrawFatalKind(dice),
                dice.WindowMs(),
                dice.Chance.Chance(2, 3)
            );
        })];

    /// <summary>Now and then another word that the door takes: one without a window, or of a local kind.</summary>
    /// <remarks>By a chance of its own, so that the rest of a plan does not hang on it.</remarks>
    public static Fault.Said Vary(Fault.Said reported)
    {
        var chance = new Prng((ulong)reported.At.Ticks);
        return reported with
        {
            WindowMs = chance.Chance(1, 4) ? 0 : reported.WindowMs,
            Word = chance.Below(8) switch
            {
                0 => EventKind.MemoryFault,
                1 or 2 when reported.IsDrill || reported.Victim == reported.Node => EventKind.PowerOff,
                _ => reported.Word,
            },
        };
    }

    private static Fault.Local DrawLocal(Dice dice, TimeSpan at)
    {
        var kind = dice.Chance.Below(4) switch
        {
            0 => EventKind.PowerOff,
            1 => EventKind.MemoryFault,
            2 => EventKind.LinkChange,
            _ => EventKind.OutOfMemory,
        };
        var waits = kind == EventKind.PowerOff || (kind == EventKind.OutOfMemory && dice.Chance.Chance(1, 2));
        var local = new Fault.Local(at, dice.SomeNode(), kind, waits ? dice.WindowMs() : 0);
        return kind == EventKind.OutOfMemory && !waits ? local with { WindowMs = 5_000, IsAsync = true } : local;
    }

    private static EventKind DrawFatalKind(Dice dice) =>
        dice.Chance.Chance(1, 2) ? EventKind.Panic : EventKind.KernelReboot;
}
