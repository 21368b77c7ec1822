using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Views;

/// <summary>One node's panic reporting state, explained.</summary>
/// <param name="State">The module's state in snake_case.</param>
/// <param name="Armed">The kernel would send a report.</param>
/// <param name="Fix">What to do about it; empty: nothing.</param>
public sealed record PanicReportingView(string State, bool Armed, Level Level, string Reason, string Fix)
{
    /// <summary>The capture method's word.</summary>
    public string Capture { get; init; } = "";
}

/// <summary>Explains panic reporting states for the console, the metrics and the status RPC.</summary>
public static class PanicReportingViewBuilder
{
    /// <summary>The state of one node. Only the serving node's own reason includes details.</summary>
    public static PanicReportingView Of(NodeStatus status, NodeId node) =>
        With(OfModule(status, node), status.PanicReporting.CaptureOf(node));

    /// <summary>The same without regard to the notifier and netconsole.</summary>
    public static PanicReportingView OfModule(NodeStatus status, NodeId node)
    {
        var state = status.PanicReporting.Of(node);
        var view = status.PanicReporting.OnSentryDrivers.Contains(node) ? OfSentryDrivers(state) : Of(state);
        return node == status.Node && status.PanicReporting.LocalDetail is { Length: > 0 } detail
            ? view with
            {
                Reason = $"{view.Reason} ({detail})",
            }
            : view;
    }

    /// <summary>A state with the reason and fix that apply to agents, which have no cluster key and no rasd.json.</summary>
    public static PanicReportingView OfAgents(NodeCapture capture) => With(OfAgentsModule(capture.Module), capture);

    /// <summary>Adds what the node's other capture paths change.</summary>
    private static PanicReportingView With(PanicReportingView module, NodeCapture capture)
    {
        var (gives, paths) = (CaptureTexts.Gives(capture.Method), capture.Paths);
        var (level, reason, fix) = capture switch
        {
            { IsOnFallback: true, IsImpaired: false } => (Level.Good, gives, ""),
            { IsOnFallback: true } => (Level.Weak, $"{module.Reason}; meanwhile {gives}", module.Fix),
            { Module: not (PanicReportingState.Disabled or PanicReportingState.ModuleMissing) } => Unchanged(),
            _ when paths.HasFlag(CapturePaths.NotifierSetUp) => (
                Level.Bad,
                "the crash-kernel notifier is installed, but would not report",
                "see the check CR03 of rasctl doctor on the node"
            ),
            _ when paths.HasFlag(CapturePaths.NetconsoleSetUp) => (
                Level.Bad,
                CaptureTexts.NetconsoleUnheard,
                CaptureTexts.NetconsoleFix
            ),
            _ => Unchanged(),
        };
        return module with { Capture = EnumNames.Word(capture.Method), Level = level, Reason = reason, Fix = fix };

        (Level, string, string) Unchanged() => (module.Level, module.Reason, module.Fix);
    }

    private static PanicReportingView OfAgentsModule(PanicReportingState state) =>
        state switch
        {
            PanicReportingState.Disabled => Of(state) with
            {
                Fix =
                    "in /etc/clusterras/agent.json, add module to sources and panic to events, then restart rasd-agent",
            },
            PanicReportingState.NoPeers => Of(state) with
            {
                Reason = "no server can receive the report",
                Fix = "check the agent's routes to the servers",
            },
            _ => Of(state),
        };

    private static PanicReportingView OfSentryDrivers(PanicReportingState state)
    {
        const string details = "run rasctl get on the node; it names the cause and the fix";
        var view = Of(state);
        var (reason, fix) = state switch
        {
            PanicReportingState.Armed => ("sysSentry's drivers reach a peer on every DIE and wait for the ack", ""),
            PanicReportingState.Unverified => (
                "sysSentry's drivers are armed, but no peer has been seen to answer their URMA heartbeat",
                "if this lasts, check with rasctl get on the node that heartbeat and urma_comm are on; UVB alone cannot be tested"
            ),
            PanicReportingState.Degraded => ("sysSentry's drivers cannot use every DIE or transport", details),
            PanicReportingState.NoPeers => ("sysSentry's drivers have no link to a peer", details),
            PanicReportingState.Failed => ("sysSentry's drivers are not armed", details),
            PanicReportingState.Disabled => (
                "panic reporting is off in sysSentry's drivers",
                "add panic to events in /etc/clusterras/rasd.json, or turn it on with rasctl set on the node"
            ),
            _ => (view.Reason, view.Fix),
        };
        return view with { Reason = reason, Fix = fix };
    }

    private static PanicReportingView Of(PanicReportingState state) => Of(state, EnumNames.Word(state));

    private static PanicReportingView Of(PanicReportingState state, string word) =>
        state switch
        {
            PanicReportingState.Armed => new(
                word,
                Armed: true,
                Level.Good,
                "the kernel reports on every rail that supports netpoll, and waits for the ack",
                ""
            ),
            PanicReportingState.Degraded => new(
                word,
                Armed: true,
                Level.Weak,
                "a rail is unusable or has failed the self-test",
                "the node's rasd log names the rail; check its link, routes and netpoll support, and firewalls or source filters on the way"
            ),
            PanicReportingState.Unverified => new(
                word,
                Armed: true,
                Level.Weak,
                "no self-test has shown that the ack would arrive",
                "if this lasts, run rasctl doctor self-test on that node"
            ),
            PanicReportingState.SelfTestFailed => new(
                word,
                Armed: false,
                Level.Bad,
                "the self-test has failed on every rail",
                "the node's rasd log says why; check its routes and netpoll support, and firewalls or source filters on the way"
            ),
            PanicReportingState.SendOnly => new(
                word,
                Armed: true,
                Level.Weak,
                "the kernel reports, but does not wait for the ack or for handlers",
                "use an interface on which the module can receive, or a longer watchdog timeout; the node's rasd log has details"
            ),
            PanicReportingState.Disabled => new(
                word,
                Armed: false,
                Level.Unknown,
                "the module source or the panic kind is not enabled",
                "in /etc/clusterras/rasd.json, add module to sources and panic to events, then restart rasd"
            ),
            PanicReportingState.ModuleMissing => new(
                word,
                Armed: false,
                Level.Bad,
                "the kernel module is not loaded",
                $"run modprobe clusterras (if that fails, rasctl doctor on the node says why), or {CaptureTexts.OtherMethods}"
            ),
            PanicReportingState.NoNetpoll => new(
                word,
                Armed: false,
                Level.Bad,
                "no interface that leads to a peer supports netpoll",
                "route cluster traffic over an Ethernet interface whose driver supports netpoll"
            ),
            PanicReportingState.NoPeers => new(
                word,
                Armed: false,
                Level.Bad,
                "no peer can receive the report",
                "check that a peer is reachable and has the same cluster key, /etc/clusterras/cluster.key"
            ),
            PanicReportingState.CrashKernelFirst => new(
                word,
                Armed: false,
                Level.Bad,
                "a crash kernel is loaded and starts before the panic notifiers run",
                "add crash_kexec_post_notifiers=1 to the kernel command line, or run rasctl doctor --fix"
            ),
            PanicReportingState.Failed => new(
                word,
                Armed: false,
                Level.Bad,
                "the kernel module could not be armed",
                "see the node's rasd log and dmesg"
            ),
            _ => new(
                EnumNames.Word(PanicReportingState.Unknown),
                Armed: false,
                Level.Unknown,
                "no state received: the node is down",
                ""
            ),
        };
}
