namespace ClusterRas.Protocol;

/// <summary>
/// The texts that the doctor, rasctl and the console share about capture methods, the ways in which a panic reaches the cluster.
/// </summary>
public static class CaptureTexts
{
    /// <summary>Why netconsole does not count as a node's capture method although it is set up.</summary>
    public const string NetconsoleUnheard = "no server has received the netconsole test line";

    /// <summary>What to do about <see cref="NetconsoleUnheard"/>.</summary>
    public const string NetconsoleFix =
        "look for netconsole.setup_failed in the node's rasd log; if there is none, let UDP port 6666 through to the servers";

    /// <summary>For a node without the module on which nothing else is set up.</summary>
    public const string OtherMethods = "use another capture method: run rasctl kdump setup, or set netconsole_send";

    /// <summary>What the cluster gets when a node with this method panics.</summary>
    public static string Gives(CaptureMethod method) =>
        method switch
        {
            CaptureMethod.Module => "the kernel sends a signed report and its stack trace at once",
            CaptureMethod.Notifier => "the crash kernel sends a signed report, and the dump has the stack trace",
            CaptureMethod.Netconsole =>
                "netconsole shows the panic and its stack trace, unauthenticated and without an ack",
            _ => "a panic shows only as an unresponsive node",
        };
}
