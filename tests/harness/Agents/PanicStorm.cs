using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace ClusterRas.Harness.Agents;

/// <summary>The ack of a synthetic panic.</summary>
/// <param name="After">Since the first report of the storm.</param>
public sealed record PanicAck(int Witness, long Incident, TimeSpan After);

/// <summary>Synthetic agents that panic at once, on one thread and socket. Each keeps the schedule of native/kmod/report.c.</summary>
public sealed class PanicStorm
{
    private const int FirstIntervalMs = 100;
    private const int SteadyRounds = 32;
    private const int FullRoundsAtSteadyInterval = 3;
    private const int TargetsPerSteadyRound = 2;
    private const int SecondReceiptAfterMs = 5;
    private const int LogAfterMs = 50;
    private const int LogCopiesBeforeAck = 2;

    private readonly Dictionary<int, Kernel> kernels;
    private readonly PriorityQueue<Action, long> timers = new();
    private readonly Queue<(Kernel Kernel, int Target)> logs = new();
    private readonly Stopwatch clock = new();
    private Action<ReadOnlySpan<byte>, SocketAddress> send = (_, _) => { };
    private int waiting;

    /// <param name="master">The first target of every kernel.</param>
    /// <param name="logKib">The size of each kernel's log; 0: none is sent.</param>
    public PanicStorm(IEnumerable<SyntheticAgent> victims, int master, int logKib) =>
        kernels = victims.ToDictionary(agent => agent.Node, agent => new Kernel(agent, master, logKib));

    /// <summary>Called on the storm's thread for each ack, with the number of kernels that still wait.</summary>
    public Action<int>? OnAck { get; init; }

    /// <summary>Runs until every kernel has its ack or its window has ended.</summary>
    /// <returns>The acks, by the name of the agent.</returns>
    public Task<Dictionary<string, PanicAck>> RunAsync() =>
        Task.Factory.StartNew(Run, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private Dictionary<string, PanicAck> Run()
    {
        using var udp = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        udp.ReceiveBufferSize = 4 << 20;
        udp.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        send = (datagram, to) => udp.SendTo(datagram, SocketFlags.None, to);
        foreach (var kernel in kernels.Values)
        {
            timers.Enqueue(() => Report(kernel, FirstIntervalMs, steadyRounds: 0), 0);
            timers.Enqueue(() => QueueLogCopies(kernel), LogAfterMs);
        }

        waiting = kernels.Count;
        clock.Start();
        var (buffer, doneAt) = (new byte[2048], (long?)null);

        // Acks go before reports and reports before logs, so that sharing a thread delays them least.
        while (true)
        {
            var now = clock.ElapsedMilliseconds;
            if (udp.Available > 0)
            {
                Receive(buffer.AsSpan(0, udp.Receive(buffer)));
            }
            else if (timers.TryPeek(out _, out var due) && due <= now)
            {
                timers.Dequeue()();
            }
            else if (logs.TryDequeue(out var log))
            {
                SendLog(log.Kernel, log.Target);
            }
            else if (waiting == 0 && now > (doneAt ??= now + SecondReceiptAfterMs))
            {
                return kernels.Values.Where(one => one.Ack is not null).ToDictionary(one => one.Name, one => one.Ack!);
            }
            else
            {
                udp.Poll(TimeSpan.FromMilliseconds(1), SelectMode.SelectRead);
            }
        }
    }

    private void Report(Kernel kernel, int intervalMs, int steadyRounds)
    {
        if (!kernel.IsWaiting)
        {
            return;
        }

        if (RemainingMs(kernel) == 0)
        {
            (kernel.IsWaiting, waiting) = (false, waiting - 1);
            return;
        }

        var count = steadyRounds >= FullRoundsAtSteadyInterval ? TargetsPerSteadyRound : kernel.Targets.Length;
        while (count-- > 0)
        {
            var (witness, address) = kernel.Targets[kernel.NextTarget++ % kernel.Targets.Length];
            send(kernel.Datagrams.Report(witness, RemainingMs(kernel)), address);
        }

        var steadyMs = Math.Max(FirstIntervalMs, (kernel.WindowMs + SteadyRounds - 1) / SteadyRounds);
        timers.Enqueue(
            () => Report(kernel, Math.Min(2 * intervalMs, steadyMs), steadyRounds + (intervalMs == steadyMs ? 1 : 0)),
            Math.Min(clock.ElapsedMilliseconds + intervalMs, kernel.WindowMs)
        );
    }

    private void Receive(ReadOnlySpan<byte> bytes)
    {
        if (
            PanicDatagrams.VictimOf(bytes) is not { } node
            || kernels.GetValueOrDefault(node) is not { IsWaiting: true } kernel
            || RemainingMs(kernel) == 0
            || kernel.Datagrams.ReadAck(bytes) is not var (witness, incident, hasLog)
        )
        {
            return;
        }

        (kernel.Ack, kernel.IsWaiting, waiting) = (new(witness, incident, clock.Elapsed), false, waiting - 1);
        OnAck?.Invoke(waiting);
        SendReceipts(kernel);
        timers.Enqueue(() => SendReceipts(kernel), clock.ElapsedMilliseconds + SecondReceiptAfterMs);
        QueueLog(kernel, Array.FindIndex(kernel.Targets, target => target.Node == witness), isLost: !hasLog);
        QueueLogCopies(kernel);
    }

    private void SendReceipts(Kernel kernel)
    {
        foreach (var (witness, address) in kernel.Targets)
        {
            send(kernel.Datagrams.Receipt(witness, RemainingMs(kernel)), address);
        }
    }

    private void QueueLogCopies(Kernel kernel)
    {
        for (var target = 0; target < kernel.Targets.Length && kernel.LogTargets.Count < LogCopiesBeforeAck; target++)
        {
            QueueLog(kernel, target);
        }
    }

    private void QueueLog(Kernel kernel, int target, bool isLost = false)
    {
        if (kernel.LogTargets.Add(target) || isLost)
        {
            logs.Enqueue((kernel, target));
        }
    }

    private void SendLog(Kernel kernel, int target)
    {
        var (witness, address) = kernel.Targets[target];
        Span<byte> buffer = stackalloc byte[PanicDatagrams.DatagramLengthMax];

        // The last piece comes first, as from the kernel module.
        for (var index = kernel.Datagrams.PieceCount - 1; index >= 0; index--)
        {
            send(kernel.Datagrams.Piece(witness, index, buffer), address);
        }
    }

    private int RemainingMs(Kernel kernel) => (int)Math.Max(0, kernel.WindowMs - clock.ElapsedMilliseconds);

    private sealed class Kernel(SyntheticAgent agent, int master, int logKib)
    {
        public string Name => agent.Name;

        public int WindowMs => agent.PanicWindowMs;

        public PanicDatagrams Datagrams { get; } = new(agent, logKib);

        public (int Node, SocketAddress Address)[] Targets { get; } =
        [.. agent.Servers.OrderBy(server => server.Node != master)];

        public HashSet<int> LogTargets { get; } = [];

        public int NextTarget { get; set; }

        public bool IsWaiting { get; set; } = true;

        public PanicAck? Ack { get; set; }
    }
}
