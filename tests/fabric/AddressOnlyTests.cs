namespace ClusterRas.Fabric.Tests;

public sealed class AddressOnlyTests
{
    private static readonly Topology Lab = Accept(
        """
        { "name": "n1", "addresses": ["N1.dc1.example."] },
        { "name": "db", "addresses": ["n1.dc2.example:7401"] },
        { "name": "web", "addresses": ["srv7.example"] }
        """
    );

    [Fact]
    public void WireForm_UsesOnlyMembersOfTheFirstRelease()
    {
        var text = TopologyFile.Write(Lab);
        text.ShouldContain("""{ "eid": "0100:0000:6372:6173:0000:0000:0000:0001", "grpc": "n1.dc2.example:7401" }""");
        var back = TopologyFile.Read(text, "t").ShouldBeOfType<TopologyReading.Accepted>();
        back.Warnings.ShouldBeEmpty();
        back.Topology.ShouldBe(Lab);
        back.Topology.HasEids.ShouldBeFalse();
    }

    [Theory]
    [InlineData("N1", "n1")]
    [InlineData("n1.other.", "n1")]
    [InlineData("N1.DC2.example.", "db")]
    [InlineData("SRV7", "web")]
    [InlineData("srv7.other", null)]
    [InlineData("", null)]
    public void Host_IsFoundByDnsRules(string host, string? node) => (Lab.FindHost(host)?.Name).ShouldBe(node);

    [Theory]
    [InlineData(63, 61, true)]
    [InlineData(63, 62, false)]
    [InlineData(64, 1, false)]
    public void HostName_KeepsToDnsLengths(int label, int last, bool isValid) =>
        (
            HostName.Validate(
                string.Concat(Enumerable.Repeat(new string('a', label) + ".", 3)) + new string('b', last) + "."
            )
            is null
        ).ShouldBe(isValid);

    [Theory]
    [InlineData("""{ "name": "a", "address": "a" }""", "did you mean \"addresses\"?")]
    [InlineData("""{ "name": "a" }""", "has no \"addresses\"")]
    [InlineData("""{ "name": "a", "addresses": ["fe80::1"] }""", "warning: node \"a\": fe80::1 is a link-local")]
    [InlineData("""{ "name": "a", "cna": 1, "addresses": ["a"] }""", "[eid-missing]")]
    [InlineData("""{ "id": 0, "name": "a", "addresses": ["a"], "dies": [{ "grpc": "a:1" }] }""", "has both")]
    [InlineData(
        """{ "id": 1, "name": "a", "addresses": ["a"] }, { "name": "b", "addresses": ["b"] }""",
        "has no \"id\""
    )]
    [InlineData(
        """{ "id": 1, "name": "a", "addresses": ["a"] }, { "id": 1, "name": "b", "addresses": ["b"] }""",
        "[id-taken]"
    )]
    [InlineData(
        """{ "name": "a", "addresses": ["a"] }, { "name": "b", "addresses": ["A.:7400"] }""",
        "[address-taken]"
    )]
    public void OneMistake_IsOneProblem(string nodes, string expected) =>
        Read(nodes).All.ShouldHaveSingleItem().ToString().ShouldContain(expected);

    private static TopologyReading Read(string nodes) =>
        TopologyFile.Read($$"""{ "version": 1, "cluster": "lab", "nodes": [ {{nodes}} ] }""", "t");

    private static Topology Accept(string nodes) => Read(nodes).ShouldBeOfType<TopologyReading.Accepted>().Topology;
}
