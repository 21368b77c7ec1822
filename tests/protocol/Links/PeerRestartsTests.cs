using ClusterRas.Fabric;

namespace ClusterRas.Protocol.Tests;

/// <summary>When the master stops waiting for a restarting peer, and how much listening it credits to that peer (protocol.md 10).</summary>
public class PeerRestartsTests
{
    private static readonly NodeId Peer = new(1);
    private static readonly NodeId Suspect = new(2);
    private static readonly EquatableArray<Heard> MissesSuspect = [new Heard(Suspect, default, -1, false)];

    private readonly PeerRestarts restarts = new();

    [Fact]
    public void ThreeProcesses_AreALoop_AndTheirListeningTimesAddUp()
    {
        Run(process: 1, from: 1, to: 2, MissesSuspect);
        Run(process: 2, from: 3, to: 4, MissesSuspect);
        Run(process: 3, from: 5, to: 6, MissesSuspect);
        ListenedAt(6).ShouldBe(TimeSpan.FromSeconds(3));
    }

    [Fact]
    public void Process_ThatLeavesTheTopologyAndReturns_CountsOnce()
    {
        Run(process: 1, from: 1, to: 2, MissesSuspect);
        Run(process: 1, from: 3, to: 4, MissesSuspect);
        Run(process: 2, from: 5, to: 6, MissesSuspect);
        ListenedAt(6).ShouldBeNull();
    }

    [Fact]
    public void Process_WithoutALinkToTheSuspect_AddsNoListeningTime()
    {
        Run(process: 1, from: 1, to: 2, []);
        Run(process: 2, from: 3, to: 4, []);
        Run(process: 3, from: 5, to: 6, MissesSuspect);
        ListenedAt(6).ShouldBe(TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void Time_BeforeATopologyChange_IsNotAdded()
    {
        Run(process: 1, from: 1, to: 2, []);
        Run(process: 2, from: 3, to: 4, []);
        Run(process: 3, from: 5, to: 6, []);
        restarts.NoteLinksChanged(Peer);
        restarts.NoteVector(At(7), Peer, MissesSuspect);
        restarts.NoteVector(At(8), Peer, MissesSuspect);
        ListenedAt(8).ShouldBe(TimeSpan.FromSeconds(1));
    }

    private static Instant At(int seconds) => Instant.Zero + TimeSpan.FromSeconds(seconds);

    private void Run(ulong process, int from, int to, EquatableArray<Heard> vector)
    {
        restarts.NoteHello(At(from), Peer, process);
        restarts.NoteVector(At(to), Peer, vector);
    }

    private TimeSpan? ListenedAt(int seconds) =>
        restarts.ListenedInLoop(At(seconds), Peer, Suspect, Instant.Zero, silentAfter: TimeSpan.FromSeconds(1));
}
