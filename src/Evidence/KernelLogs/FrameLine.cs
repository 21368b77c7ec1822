using System.Text.RegularExpressions;

namespace ClusterRas.Evidence.KernelLogs;

/// <summary>A message that names a function: a frame of a stack trace, or the program counter or link register.</summary>
/// <param name="Name">Without suffixes such as ".isra.0" and ".cold".</param>
/// <param name="IsStale">The unwinder marked it as an old address on the stack.</param>
internal readonly partial record struct FrameLine(string Name, FrameRole Role, bool IsStale)
{
    [GeneratedRegex(
        @"^(?:(?<pc>RIP: (?:0010|e030):|e?pc : |(?:PC|EIP) is at |E?IP: |NIP \[[0-9a-f]+\] |--- (?:interrupt|Exception): [0-9a-f]+ at |Krnl PSW : [0-9a-f ]+\()"
            + @"|(?<lr>lr : |LR is at |ra : )|(?<caller>LR \[[0-9a-f]+\] |LR = )"
            + @"|(?<from>(?:\[<[0-9a-f]+>\] \([^)]+\)|[\w.]+(?: \[\w+\])?) from (?:\[<[0-9a-f]+>\] \()?)"
            + @"|(?:<<?/?[A-Z]+>>? +)*(?:\[[0-9a-f]+\] \[[0-9a-f]+\] )?)"
            + @"(?:\[(?:<[0-9a-f]+>)?\] +)*(?<stale>\? )?\.?(?<name>[A-Za-z_]\w*)(?:\.[\w.]+)?"
            // decode_stacktrace.sh replaces the offset with source lines.
            + @"(?:\+0x[0-9a-f]+/0x| \((?:[\w./+-]+\.(?:[chS]|rs)|\?\?):(?:\d+|\?)[ )])"
    )]
    private static partial Regex Frame { get; }

    public static FrameLine? Parse(string message)
    {
        var hasPlace =
            message.Contains("+0x", StringComparison.Ordinal) || message.Contains(" (", StringComparison.Ordinal);
        if (!hasPlace || Frame.Match(message) is not { Success: true } match)
        {
            return null;
        }

        var role =
            match.Groups["pc"].Success ? FrameRole.ProgramCounter
            : match.Groups["lr"].Success ? FrameRole.LinkRegister
            : match.Groups["caller"].Success ? FrameRole.Caller
            : match.Groups["from"].Success ? FrameRole.Arm32Stack
            : FrameRole.Stack;
        return new(
            match.Groups["name"].Value,
            role,
            match.Groups["stale"].Success || message.EndsWith("(unreliable)", StringComparison.Ordinal)
        );
    }
}

/// <summary>Where a function's address was found.</summary>
internal enum FrameRole
{
    Stack,

    /// <summary>These frames have no heading. An oops there is identified by its program counter alone.</summary>
    Arm32Stack,
    ProgramCounter,

    /// <summary>It matters only after a jump to a bad address: otherwise the trace is complete without it.</summary>
    LinkRegister,

    /// <summary>The link register of powerpc, whose trace has no reliable first frame.</summary>
    Caller,
}
