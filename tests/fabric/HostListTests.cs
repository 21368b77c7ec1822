namespace ClusterRas.Fabric.Tests;

public sealed class HostListTests
{
    [Theory]
    [InlineData("cn[08-10,7],Login", "cn08 cn09 cn10 cn7 login")]
    [InlineData("r[1-2]n[9-10]-ib", "r1n9-ib r1n10-ib r2n9-ib r2n10-ib")]
    [InlineData("n[1-2]0,n10", "n10 n20")]
    [InlineData("n[0-1]", "n0 n1")]
    public void AList_ExpandsToNames_ThatItContains(string text, string names)
    {
        var list = HostList.Parse(text);

        Assert.Equal(names.Split(' '), list.Expand(10));
        Assert.All(names.Split(' '), name => Assert.True(list.Contains(name), name));
    }

    [Theory]
    [InlineData("cn[08-10]", "cn8")]
    [InlineData("cn[8-10]", "cn08")]
    [InlineData("cn[8-10]", "cn11")]
    [InlineData("cn[8-10]", "cn9x")]
    [InlineData("cn[8-10]", "cn")]
    [InlineData("cn1", "cn10")]
    public void AList_ContainsNoOtherName(string text, string name) =>
        Assert.False(HostList.Parse(text).Contains(name));

    [Theory]
    [InlineData("", "empty")]
    [InlineData("a,,b", "empty")]
    [InlineData("cn[1-4", "must look like")]
    [InlineData("cn[a-c]", "must look like")]
    [InlineData("cn[4-1]", "descending")]
    [InlineData("cn[1-]", "incomplete")]
    [InlineData("cn1 cn2", "only letters")]
    public void AnInvalidList_IsRefused(string text, string problem) =>
        Assert.Contains(
            problem,
            Assert.Throws<FormatException>(() => HostList.Parse(text)).Message,
            StringComparison.Ordinal
        );

    [Fact]
    public void AHugeList_Matches_ButDoesNotExpand()
    {
        var list = HostList.Parse("r[0-999999999]c[0-999999999]n[0-999999999]");

        Assert.True(list.Contains("r12c0n999999999"));
        Assert.Equal("a range has more than 100 hosts", Assert.Throws<FormatException>(() => list.Expand(100)).Message);
    }

    [Theory]
    [InlineData("cn10 login cn08 cn09 cn12 cn09", int.MaxValue, "cn[08-10,12],login")]
    [InlineData("n9 n10 r1n1 r2n1 r2n2 n", int.MaxValue, "n,n[9-10],r1n1,r2n[1-2]")]
    [InlineData("n1 n2 n4 n6 n8 x", 5, "n[1-2,4] and 3 more")]
    public void Names_AreCompressed(string names, int lengthMax, string list) =>
        Assert.Equal(list, HostList.Compress(names.Split(' '), lengthMax));

    [Fact]
    public void CompressedNames_ExpandAndMatchExactly()
    {
        var random = new Random(1);
        string[] forms = ["n{0}", "n{0:00}", "n{0:000}-ib", "r1n{0}", "{0}", "n12345678{0}"];
        var all = forms
            .SelectMany(form => Enumerable.Range(0, 120).Select(number => string.Format(null, form, number)))
            .ToHashSet();
        for (var round = 0; round < 20; round++)
        {
            var names = all.Where(_ => random.Next(20) <= round).ToHashSet();
            var list = HostList.Parse(HostList.Compress(names));

            Assert.True(names.SetEquals(list.Expand(names.Count)));
            Assert.True(names.SetEquals(all.Where(list.Contains)));
        }
    }
}
