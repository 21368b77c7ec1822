namespace ClusterRas.Fabric.Tests;

public sealed class SpanTextTests
{
    [Theory]
    [InlineData("500ms", 500L)]
    [InlineData("0s", 0L)]
    [InlineData("0000000090s", 90_000L)]
    [InlineData("1h30m", 5_400_000L)]
    [InlineData("2 mins", 120_000L)]
    [InlineData("1 week 1 second", 604_801_000L)]
    [InlineData("90", null)]
    [InlineData("-1s", null)]
    [InlineData("1.5h", null)]
    [InlineData("1h ", null)]
    [InlineData("1 month", null)]
    public void Duration_IsParsedOrRefused(string text, long? ms) =>
        ((long?)SpanText.Parse(text)?.TotalMilliseconds).ShouldBe(ms);
}
