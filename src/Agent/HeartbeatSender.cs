using System.Net;
using ClusterRas.Codec;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Local.Sources;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Agent;

/// <summary>The thread that sends heartbeats. It wakes once a second, allocates nothing, and never waits for the disk, DNS or the thread pool.</summary>
internal sealed class HeartbeatSender(ServerContact contact, FeatureSupervisor supervisor) : IDisposable
{
    private const int ReplyEvery = 3;
    private const int RepliesMax = 256;

    // Soon after a join, so that the first replies are read before the kernel is armed again.
    private static readonly TimeSpan FirstInterval = TimeSpan.FromMilliseconds(200);

    private readonly ManualResetEventSlim wake = new(false, spinCount: 0);
    private readonly byte[] buffer = new byte[AgentHeartbeat.Length + 1];
    private readonly SocketAddress sender = new(System.Net.Sockets.AddressFamily.InterNetworkV6);
    private volatile Plan? plan;
    private volatile ArmingResult panicReporting = new(PanicReportingState.Disabled, "");
    private volatile AgentFaults faults;
    private long sequence;
    private long ranAtMs = ServerContact.NowMs;

    public ArmingResult PanicReporting
    {
        get => panicReporting;
        set => panicReporting = value;
    }

    public CaptureState Capture { get; } = new(static () => { });

    public NodeCapture OwnCapture => new(panicReporting.State, Capture.Paths);

    /// <summary>The self-check's findings. A failed feature is added here, because it may be the self-check.</summary>
    public AgentFaults Faults
    {
        get => supervisor.HasRecent ? faults | AgentFaults.FeatureFailed : faults;
        set => faults = value;
    }

    /// <summary>Whether a server lacks the latest report of the configuration. Set before the thread starts.</summary>
    public Func<NodeId, bool> HasNewConfigurationFor { get; set; } = static _ => false;

    /// <summary>The thread has run in the last few seconds.</summary>
    public bool IsRunning =>
        ServerContact.NowMs - Volatile.Read(ref ranAtMs) < AgentTiming.SilentAfter.TotalMilliseconds;

    /// <summary>Never completes while the thread hangs.</summary>
    public async Task WhenRunningAsync()
    {
        while (!IsRunning)
        {
            await Task.Delay(AgentTiming.HeartbeatEvery);
        }
    }

    /// <summary>Sets where the heartbeats go.</summary>
    public void Configure(AgentSession session, Rail[] rails, ServerNames names)
    {
        var before = plan;
        Rail[] shared = [.. rails.Take(session.Servers.Min(static server => server.Dies.Length))];
        var paths =
            from server in session.Servers
            from die in server.Dies.Take(shared.Length)
            let address = names.Of(die.Grpc, shared[die.Die.Value].Ip)
            where address is not null
            select (server.Id, die.Die, new IPEndPoint(address, (int)session.Reply.AgentPort).Serialize());
        plan = new(session, shared, [.. paths]);
        if (before?.Session != session)
        {
            wake.Set();
        }
    }

    /// <summary>Blocks until cancelled.</summary>
    public void Run(CancellationToken stop)
    {
        using var stopping = stop.Register(wake.Set);
        for (var (round, isNew) = (0L, false); !stop.IsCancellationRequested; round++)
        {
            Volatile.Write(ref ranAtMs, ServerContact.NowMs);
            if (plan is { Rails.Length: > 0 } current)
            {
                ReadReplies(current);
                Send(current, round);
            }

            isNew = wake.Wait(isNew ? FirstInterval : AgentTiming.HeartbeatEvery, CancellationToken.None);
            if (isNew)
            {
                wake.Reset();
            }
        }
    }

    public void Dispose() => wake.Dispose();

    private void ReadReplies(Plan current)
    {
        try
        {
            foreach (var rail in current.Rails)
            {
                for (
                    var count = 0;
                    count < RepliesMax && DatagramSocket.Receive(rail.Datagrams, buffer, sender) is var length and >= 0;
                    count++
                )
                {
                    var key = current.Session.Reply.HeartbeatKey.Span;
                    if (AgentHeartbeatReply.Read(buffer.AsSpan(0, length), key) is { } reply)
                    {
                        contact.Note(reply);
                        if (reply.HearsNetconsole)
                        {
                            Capture.NoteNetconsoleHeard((long)reply.Sequence);
                        }
                    }
                    else if (ServerAnnouncement.Read(buffer.AsSpan(0, length), key) is { } announcement)
                    {
                        contact.Note(announcement);
                    }
                }
            }
        }
        catch (ObjectDisposedException)
        {
            // The rail was replaced, and a new plan follows.
        }
    }

    private void Send(Plan current, long round)
    {
        var (session, turn) = (current.Session, (int)(round % current.Rails.Length));
        var bytes = buffer.AsSpan(0, AgentHeartbeat.Length);
        sequence = Math.Max(sequence + 1, ServerContact.NowMs);
        foreach (var (server, rail, address) in current.Paths)
        {
            if (rail.Value == turn)
            {
                var wantsReply =
                    (round + server.Value) % ReplyEvery == 0 || !contact.IsHeard(server, rail) || !contact.CanAck;
                new AgentHeartbeat(
                    session.Node,
                    session.Boot.Id,
                    server,
                    rail,
                    (ulong)sequence,
                    panicReporting.State,
                    wantsReply
                )
                {
                    Faults = Faults,
                    CapturePaths = Capture.Paths,
                    HasNewConfiguration = HasNewConfigurationFor(server),
                }.Write(bytes, session.Reply.HeartbeatKey.Span);
                DatagramSocket.Send(current.Rails[turn].Datagrams, bytes, address);
            }
        }
    }

    private sealed record Plan(
        AgentSession Session,
        Rail[] Rails,
        (NodeId Server, Die Rail, SocketAddress Address)[] Paths
    );
}
