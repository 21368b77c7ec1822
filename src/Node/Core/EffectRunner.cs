using ClusterRas.Etcd;
using ClusterRas.Fabric;
using ClusterRas.Master.Handlers;
using ClusterRas.Node.Sources;
using ClusterRas.Protocol;
using ClusterRas.Storage;
using ClusterRas.Transport;

namespace ClusterRas.Node;

/// <summary>Hands each effect of the core to the component that carries it out, without waiting for any.</summary>
/// <remarks>An ack, handler call or alarm that was decided too long ago is returned to the core. A process that was paused may no longer be
/// master, and must not act on its earlier decisions (protocol.md 5).</remarks>
internal sealed class EffectRunner(
    CurrentTopology currentTopology,
    ProtocolOptions options,
    ILogger log,
    DiagnosticLog diagnostics,
    ITransport transport,
    Ledger ledger,
    CallerRegistry callers,
    ProposalRegistry proposals,
    Func<Instant> clock,
    CancellationToken stop
)
{
    private readonly Dictionary<int, IEventSource> sources = [];

    // The newest write that has a reply, until it is on disk.
    private Effect.Persist? replying;

    /// <summary>Posts an input to the loop.</summary>
    public required Action<Input> Post { get; init; }

    /// <summary>Starts a job on another thread.</summary>
    public required Action<Effect.RunJob> RunJob { get; init; }

    /// <summary>Null with the embedded Raft.</summary>
    public EtcdBackend? Etcd { get; init; }

    /// <summary>Gets the committed entries.</summary>
    public Archive.ArchiveWorker? Archive { get; init; }

    /// <summary>The handlers that are connected to this node.</summary>
    public required HandlerRoster Roster { get; init; }

    /// <summary>Opens, readdresses and closes links to match a new topology.</summary>
    public required Action<Effect.TopologyTaken> TopologyTaken { get; init; }

    /// <summary>Adds this node's wall clock to outgoing heartbeats.</summary>
    public required PeerClocks Clocks { get; init; }

    /// <summary>Adds to outgoing frames what the core does not know.</summary>
    public Func<Frame, Frame> Stamp { get; init; } = static frame => frame;

    /// <summary>Called with every diagnostic event. It runs on the loop's thread, so it must only note the event and return.</summary>
    public Action<DiagnosticEvent> Noted { get; init; } = static _ => { };

    /// <summary>Called when the node's status may have changed.</summary>
    public required Action Touched { get; init; }

    /// <summary>Called with the reason when the process must stop.</summary>
    public required Action<string> Failed { get; init; }

    /// <summary>Registers a source, so that the acks for its reports go back to it.</summary>
    public void Add(IEventSource source) => sources.Add(source.Number, source);

    /// <summary>Carries out the effects of one step, first those that an ack may wait for; on the loop's thread.</summary>
    public void Run(IReadOnlyList<Effect> effects)
    {
        for (var at = 0; at < effects.Count; at++)
        {
            if (IsUrgent(effects[at]))
            {
                Run(effects[at]);
            }
        }

        var isNews = false;
        for (var at = 0; at < effects.Count; at++)
        {
            if (effects[at] is var effect && !IsUrgent(effect))
            {
                isNews |=
                    effect
                        is Effect.Committed
                            or Effect.Restored
                            or Effect.Note { Diagnostic: not DiagnosticEvent.FrameDropped };
                Run(effect);
            }
        }

        if (isNews)
        {
            Touched();
        }
    }

    /// <summary>Takes the <see cref="Effect.Persist.Reply"/> that a confirmed write has made true, if any; on the ledger's thread.</summary>
    public Effect.Send? TakeReply(Ticket persisted) =>
        Volatile.Read(ref replying) is { } write
        && write.Ticket.CompareTo(persisted) <= 0
        && ReferenceEquals(Interlocked.CompareExchange(ref replying, null, write), write)
            ? write.Reply
            : null;

    // Changes of links are included, because they must keep their place among the frames.
    private static bool IsUrgent(Effect effect) =>
        effect
            is Effect.Release
                or Effect.Send
                or Effect.Persist
                or Effect.ToStore
                or Effect.Relink
                or Effect.CloseLink
                or Effect.TopologyTaken;

    private void Run(Effect effect)
    {
        switch (effect)
        {
            case Effect.Send send:
                transport.Send(send.Link, Stamp(Clocks.Stamp(send.Frame)));
                break;
            case Effect.Relink relink:
                transport.Relink(relink.Link);
                break;
            case Effect.CloseLink close:
                transport.Close(close.Link, close.Reason);
                break;
            case Effect.TopologyTaken taken:
                currentTopology.Take(taken);
                TopologyTaken(taken);
                break;
            case Effect.Persist persist:
                if (persist.Reply is not null)
                {
                    Volatile.Write(ref replying, persist);
                }

                MustTake(ledger.Enqueue(persist.Ticket, persist.Write));
                break;
            case Effect.ToStore store when Etcd is not null:
                Etcd.Send(store.Request);
                break;
            case Effect.RunJob job:
                RunJob(job);
                break;
            case Effect.Committed committed:
                MustTake(ledger.Enqueue(committed));
                Archive?.Follow(committed.Entries);
                break;
            case Effect.Restored restored:
                Archive?.Follow(restored);
                break;
            case Effect.Release release when IsFresh(release, release.Decision):
                Release(release);
                break;
            case Effect.StartHandler start when IsFresh(start, start.Decision):
                Roster.Start(start.Call, stop);
                break;
            case Effect.Alarm alarm when IsFresh(alarm, alarm.Decision):
                log.Alarm(alarm.Incident.Index.Value, alarm.Kind, Name(alarm.Victim));
                break;
            case Effect.Release or Effect.StartHandler or Effect.Alarm:
                // IsFresh has returned the effect to the core.
                break;
            case Effect.WindowOver over:
                callers.Answer(over.Report, new CallerAnswer(null, Verdict.None, 0, false));
                break;
            case Effect.Delivered delivered:
                callers.Answer(
                    delivered.Report,
                    new CallerAnswer(delivered.Incident, delivered.Verdict, delivered.Result, delivered.IsLate)
                );
                break;
            case Effect.Granted granted:
                proposals.Answer(granted);
                break;
            case Effect.Note note:
                diagnostics.Write(note.Diagnostic);
                Noted(note.Diagnostic);
                break;
            default:
                throw new InvalidOperationException($"nobody carries out {effect.GetType().Name}");
        }
    }

    private void MustTake(bool isTaken)
    {
        if (!isTaken && !stop.IsCancellationRequested)
        {
            // Later writes depend on this one, so the node cannot continue without it.
            Failed("the ledger has failed or its write queue is full; check the disk");
        }
    }

    private bool IsFresh(Effect effect, Decision decision)
    {
        if (clock() - decision.At <= options.ElectionTimeoutMin)
        {
            return true;
        }

        Post(new Input.Returned(effect));
        return false;
    }

    private void Release(Effect.Release release)
    {
        log.ReleaseBegun(release.Verdict, release.Report);
        if (release.Device is { } device && sources.TryGetValue(device.Source, out var source))
        {
            source.Release(release);
            return;
        }

        callers.Answer(
            release.Report,
            new CallerAnswer(release.Incident, release.Verdict, release.Result, false),
            isThere => Post(new Input.Released(release.Report, isThere ? ReleaseOutcome.Acked : ReleaseOutcome.Failed))
        );
    }

    private string Name(NodeId node) => currentTopology.Name(node);
}
