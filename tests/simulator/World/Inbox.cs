using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.World;

/// <summary>What waits for a process, in the order in which it is to be taken.</summary>
/// <param name="gather">So long the door for datagrams waits for those that come at the same moment; null: each is handed up at once.</param>
/// <param name="came">Something waits that did not before.</param>
internal sealed class Inbox(Agenda agenda, TimeSpan? gather, Action came)
{
    private readonly Queue<Waiting> waiting = new();
    private readonly List<Waiting> gathered = [];
    private WakeUp? handUp;

    public bool IsEmpty => waiting.Count == 0;

    /// <summary>The loop of the product knows that another input follows; a damaged frame never gets that far.</summary>
    public bool HasNext => waiting.TryPeek(out var next) && next.Packed is not { IsDamaged: true };

    public void Put(Input input)
    {
        waiting.Enqueue(new Waiting(input, default, null));
        came();
    }

    /// <summary>A frame is read off the wire when the process runs; only then its durations become instants.</summary>
    public void Put(LinkId link, PackedFrame packed)
    {
        if (gather is not { } within || !packed.IsSmallTalk)
        {
            waiting.Enqueue(new Waiting(null, link, packed));
            came();
            return;
        }

        gathered.Add(new Waiting(null, link, packed));
        if (gathered.Count == 1)
        {
            agenda.At(agenda.Now + within, handUp ??= new WakeUp(HandUp));
        }
    }

    /// <summary>An effect that was not carried out has come back.</summary>
    public bool HasReturned(Effect effect) =>
        waiting.Any(one => one.Input is Input.Returned returned && ReferenceEquals(returned.Effect, effect));

    public bool TryTake(out Waiting next) => waiting.TryDequeue(out next);

    private void HandUp()
    {
        foreach (var one in gathered)
        {
            waiting.Enqueue(one);
        }

        gathered.Clear();
        came();
    }

    /// <summary>An input, or a frame of a link.</summary>
    internal readonly record struct Waiting(Input? Input, LinkId Link, PackedFrame? Packed);
}
