namespace ClusterRas.Protocol.Tests;

/// <summary>Its own answers are LINQ's.</summary>
public class EquatableArrayTests
{
    [Theory]
    [InlineData(null)]
    [InlineData(new int[0])]
    [InlineData(new[] { 1 })]
    [InlineData(new[] { 2, 4 })]
    [InlineData(new[] { 1, 2, 3, 4 })]
    public void List_AlsoTheDefault_AnswersAsLinqDoes(int[]? items)
    {
        var list = items is null ? default : EquatableArray.Create<int>(items);
        items ??= [];
        var walked = new List<int>();
        foreach (var item in list)
        {
            walked.Add(item);
        }

        walked.ShouldBe(items);
        list.AsSpan().ToArray().ShouldBe(items);
        list.Contains(1).ShouldBe(items.Contains(1));
        list.Any(int.IsEvenInteger).ShouldBe(items.Any(int.IsEvenInteger));
        list.All(int.IsEvenInteger).ShouldBe(items.All(int.IsEvenInteger));
        list.Count(int.IsEvenInteger).ShouldBe(items.Count(int.IsEvenInteger));
        list.FirstOrDefault(int.IsEvenInteger).ShouldBe(items.FirstOrDefault(int.IsEvenInteger));
        list.Where(int.IsEvenInteger).ShouldBe(items.Where(int.IsEvenInteger));
        list.Select(item => -item).ShouldBe(items.Select(item => -item));
    }
}
