using System.Text;
using ClusterRas.Ctl.Inventory;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Tests;

public sealed class HostTopologyTests
{
    private static readonly Topology Two = HostTopology.Create(null, ["n1=10.0.0.1", "n2=10.0.0.2"]).Topology;

    [Fact]
    public void Arguments_OfEveryAddressForm_MakeACleanTopology()
    {
        var made = HostTopology.Create(
            "lab",
            ["N1=10.0.0.1,fd00::1", "n2.lab=N2.Lab.:7401,[fd00::2]:7402", "n3=n3,[fd00::3]"]
        );

        made.Warnings.ShouldBeEmpty();
        var text = TopologyFile.WriteShort(made.Topology);
        text.ShouldContain("""{ "id": 0, "name": "n1", "addresses": ["10.0.0.1", "fd00::1"] }""");
        text.ShouldContain("""{ "id": 1, "name": "n2", "addresses": ["n2.lab:7401", "[fd00::2]:7402"] }""");
        Accept(TopologyFile.Read(text, "t")).ShouldBe(made.Topology);
        Accept(TopologyFile.Read(TopologyFile.Write(made.Topology), "t")).ShouldBe(made.Topology);
    }

    [Theory]
    [InlineData("n3=", "has no host")]
    [InlineData("10.0.0.3", "is not a node name")]
    [InlineData("N1=10.0.0.3", "[name-taken]")]
    [InlineData("n3=10.0.0.1:7400", "[address-taken]")]
    [InlineData("n3=10.0.0.3/24", "prefix length")]
    [InlineData("n3=10.0.0.3,10.0.1.3", "has 2 addresses")]
    [InlineData("n3=fe80::3", "link-local")]
    [InlineData("n3=fe80::3%eth0", "link-local")]
    public void Add_OfABadHost_ReportsOneProblem(string host, string cause) =>
        Should
            .Throw<RefusedException>(() => HostTopology.Add(Two, [], [host]))
            .Message.Split('\n')[1..]
            .ShouldHaveSingleItem()
            .ShouldContain(cause);

    [Fact]
    public void Add_KeepsIdsAndSettings()
    {
        var before = Accept(Plan("panic_ms=9000\na 10.0.0.1 id=3 rack=r1\nb 10.0.0.2 id=30"));
        var after = HostTopology.Add(before, [], ["c.lab", "d=10.0.0.4"]).Topology;

        after.Nodes.Select(node => (node.Id.Value, node.Name)).ShouldBe([(0, "d"), (3, "a"), (30, "b"), (31, "c")]);
        var diff = TopologyDiff.Between(before, after);
        diff.Cluster.ShouldBeEmpty();
        diff.Nodes.Keys.ShouldBe(["c", "d"]);
    }

    [Theory]
    [InlineData("n1 10.0.0.1\n\n# spare\nN2.lab.\t10.0.0.2:7400  # new ")]
    [InlineData("Machine,IP\nn1,10.0.0.1\nn2,10.0.0.2")]
    [InlineData("Hostname,BMC IP,Mgmt IP\nn1,10.1.0.1,10.0.0.1\nn2,10.1.0.2,10.0.0.2")]
    [InlineData("n1=10.0.0.1\nn2=10.0.0.2")]
    [InlineData("n1,10.0.0.1\n\"n2\";\"10.0.0.2\"\n,,")]
    [InlineData("127.0.0.1 localhost\nff02::1 ip6-allnodes\n10.0.0.1 n1.lab n1\n10.0.0.2 n2")]
    [InlineData("NAME  ADDRESS\n----  -------\nn1    10.0.0.1\nn2    10.0.0.2")]
    [InlineData("sep=;\nIP Address;Host Name;Port\n10.0.0.1;n1;7400,00\n\n10.0.0.2;n2;\n;;\n")]
    [InlineData("Server list,,\n#,Node,IPv4\n1, n1 ,10.0.0.1\n2,n2, \"10.0.0.2\"")]
    [InlineData("name\thost\tnotes\nn1\t10.0.0.1\t\"Zoë's 19\"\"\nrack\"\nn2\t10.0.0.2")]
    [InlineData("| name | ip |\n|---|---|\n| n1 | 10.0.0.1 |\n| n2 | 10.0.0.2 |")]
    [InlineData("n[1-2] 10.0.0.[1-2]")]
    [InlineData("n[1,2]=10.0.0.[1,2]")]
    [InlineData("name,ip\n\"n[1,2]\",10.0.0.[1-2]")]
    [InlineData("127.0.0.1 n1 localhost\n127.0.1.1 n1.lab n1\n255.255.255.255 broadcasthost\n10.0.0.1 n1\n10.0.0.2 n2")]
    [InlineData("10.0.0.1 n1\n10.1.0.1 n1-ib0\n10.2.0.1 bmc-n1\n10.0.0.2 n2.lab\nfd00::2 n2.lab")]
    [InlineData(
        """
            {"_meta": {"hostvars": {"n1": {"ansible_host": "10.0.0.1", "ansible_port": 22},
              "n2.lab": {"ansible_host": {"__ansible_unsafe": "10.0.0.2"}}}},
             "all": {"children": ["a", "b"]}, "a": {"hosts": ["n1", "localhost"]}, "b": {"hosts": ["n1", "n2.lab"]}}
            """
    )]
    public void HostFile_InAnyEncodingAndLineEnding_GivesTheSameTopology(string text)
    {
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode, Encoding.Latin1 })
        {
            foreach (var ending in new[] { "\n", "\r\n", "\r" })
            {
                Accept(Plan(text.ReplaceLineEndings(ending), encoding)).ShouldBe(Two);
            }
        }
    }

    [Theory]
    [InlineData("name,eid0,eid1,cna\nn1,fd00::1,fd01::1,16")]
    [InlineData("CNA;DIE1 EID;DIE0 EID;Node\n0x10;fd01::1;fd00::1;n1")]
    [InlineData("name,eids,cna\nn1,\"fd00::1, fd01::1\",16.0")]
    [InlineData("主机名,EID0,EID1,CNA\nn1,fd00::1,fd01::1,16")]
    [InlineData("n1,fd00::1,fd01::1,16")]
    public void Spreadsheet_WithEids_EqualsTheInventory(string text) =>
        Accept(Plan(text)).ShouldBe(Accept(Plan("n1 fd00::1 fd01::1 16")));

    [Theory]
    [InlineData("name,ip,\nn1,10.0.0.1,19\" rack\nn2,10.0.0.2,19\" rack", "t:2:13: unusable: an unbalanced quote")]
    [InlineData("name,ip,\nn1,10.0.0.1,\"ä\nb\"\n\nn2,10.0.0.256", "t:5:4: error: node \"n2\": address")]
    [InlineData("name,ip\nn1,10.0.0.1,10.0.1.1", "t:2:13: error: this row has more cells")]
    [InlineData("name,ip\n,10.0.0.1", "t:2:1: error: this row has no name")]
    [InlineData("name,ip\nn1,", "t:2:1: error: this row has no address")]
    [InlineData("name,ip,Owner\nn1,10.0.0.1,me", "t:1:9: note: ignored columns: \"Owner\"")]
    [InlineData("ip,rack\n10.0.0.1,r1\n10.0.0.2,r2", "no column of node names: \"ip\", \"rack\"")]
    [InlineData("Our machines\nrack ip\nr1 10.0.0.1", "t:2:1: error: this header has no column of node names")]
    [InlineData("asset,rack,model\nn1,r1,m650\nn2,r2,m660", "no column of node names")]
    [InlineData("asset;location\nn1;r1\nn2;r2", "no column of node names")]
    [InlineData("clustr=lab\nn1 10.0.0.1", "did you mean cluster=?")]
    [InlineData("n1 10.0.0.1 7401", "ADDRESS:PORT")]
    [InlineData("jetty=5\nn1 10.0.0.1\nn2 10.0.0.2", "an eid is missing for n1, n2")]
    [InlineData("127.0.1.1 n1\n10.0.0.2 n2\n10.0.0.3 n3", "[mixed-loopback]")]
    [InlineData("n1\nn2", "[two-nodes]")]
    [InlineData("PK\u0003\u0004\0", "export a spreadsheet as CSV")]
    [InlineData("n[3-1]", "descending")]
    [InlineData("n[1-]", "incomplete")]
    [InlineData("n[1-999999999]x[1-999999999]", "more than 1000 hosts")]
    [InlineData("n[1-3] 10.0.0.[1-2]", "3 names and 2 addresses")]
    [InlineData("n1 alpha\nn2 beta\nn3 gamma", "t:1:4: note: read as addresses, not as nodes or aliases: \"alpha\"")]
    [InlineData("10.0.0.1 n1\n10.1.0.1 n1-bmc", "ignored further addresses of listed hosts: \"10.1.0.1 n1-bmc\"")]
    [InlineData("[web]\nn1\nn2", "ansible-inventory -i FILE --list")]
    [InlineData("n1 ansible_host=10.0.0.1", "ansible-inventory -i FILE --list")]
    [InlineData("n[01:04]", "ansible-inventory -i FILE --list")]
    [InlineData("---\nweb:\n  hosts:\n    n1:", "ansible-inventory -i FILE --list")]
    [InlineData("{\"_meta\": {", "incomplete or invalid")]
    [InlineData("""{"_meta":{"hostvars":{"n":{"ansible_host":"{{ ip }}"}}},"a":{"hosts":["n"]}}""", "is a template")]
    [InlineData("ClusterName=x\nNodeName=cn[01-04] CPUs=8", "t:2:1: unusable: this is Slurm's")]
    public void HostFile_WithOneMistake_ReportsOneProblem(string text, string expected) =>
        Plan(text).All.ShouldHaveSingleItem().ToString().ShouldContain(expected);

    [Theory]
    [InlineData("cn[08-10,12]", "cn08 cn09 cn10 cn12")]
    [InlineData("r[1-2]n[9-10].lab", "r1n9 r1n10 r2n9 r2n10")]
    [InlineData("cn01,cn02,cn03", "cn01 cn02 cn03")]
    [InlineData("n1,n10", "n1 n10")]
    [InlineData("alpha,beta,gamma", "alpha beta gamma")]
    [InlineData("login,cn[1-2]", "login cn1 cn2")]
    [InlineData("cn[1,3],gpu[1-2]", "cn1 cn3 gpu1 gpu2")]
    public void ListsOfNames_GiveEveryNode_InFilesAndArguments(string list, string names)
    {
        var made = HostTopology.Create(null, [list]).Topology;
        made.Nodes.Select(node => node.Name).ShouldBe(names.Split(' '));
        Accept(Plan(list)).ShouldBe(made);
    }

    [Theory]
    [InlineData("n1,n1-a,n1-b", "n1=n1-a,n1-b")]
    [InlineData("n1 n2.lab", "n1=n2.lab")]
    [InlineData("n1=n2", "n1=n2")]
    [InlineData("n[1-2] ib-n[1-2]", "n1=ib-n1 n2=ib-n2")]
    [InlineData("n1 n2\nn3 n4", "n1 n2 n3 n4")]
    public void HostNames_AreAddressesOnlyWhereTheyLookLikeIt(string text, string arguments) =>
        Accept(Plan(text)).ShouldBe(HostTopology.Create(null, arguments.Split(' ')).Topology);

    [Fact]
    public void ThirtyTwoOrdinaryHosts_NeedNoLimitAndGetNoNote() =>
        Plan(string.Join('\n', Enumerable.Range(1, 32).Select(n => $"node{n}"))).All.ShouldBeEmpty();

    [Fact]
    public void RandomInput_IsRefusedOrReadsBackEqual()
    {
        string[] pieces =
        [
            "name,ip\n",
            "name",
            "eid",
            "n1",
            "n2",
            "10.0.0.1",
            "fd00::1",
            "id=",
            "port=",
            "grpc=",
            "7",
            "=",
            ",",
            ";",
            "\"",
            " ",
            " ",
            "\n",
            "\t",
            "#",
            "é",
            "{id}",
            "[1-2]",
            "[",
        ];
        var random = new Random(72);
        for (var round = 0; round < 5000; round++)
        {
            var text = string.Concat(random.GetItems(pieces, random.Next(10)));
            if (Plan(text) is TopologyReading.Accepted { Topology: var made })
            {
                Accept(TopologyFile.Read(TopologyFile.WriteShort(made), "t")).ShouldBe(made, text);
            }
        }
    }

    private static TopologyReading Plan(string text, Encoding? encoding = null)
    {
        encoding ??= Encoding.UTF8;
        return HostInventory.Read(
            SourceText.Decode("t", [.. encoding.Preamble, .. encoding.GetBytes(text)]),
            new(null, [], null),
            null
        );
    }

    private static Topology Accept(TopologyReading reading) =>
        reading.ShouldBeOfType<TopologyReading.Accepted>(string.Join('\n', reading.All)).Topology;
}
