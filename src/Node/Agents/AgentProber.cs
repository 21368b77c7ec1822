using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Agents;

/// <summary>Probes agents by connecting to their TCP ports. Not thread-safe.</summary>
/// <remarks>It calls the C library and polls when asked, because a <see cref="Socket"/> with its events and timer costs several times as
/// much as the connection attempt. The constants are those of Linux on x86-64 and aarch64.</remarks>
internal sealed unsafe partial class AgentProber : IAgentProber, IDisposable
{
    private const int Inet = 2;
    private const int Inet6 = 10;
    private const int Stream = 1;
    private const int SocketLevel = 1;
    private const int PendingError = 4;
    private const int Linger = 13;
    private const short Writable = 0x4;

    private const int NetworkUnreachable = 101;
    private const int ConnectionReset = 104;
    private const int TimedOut = 110;
    private const int ConnectionRefused = 111;
    private const int HostDown = 112;
    private const int HostUnreachable = 113;
    private const int InProgress = 115;

    private readonly List<Probe> probes = [];

    // The attempts that have no answer yet, and at the same place the probe of each.
    private readonly List<PollEntry> attempts = [];
    private readonly List<Probe> owners = [];

    public void Start(WatchedAgent agent, Instant now)
    {
        var probe = new Probe(agent, now);
        probes.Add(probe);
        foreach (var address in agent.Addresses.AsSpan())
        {
            Connect(probe, address);
        }
    }

    public List<ProbeResult> TakeEnded(Instant now)
    {
        if (probes.Count == 0)
        {
            return [];
        }

        Poll(now);
        List<ProbeResult> ended = [.. probes.Where(static one => one.Attempts == 0).Select(static one => one.Result)];
        probes.RemoveAll(static one => one.Attempts == 0);
        return ended;
    }

    public void Dispose()
    {
        attempts.ForEach(static attempt => _ = close(attempt.Descriptor));
        attempts.Clear();
    }

    private static AgentState StateOf(int error) =>
        error switch
        {
            ConnectionRefused => AgentState.Refused,
            Errno.None or ConnectionReset or Errno.BrokenPipe => AgentState.Accepted,
            HostUnreachable or HostDown or NetworkUnreachable or TimedOut => AgentState.Unreachable,
            _ => AgentState.Missed,
        };

    private static int ErrorOf(int descriptor)
    {
        var (error, length) = (0, (uint)sizeof(int));
        return getsockopt(descriptor, SocketLevel, PendingError, &error, &length) < 0 ? Errno.Invalid : error;
    }

    private static void End(Probe probe, int descriptor, int error)
    {
        if (error == Errno.None)
        {
            // A reset leaves no connection in TIME_WAIT.
            var linger = stackalloc int[] { 1, 0 };
            _ = setsockopt(descriptor, SocketLevel, Linger, linger, 2 * sizeof(int));
        }

        _ = close(descriptor);
        probe.Note(StateOf(error));
    }

    [LibraryImport("libc")]
    private static partial int socket(int family, int type, int protocol);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int connect(int descriptor, ReadOnlySpan<byte> address, uint length);

    [LibraryImport("libc")]
    private static partial int poll(Span<PollEntry> entries, nuint count, int timeoutMs);

    [LibraryImport("libc")]
    private static partial int getsockopt(int descriptor, int level, int name, int* value, uint* length);

    [LibraryImport("libc")]
    private static partial int setsockopt(int descriptor, int level, int name, int* value, uint length);

    [LibraryImport("libc")]
    private static partial int close(int descriptor);

    private void Connect(Probe probe, HostPort address)
    {
        var target = new IPEndPoint(IPAddress.Parse(address.Host), address.Port).Serialize();
        var family = target.Family == AddressFamily.InterNetworkV6 ? Inet6 : Inet;
        var descriptor = socket(family, Stream | LibC.NonBlocking | LibC.CloseOnExec, 0);
        if (descriptor < 0)
        {
            probe.Note(AgentState.Missed);
            return;
        }

        var isConnected = connect(descriptor, target.Buffer.Span, (uint)target.Size) == 0;
        var error = isConnected ? Errno.None : Marshal.GetLastPInvokeError();
        if (error != InProgress)
        {
            End(probe, descriptor, error);
            return;
        }

        attempts.Add(new(descriptor, Writable, 0));
        owners.Add(probe);
        probe.Attempts++;
    }

    /// <summary>Ends the attempts that have an answer or have timed out.</summary>
    private void Poll(Instant now)
    {
        // Without a result of poll, an answer may be waiting, so no attempt can time out.
        if (poll(CollectionsMarshal.AsSpan(attempts), (nuint)attempts.Count, 0) < 0)
        {
            return;
        }

        var kept = 0;
        for (var at = 0; at < attempts.Count; at++)
        {
            var (attempt, probe) = (attempts[at], owners[at]);
            if (attempt.Returned == 0 && now - probe.Result.StartedAt < IAgentProber.Timeout)
            {
                (attempts[kept], owners[kept]) = (attempt, probe);
                kept++;
                continue;
            }

            End(probe, attempt.Descriptor, attempt.Returned == 0 ? TimedOut : ErrorOf(attempt.Descriptor));
            probe.Attempts--;
        }

        CollectionsMarshal.SetCount(attempts, kept);
        CollectionsMarshal.SetCount(owners, kept);
    }

    // struct pollfd.
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct PollEntry(int Descriptor, short Wanted, short Returned);

    private sealed class Probe(WatchedAgent agent, Instant startedAt)
    {
        public ProbeResult Result { get; private set; } = new(agent, AgentState.Unreachable, startedAt);

        /// <summary>How many addresses may still answer.</summary>
        public int Attempts { get; set; }

        /// <summary>An answer on any address counts, and a machine is unreachable only if all its addresses were tried.</summary>
        public void Note(AgentState state)
        {
            if (Weight(state) > Weight(Result.State))
            {
                Result = Result with { State = state };
            }
        }

        private static int Weight(AgentState state) =>
            state switch
            {
                AgentState.Accepted => 3,
                AgentState.Refused => 2,
                AgentState.Missed => 1,
                _ => 0,
            };
    }
}
