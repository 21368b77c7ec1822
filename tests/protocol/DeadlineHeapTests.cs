using System.Runtime.CompilerServices;

namespace ClusterRas.Protocol.Tests;

public class DeadlineHeapTests
{
    [Fact]
    public void Earliest_AfterAnyChanges_IsTheMinimum()
    {
        var random = new Random(7);
        var items = Enumerable.Range(0, 20).Select(_ => new StrongBox<Instant>(Instant.Never)).ToArray();
        var heap = new DeadlineHeap<StrongBox<Instant>>(item => item.Value);
        for (var step = 0; step < 5000; step++)
        {
            var item = items[random.Next(items.Length)];
            var before = item.Value;
            item.Value = random.Next(3) == 0 ? Instant.Never : new Instant(random.Next(50));
            if (item.Value < before)
            {
                heap.Note(item);
            }

            if (random.Next(3) == 0)
            {
                heap.Earliest.Nanoseconds.ShouldBe(items.Min(one => one.Value.Nanoseconds));
            }
        }
    }
}
