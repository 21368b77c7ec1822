using ClusterRas.Evidence.ConmanFiles;

namespace ClusterRas.Evidence.Tests;

public sealed class ConmanFilesTests
{
    private const string Site = """
        # a site's file
        console name=early dev="unix:/run/early"
        Server LogDir="/logs" timestamp=1h port=7001 loopback=ON
        global log="%N.log" ipmiopts="U:admin,P:hunter2"
        console name="a b" \
            dev="ts#1:7001"   # comment
        console name='n2' dev="ipmi:%N-bmc" ipmiopts="p:0x612c62,C:17"
        console name="n3" dev="/dev/ttyS0" log="/other/%D-%Y"
        console name="n4" dev="ipmitool.exp %N-bmc root" log=""
        console name="n5" dev="ipmi:b5" ipmiopts="old,style,-"
        """;

    [Theory]
    [InlineData("", "\n")]
    [InlineData("\uFEFF", "\r\n")]
    public void Conf_AppliesSettingsInOrder(string start, string newline)
    {
        var conf = LoadSaved(start + Site.ReplaceLineEndings(newline), ConmanConf.Load);

        conf.Problems.ShouldBeEmpty();
        (conf.Port, conf.IsLoopback).ShouldBe((7001, true));
        conf.Consoles.Select(c => $"{c.Line}|{c.Name}|{c.Kind}|{c.Resource}|{c.LogPath}|{c.Login}|{c.Login.Password}")
            .ShouldBe([
                "2|early|Unix|/run/early|||",
                "5|a b|Telnet|ts#1:7001|/logs/a_b.log||",
                "7|n2|Ipmi|n2-bmc|/logs/n2.log|admin|a,b",
                "8|n3|Serial|/dev/ttyS0|/other/ttyS0-%Y||",
                "9|n4|Process|n4-bmc||root|",
                "10|n5|Ipmi|b5|/logs/n5.log|old|style",
            ]);
    }

    [Theory]
    [InlineData("hunter2", true, "expected SERVER")]
    [InlineData("console name=a dev='ipmi:b' ipmiopts='P:hunter2", true, "matching quotes")]
    [InlineData("console name=a dev='ipmi:b' ipmiopts='P:x'hunter2'", true, "column 43")]
    [InlineData("console name=a dev='ipmi:b' ipmiopts='P:x,hunter2'", true, "ipmiopts takes")]
    [InlineData("console name=a", true, "needs name")]
    [InlineData("console name=a \\ ", true, "backslash")]
    [InlineData("server port=70000", true, "65535")]
    [InlineData("global log='all.log'", true, "%N")]
    [InlineData("console name=a dev='ipmitool.exp b root hunter2'", false, "process list")]
    [InlineData("global seropts='1152000,8n1'", false, "rounds")]
    [InlineData("server logfile=info", false, "not a priority")]
    public void FaultyDirective_IsReportedWithoutItsSecret_AndTheNextApplies(string line, bool isError, string message)
    {
        var conf = ConmanConf.Parse($"\n{line}\nconsole name=next dev='h:1'");

        var problem = conf.Problems.ShouldHaveSingleItem();
        (problem.Line, problem.IsError).ShouldBe((2, isError));
        problem.Message.ShouldContain(message);
        conf.Consoles[^1].Name.ShouldBe("next");
        $"{problem} {string.Join(' ', conf.Consoles)}".ShouldNotContain("hunter2");
    }

    [Fact]
    public void DamagedFiles_NeitherThrowNorLeakIntoProblems()
    {
        var random = new Random(75);
        for (var round = 0; round < 3000; round++)
        {
            var at = random.Next(Site.Length - 20);
            var text = Site.Remove(at, random.Next(20))
                .Insert(at, new(random.GetItems<char>("\"'\\\n\0 =:,%#x(\u00a0", random.Next(4))));

            string.Join(' ', ConmanConf.Parse(text).Problems.Concat(ConmanPasswords.Parse(text).Problems))
                .ShouldNotContain("hunter");
        }
    }

    [Theory]
    [InlineData("b1", "root", "first")]
    [InlineData("b2", "root", "range#1")]
    [InlineData("b1", "other", "theirs")]
    [InlineData("b1", null, "first")]
    [InlineData("xb1", "root", "fallback")]
    [InlineData("b.lab", "root", "dotted")]
    [InlineData("b1", "nobody", null)]
    public void Passwords_FirstMatchOfHostAndUserWins(string host, string? user, string? password)
    {
        var file = LoadSaved(
            "\uFEFF # x\r\nb1:root:first \r\nb[0-9] : root : range#1 : key\nb2:root:late\nb1:other:theirs\n(:root:x\nshort\nb\\.lab:root:dotted\n:root:fallback",
            ConmanPasswords.Load
        );

        (file.Find(host, user)?.Password).ShouldBe(password);
        file.Problems.Select(problem => problem.Line).ShouldBe([6, 7]);
    }

    private static T LoadSaved<T>(string text, Func<string, T> load)
    {
        var path = Path.GetTempFileName();
        try
        {
            File.WriteAllText(path, text);
            return load(path);
        }
        finally
        {
            File.Delete(path);
        }
    }
}
