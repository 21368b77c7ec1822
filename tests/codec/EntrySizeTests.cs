using ClusterRas.Fabric;
using ClusterRas.Protocol;

namespace ClusterRas.Codec.Tests;

/// <summary>What the core takes for a batch that fits is a frame that a link carries.</summary>
public sealed class EntrySizeTests
{
    private static readonly string Name = new('n', 63);
    private static readonly string Text = new('€', FreeText.LengthMax);
    private static readonly AuditDetails Audit = new(Text, Text, CodecLimits.UnixMsMax);
    private static readonly NodeId Node = new(Limits.NodeCountMax - 1);
    private static readonly IncidentId Incident = new(new LogIndex(long.MaxValue));

    [Fact]
    public void Batch_AsFullAsTheCoreMakesIt_FitsAFrame()
    {
        foreach (var payload in Samples.Payloads.Concat(Largest()))
        {
            var entry = new Entry(Incident.Index, new Term(long.MaxValue), payload);
            var batch = Times(EntrySize.BatchBytesMax / EntrySize.BytesAtMost(payload), entry);
            var append = new Message.AppendEntries(
                entry.Term,
                Samples.Disk,
                entry.Index,
                entry.Term,
                entry.Index,
                ulong.MaxValue,
                batch
            );

            batch.ShouldNotBeEmpty();
            FrameCodec
                .Encode(new Frame(1, 2, 3, append), Samples.Now)
                .Length.ShouldBeLessThanOrEqualTo(CodecLimits.FrameBytesMax, payload.GetType().Name);
        }
    }

    private static IEnumerable<EntryPayload> Largest()
    {
        var voters = Times(Limits.NodeCountMax, new Voter(Node, new DiskId(UInt128.MaxValue)));
        var handler = new HandlerDeclaration(
            Name,
            [.. Enum.GetValues<EventKind>()],
            TimeSpan.FromDays(1),
            true,
            true,
            true
        );
        yield return new EntryPayload.Bootstrapped(Samples.Cluster, voters, Audit);
        yield return new EntryPayload.Recovered(1, new Term(long.MaxValue), voters[0], voters, Audit);
        yield return new EntryPayload.Muted(Node, handler.Kinds, CodecLimits.UnixMsMax, true, Audit)
        {
            MoreNodes = [.. Enumerable.Range(1_000_000, EntryPayload.NodesMax - 1).Select(id => new NodeId(id))],
        };
        yield return new EntryPayload.Attached(
            Incident,
            new("action", "policy", 1, Text)
            {
                Task = new(1, 1, Text, Text),
                Casualties = Casualties.Of([.. Times(1000, new Workload(Workload.Job, "1") { Title = Text })], 1),
            },
            default
        );
        yield return new EntryPayload.SilenceSeen(
            Incident,
            Times(Limits.NodeCountMax, Node),
            Times(2 * Limits.NodeCountMax, new LastContact(Node, new Die(1), CodecLimits.DurationMsMax, true))
        );
        yield return new EntryPayload.Answered(
            Incident,
            Verdict.Failed,
            ulong.MaxValue,
            Times(CodecLimits.HandlersMax, new HandlerResult(Name, HandlerOutcome.Failed, ulong.MaxValue, Text))
        );
        yield return new EntryPayload.Opened(
            Node,
            Samples.Boot,
            1,
            EventKind.Silent,
            null,
            1,
            1,
            Times(CodecLimits.HandlersMax, handler)
        );
        yield return new EntryPayload.Reported(
            Incident,
            Samples.Report.Event with
            {
                Detail = new EventDetail.Unknown(Times(CodecLimits.DetailBytesMax, (byte)1)),
            },
            1,
            1
        );
        foreach (var length in (int[])[1, TopologyRecord.TextLengthMax])
        {
            yield return new EntryPayload.TopologyChanged(
                1,
                Times(CodecLimits.TopologyAncestorsMax, new string('0', CodecLimits.DigestLength)),
                new string('€', length),
                Times(Limits.NodeCountMax, new FormerNode(Node, Name)),
                Audit
            );
        }
    }

    private static EquatableArray<T> Times<T>(int count, T item) => [.. Enumerable.Repeat(item, count)];
}
