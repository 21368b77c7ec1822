using ClusterRas.Evidence;
using ClusterRas.Fabric;
using ClusterRas.Local.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Sources.KernelModule;

/// <summary>What kernels have sent beside their reports, held in memory until it can be attached. Thread-safe.</summary>
/// <param name="bytesMax">Beyond this total, only the tail of an agent's log is kept. Members always have room.</param>
internal sealed class PanicLogSpool(EvidenceCounters counters, long bytesMax = PanicLogSpool.BytesMax)
{
    /// <summary>The logs of 16,000 kernels, at the usual size.</summary>
    public const long BytesMax = 512L << 20;

    private const int EventsPerNodeMax = 4;

    private readonly Lock gate = new();
    private readonly Dictionary<KernelEventId, Item> items = [];
    private readonly Dictionary<NodeId, int> eventsOfNode = [];
    private readonly Queue<Item> members = new();
    private readonly Queue<Item> agents = new();
    private long bytes;

    /// <summary>When the last piece or reason came; null: it is empty.</summary>
    public Instant? ChangedAt
    {
        get
        {
            lock (gate)
            {
                return items.Count == 0 ? null : field;
            }
        }
        private set;
    }

    /// <returns>It is the first of its event.</returns>
    public bool Add(LogPiece piece, byte[] bootKey, Instant at)
    {
        lock (gate)
        {
            if (Find(piece.Event, at, out var isNew) is not { } item)
            {
                return false;
            }

            if (item.Log is null)
            {
                var isFull = piece.Event.Node.IsAgent && bytes + piece.LogLength > bytesMax;
                item.Log = new(piece.Event.Nonce, piece.LogLength, bootKey, isTailOnly: isFull);
                bytes += item.Log.Size;
            }

            var refusal = piece.Index < item.Log.Dropped ? "overflow" : "repeated";
            Count(item.Log.Add(piece) ? "pieces" : refusal);
            return isNew;
        }
    }

    public void Add(KernelEventId id, NoWaitReason reason, Instant at)
    {
        lock (gate)
        {
            Find(id, at, out _)?.Reason = reason;
        }
    }

    /// <summary>Removes the items that <paramref name="isDue"/> selects, which must not throw. The caller disposes their logs.</summary>
    /// <param name="agentsMax">It looks at all members' items, but only at so many of agents, which take turns.</param>
    public List<Item> Take(int agentsMax, Func<Item, bool> isDue)
    {
        var taken = new List<Item>();
        lock (gate)
        {
            TakeFrom(members, members.Count);
            TakeFrom(agents, Math.Min(agentsMax, agents.Count));
        }

        return taken;

        void TakeFrom(Queue<Item> queue, int count)
        {
            while (count-- > 0)
            {
                var item = queue.Dequeue();
                if (isDue(item))
                {
                    Remove(item);
                    taken.Add(item);
                }
                else
                {
                    queue.Enqueue(item);
                }
            }
        }
    }

    private Item? Find(KernelEventId id, Instant at, out bool isNew)
    {
        isNew = !items.TryGetValue(id, out var item);
        if (item is null)
        {
            var events = eventsOfNode.GetValueOrDefault(id.Node);
            if (events >= EventsPerNodeMax)
            {
                Count("overflow");
                return null;
            }

            items.Add(id, item = new(id));
            eventsOfNode[id.Node] = events + 1;
            (id.Node.IsAgent ? agents : members).Enqueue(item);
        }

        item.ChangedAt = Instant.Max(item.ChangedAt, at);
        ChangedAt = at;
        return item;
    }

    private void Remove(Item item)
    {
        items.Remove(item.Event);
        bytes -= item.Log?.Size ?? 0;
        if (--eventsOfNode[item.Event.Node] == 0)
        {
            eventsOfNode.Remove(item.Event.Node);
        }
    }

    private void Count(string what) => counters.Add(AttachmentSources.KernelModule, what);

    /// <summary>What has come of one event.</summary>
    internal sealed class Item(KernelEventId id)
    {
        public KernelEventId Event => id;

        public long UnixMs { get; } = ClusterTime.UnixMs;

        public Instant ChangedAt { get; set; }

        public Instant? IncidentSeenAt { get; set; }

        public PanicLog? Log { get; set; }

        public NoWaitReason Reason { get; set; }
    }
}
