using ClusterRas.Ctl.Inventory;
using ClusterRas.Fabric;

namespace ClusterRas.Ctl.Tests;

/// <summary>The files of other tools. The samples are written for these tests, after each tool's documentation.</summary>
public sealed class InventoryFormatTests : IDisposable
{
    private const string Two = "n1=10.0.0.1; n2=10.0.0.2";
    private const string Xcat = "#node,ip,hostnames,otherinterfaces,comments,disable\n";

    private readonly string folder = Directory.CreateTempSubdirectory("inventory-").FullName;
    private readonly List<string> notes = [];

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData("n1,n2 compute", "n1 compute=true; n2 compute=true")]
    [InlineData("n[1-2] rack=r1,gpu", "n1 gpu=true rack=r1; n2 gpu=true rack=r1")]
    [InlineData("head server\nn1 batch\nn2 batch", "head server=true; n1 batch=true; n2 batch=true")]
    [InlineData("a,n[1-2] bmc=%n-m # all\nn2 Big_Mem\nb", "a bmc=a-m; n1 bmc=n1-m; n2 big-mem=true bmc=n2-m; b")]
    [InlineData("n1 id=77,port=x", "n1 id=77 port=x")]
    public void GendersAttributes_BecomeLabels(string text, string nodes)
    {
        Read(text).ShouldBe(nodes);
        notes.ShouldHaveSingleItem().ShouldContain("read as a genders file");
    }

    [Fact]
    public void GendersFile_IsAlsoKnownByItsName() => Read("n1 login", "genders").ShouldBe("n1 login=true");

    [Fact]
    public void GendersAttributes_ThatMakeNoLabel_AreNamedWithoutTheirValues()
    {
        var many = string.Join(',', Enumerable.Range(10, 15).Select(number => $"x{number}"));

        var node = Read($"n1 ipmi_password=hunter2,motd=a&b,os=a\nn1 os=b,{many},rack=r1");

        node.ShouldStartWith("n1 os=a rack=r1 x10=true");
        node.ShouldEndWith("x23=true");
        notes.ShouldContain(note => note.Contains("\"ipmi_password\", \"motd\", \"os\", \"x24\";"));
        notes.ShouldAllBe(note => !note.Contains("hunter2"));
    }

    [Theory]
    // Warewulf 4 and 3.
    [InlineData(
        "10.1.0.1  n1-data n1-eno2\n10.0.0.1 n1 n1-default n1-eno1\n10.0.0.2 n2 n2-default",
        Two,
        "further addresses of listed hosts: \"10.1.0.1 n1-data\""
    )]
    [InlineData(
        "10.0.0.1 n1.lab n1 n1-eth0.lab n1-eth0\n192.0.2.1 www.example n1-eth1.lab n1-eth1\n10.0.0.2 n2",
        Two,
        "\"192.0.2.1 www.example\""
    )]
    [InlineData("10.0.0.1 n1 n1-lan\n10.0.0.2 n1-gpu n1-gpu-lan", "n1=10.0.0.1; n1-gpu=10.0.0.2", "named like")]
    [InlineData("10.0.0.1 n1\n10.0.0.2 n2\n10.1.0.1 n1-san\n10.1.0.2 n2-san\n10.2.0.1 n1ib0", Two, "n1ib0")]
    [InlineData("10.0.0.1 db\n10.0.1.2 db-copy", "db=10.0.0.1; db-copy=10.0.1.2", "interface: \"db-copy\"")]
    [InlineData(
        "10.0.0.1 n1\n10.1.0.1 en1\n10.0.0.9 gn1",
        "n1=10.0.0.1; en1=10.1.0.1; gn1=10.0.0.9",
        "interface: \"en1\";"
    )]
    [InlineData("10.0.0.1 n1 login\n10.0.0.2 n2.lab n2", Two, "ignored aliases: \"login\";")]
    // xCAT.
    [InlineData(
        Xcat + "\"n1\",\"10.0.0.1\",\"a,b\",\"-ib:10.1.0.1\",,\n\"n2\",\"10.0.0.2\",,,,\"0\"",
        Two,
        "hostnames"
    )]
    [InlineData(Xcat + "n1,10.0.0.1,,,,\nn2,10.0.0.2,,,,\nn3,10.0.0.3,,,,\"yes\"", Two, "disabled rows: \"n3\"")]
    [InlineData(Xcat + "n1,10.0.0.1,,,,\nn2,10.0.0.2,,,,\nn1-bmc,10.1.0.1,,,,", Two, "n1-bmc")]
    [InlineData("#node,groups,status,comments,disable\n\"n1\",\"all,gpu\",\"booted\",,", "n1", "groups")]
    // Other tables and lists.
    [InlineData("# host,ip,role\nn1,10.0.0.1,login\nn2,10.0.0.2,batch", Two, "ignored columns: \"role\"")]
    [InlineData("name,IPv6,IPv4\nn1,fd00::1,10.0.0.1\nn2,,10.0.0.2/32", Two, "column of: \"IPv4\", \"IPv6\"")]
    [InlineData("id,name,ip,os\n901,n1,10.0.0.1,a\n902,n2,10.0.0.2,a", Two, "ignored columns: \"id\", \"os\"")]
    [InlineData("Machine,IP\nn1,10.0.0.1\nn2,10.0.0.2", Two, "names from the column: \"Machine\"")]
    [InlineData(
        """
            NODE NAME  NETWORK  IPADDR    GATEWAY
            n1         default  10.0.0.1  10.0.0.254
            n2                  10.0.0.2  10.0.0.254
            """,
        Two,
        "ignored columns: \"NETWORK\", \"GATEWAY\""
    )]
    [InlineData(
        """
            NAME   INTERNAL-IP   EXTERNAL-IP   OS-IMAGE
            n1     10.0.0.1      <none>        Some Linux 9
            n2     10.0.0.2      192.0.2.2     Some Linux 10
            """,
        Two,
        "column of: \"INTERNAL-IP\""
    )]
    [InlineData("name,BMC-IP,PrivateIpAddress\nn1,10.9.0.1,10.0.0.1\nn2,,10.0.0.2", Two, "columns: \"BMC-IP\"")]
    [InlineData("HOST RACK CPUS\nn1: 0 8\nn2: 1 8", "n1 rack=0; n2 rack=1", "ignored columns: \"CPUS\"")]
    [InlineData(
        "PARTITION NODES STATE NODELIST\nbatch* 3 idle n[1-2],g1\ndebug 1 mix n2\nold 0 n/a",
        "n1; n2; g1",
        "ignored columns: \"PARTITION\""
    )]
    [InlineData("Nodes\nn1\nn2", "n1; n2", "names from the column: \"Nodes\"")]
    [InlineData("n1 10.0.0.1 n1-ib", "n1=10.0.0.1,n1-ib", "read as addresses, not as nodes or aliases: \"n1-ib\"")]
    [InlineData("n1 n2 n3 all", "n1; n2; n3; all", "first of their line: \"all\"")]
    [InlineData("n1\nibsw1\nr1-pdu", "n1; ibsw1; r1-pdu", "interface: \"ibsw1\", \"r1-pdu\"")]
    public void WhatIsLeftOutOrGuessed_IsNamed(string text, string nodes, string note)
    {
        Read(text).ShouldBe(nodes);
        string.Join('\n', notes).ShouldContain(note);
    }

    [Fact]
    public void NetBoxExport_GivesTheMachinesInUse_WithOneAddressEach()
    {
        Read(
                """
                Name,Status,Site,Rack,Role,IP Address,ID,IPv4 Address,IPv6 Address,OOB IP
                n1.example.org,Active,Main,Rack 1,Server,fd00::1/64,1,10.0.0.1/24,fd00::1/64,10.9.0.1/24
                n2,Staged,Main,,GPU server,fd00::2/64,2,,fd00::2/64,
                n3,Active,Main,,Server,,3,,,10.9.0.3/24
                n4,Planned,Main,,Server,10.0.0.4/24,4,10.0.0.4/24,,
                leaf1,Active,Main,,Access Switch,10.0.0.5/24,5,10.0.0.5/24,,
                ,Active,Main,,Blank,,6,,,
                """
            )
            .ShouldBe("n1=10.0.0.1 rack=Rack-1; n2=fd00::2; n3");
        var text = string.Join('\n', notes);
        text.ShouldContain("\"ID\", \"OOB IP\"");
        text.ShouldContain("without an address: \"n3\"");
        text.ShouldContain("decommissioned: \"n4\"");
        text.ShouldContain("equipment: \"leaf1\"");
        text.ShouldContain("these roles: \"Server\", \"GPU server\";");
        text.ShouldContain(":7:2: note: ignored devices without a name");
    }

    [Theory]
    [InlineData("# name,address\nn1,10.0.0.1 rack=r1", "n1=10.0.0.1 rack=r1")]
    [InlineData("n1 labels=a=b,c=d\nn2 rack=r1", "n1 a=b c=d; n2 rack=r1")]
    [InlineData("n1,n2, n3", "n1; n2; n3")]
    [InlineData("name,ipv4 0,ipv4 1\nn1,10.0.0.1,10.1.0.1", "n1=10.0.0.1,10.1.0.1")]
    [InlineData("name  ip        rack\nn1    10.0.0.1\nn2    10.0.0.2  r2", "n1=10.0.0.1; n2=10.0.0.2 rack=r2")]
    public void PlainLists_GetNoNote(string text, string nodes)
    {
        Read(text).ShouldBe(nodes);
        notes.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(Xcat + "\"batch\",\"|10.0.0.($1+0)|\",,,,", "run makehosts")]
    [InlineData("#node,bmc,comments,disable\n\"batch\",,,", "may be groups")]
    [InlineData("n1,10.0.0.1,login1\nn2,10.0.0.2,login2", "something else: \"login1\", \"login2\"")]
    [InlineData("n1 10.0.0.1 n1-bmc", "something else: \"n1-bmc\"")]
    [InlineData("n1 up idle batch\nn2 down busy debug", "something else: \"up\"")]
    [InlineData("n1:4\nn2:4", "slot counts")]
    [InlineData("name,ip\nn1,10.0.0.0/24", "prefix length")]
    [InlineData("n[1-2] rak=r1", "did you mean rack=?")]
    [InlineData("n[2-1] compute", "descending")]
    [InlineData("nodes:\n  - name: node\n    ip: 10.0.0.1", "this is YAML")]
    [InlineData("name,ip,port\nn1,10.0.0.1,22", "another service's: \"22\"")]
    [InlineData("Host n1\n  HostName 10.0.0.1", "an SSH configuration")]
    [InlineData("host n1 {\n  fixed-address 10.0.0.1;\n}", "dhcpd.conf")]
    [InlineData("<hosts/>", "XML")]
    public void WhatCannotBePlaced_IsRefused(string text, string error) =>
        Should.Throw<RefusedException>(() => Read(text)).Message.ShouldContain(error);

    [Fact]
    public void TheSameErrorOnEveryLine_IsCounted()
    {
        var text = string.Join('\n', Enumerable.Range(1, 100).Select(number => $"n_{number}"));

        var lines = Should.Throw<RefusedException>(() => Read(text)).Message.Split('\n');

        lines.Length.ShouldBeLessThan(20);
        lines[^1].ShouldEndWith("more like these");
    }

    [Theory]
    [InlineData("#REF!")]
    [InlineData("#N/A")]
    [InlineData("#NAME?")]
    public void SpreadsheetError_InsteadOfAName_IsRefused(string error) =>
        Should
            .Throw<RefusedException>(() => Read($"Name,IP\nn1,10.0.0.1\n{error},10.0.0.2"))
            .Message.ShouldContain(error);

    [Fact]
    public void DomainOfABmcNetwork_DoesNotGiveTheAddress() =>
        Read("10.9.0.1 n1.ipmi.lab\n10.0.0.1 n1.lab n1\n10.0.0.2 n2.lab").ShouldBe(Two);

    [Fact]
    public void HiddenXcatRows_AreLeftOut_AndTheirColumnIsNotCalledIgnored()
    {
        Read("#node,groups,hidden,comments,disable\nn1,all,,,\nfsp1,fsp,1,,").ShouldBe("n1");
        notes.ShouldContain(note => note.Contains("ignored hidden rows"));
        notes.ShouldAllBe(note => !note.Contains("\"hidden\""));
    }

    [Fact]
    public void XcatRange_IsNamedInANote()
    {
        Read("cn01-cn04\nr1-n2").ShouldBe("cn01-cn04; r1-n2");
        notes.ShouldHaveSingleItem().ShouldContain("named like a range: \"cn01-cn04\";");
    }

    [Fact]
    public async Task InitAndNodesAdd_PrintWhatTheyRead()
    {
        var hosts = Path.Combine(folder, "hosts");
        File.WriteAllText(hosts, "cn[01-40] 10.0.1.[1-40] rack=r1\nhead 10.0.0.1\n");
        string[] init = ["init", "--out", Path.Combine(folder, "site")];
        const string Site = """
            rasctl: read 41 nodes: cn[01-40],head
              head  10.0.0.1
              cn01  10.0.1.1  rack=r1  (and 39 like it)

            """;

        (await Run.OfAsync([.. init, "--hosts", hosts, "--servers", "head"])).Error.ShouldEndWith(Site);
        (await Run.OfAsync([.. init, "--add", "gpu1"])).Error.ShouldBe(
            "rasctl: read 1 node: gpu1\n  gpu1  (by name)\n"
        );
        (await Run.OfAsync([.. init, "--add", "--role", "server", "s2=10.0.0.2:7500"])).Error.ShouldContain(
            "read 1 node: s2\n  s2  10.0.0.2:7500\n"
        );

        // The missing credentials stop it before it connects.
        var add = await Run.OfAsync("nodes", "add", "--hosts", hosts, "--credentials", Path.Combine(folder, "none"));
        add.Error.ShouldStartWith(Site);
    }

    private string Read(string text, string name = "hosts")
    {
        var path = Path.Combine(folder, name);
        File.WriteAllText(path, text);
        var nodes = HostTopology
            .ReadAgents([], path, notes.Add)
            .Select(node =>
            {
                var addresses = node.Addresses.Select(address => address.ToShortString(TopologyDie.GrpcPortDefault));
                return $"{$"{node.Name}={string.Join(',', addresses)}".TrimEnd('=')} {string.Join(' ', node.Labels)}".TrimEnd();
            });
        return string.Join("; ", nodes);
    }
}
