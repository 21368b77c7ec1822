using ClusterRas.Evidence.Consoles;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.SysRq;

/// <summary>How the kernel answered a key.</summary>
public enum SysRqOutcome
{
    /// <summary>It printed nothing. The key may still have worked.</summary>
    NoEcho,

    /// <summary>It echoed the key's action.</summary>
    Confirmed,

    /// <summary>kernel.sysrq forbids the key.</summary>
    Disabled,

    /// <summary>It printed its help instead.</summary>
    Unsupported,
}

/// <summary>A key that was sent, and what the console printed from its echo on.</summary>
public sealed record SysRqResult(SysRqKey Key, SysRqOutcome Outcome, string Output)
{
    /// <summary>When it was sent.</summary>
    public long UnixMs { get; init; }

    internal bool IsDisconnected => Output.Contains(HangProbe.Disconnected, StringComparison.Ordinal);

    /// <summary>One line for the operator.</summary>
    public string Summary =>
        $"SysRq {Key.Key} ({Key.Effect}) "
        + Outcome switch
        {
            SysRqOutcome.Confirmed when Key.Key is 'm' or 'q' or 't' or 'w' && Output.AsSpan().Count('\n') <= 1 =>
                "confirmed, but nothing more was printed; if the console log level hides it, send key 7 first",
            SysRqOutcome.Confirmed => "confirmed",
            SysRqOutcome.Disabled =>
                $"is disabled; kernel.sysrq on the node must be 1{(Key.Mask > 1 ? $" or include the mask {Key.Mask}" : "")}",
            SysRqOutcome.Unsupported => "is not supported by this kernel",
            _ when IsDisconnected => "got no echo: conmand is not connected to the console",
            _ =>
                "got no echo: SysRq is disabled (kernel.sysrq=0), no getty has the port open, the kernel takes no interrupts, or the console carries no break",
        };

    /// <summary>Adds the output to an incident; after a crash, with its stack trace.</summary>
    /// <returns>Why it was refused; null: committed.</returns>
    public Task<string?> AttachAsync(
        IEvidenceSink sink,
        KernelLogClassifier classifier,
        IncidentId incident,
        ConsolePort port,
        CancellationToken stop
    )
    {
        var isConfirmed = Outcome == SysRqOutcome.Confirmed;
        var mark = port.IsUnverified ? ConsolePort.UnverifiedMark : "";
        var attachment = new Attachment(AttachmentTypes.SysRq, port.Source, UnixMs, Summary + mark)
        {
            // A failure must not replace the output of an earlier attempt.
            Name = isConfirmed ? $"{Key.Key}" : "failed",
            State = isConfirmed ? AttachmentStates.Complete : AttachmentStates.Failed,
            Location = port.Location,
            IsUnauthenticated = true,
        };

        // A conman console is followed, which gives the stack trace already.
        return isConfirmed && Key.Key == 'c' && port.Source == AttachmentSources.Ipmi
            ? sink.AttachLogAsync(incident, attachment, Output, classifier, stop)
            : sink.AttachAsync(incident, attachment, Output, stop);
    }
}
