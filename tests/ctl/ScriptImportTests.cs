using System.Text;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Fabric;
using ClusterRas.Sentry.Settings;

namespace ClusterRas.Ctl.Tests;

/// <summary>In the scripts, SET stands for the sentryctl command, WINDOW for a whole line, and NODEn for a node's identity.</summary>
public sealed class ScriptImportTests
{
    [Theory]
    [InlineData("WINDOW >>log 2>&1 </dev/null")]
    [InlineData("2>/dev/null WINDOW&>log || { echo \"can't\" >&2; exit 1; }")]
    [InlineData("SET \\\n  --panic_timeout_ms \\ \n 60000 | tee log")]
    [InlineData("if ! WINDOW;then exit 1;fi")]
    [InlineData("(WINDOW;echo done)")]
    [InlineData("LANG=C sudo -u root timeout 5 bash -ec \"WINDOW\"")]
    [InlineData("out=\"$(WINDOW 2>&1)\"")]
    [InlineData("echo `WINDOW`")]
    [InlineData("sudo bash <<-'END'\n\tWINDOW\n\tEND")]
    [InlineData("cat <<END\ndon't\nEND\nWINDOW")]
    [InlineData("export S=60; C=\"SET\"; C+=' --panic_timeout_ms'\n$C=${S}000")]
    [InlineData("c='WINDOW'; echo \"$c\"; eval \"$c\"")]
    [InlineData("CTL=$(command -v sentryctl)\n\"$CTL\" set sentry_remote_reporter --panic_timeout_ms=60000")]
    [InlineData("run()\n{\n echo \"$*\"; shift; \"$@\"\n}\nrun window WINDOW")]
    [InlineData("t=60000; function f { local t=1; }; f; (t=2); SET --panic_timeout_ms=$t")]
    [InlineData("for try in 1 2 3; do NODE1; WINDOW && break; done")]
    [InlineData("[ $(id -u) = 0 ] || exit 1\na=(x 'y)'); ((n = 1 << 2))\nWINDOW")]
    [InlineData("WINDOW || die 'sentryctl set failed'")]
    [InlineData("ExecStart=/usr/bin/WINDOW")]
    [InlineData("# 2025-01-31\n# step2\n# node settings\n# ticket42\nWINDOW # n7\n# WINDOW")]
    public void OrdinaryShell_IsUnderstood(string script)
    {
        foreach (var ending in new[] { "\n", "\r\n" })
        {
            var reading = Import($"#!/bin/sh\n# sp3\nNODE1\n{script}\n".ReplaceLineEndings(ending));
            reading.All.ShouldBeEmpty();
            Accept(reading).ShouldBe(Accept(Import("NODE1\nWINDOW")));
        }
    }

    [Theory]
    [InlineData("case $(hostname -s) in\n n1) NODE1;;\n 'n2'|n2.lab) NODE2;;\n *) exit 1\nesac\nWINDOW")]
    [InlineData("case $1 in n1) CNA=1;; (n2) CNA=2;; esac; SET --cna=$CNA --eid=PREFIX$CNA; WINDOW")]
    [InlineData("case $(hostname | cut -d. -f1) in n1*) NODE1;; n2.*) NODE2;; esac; WINDOW")]
    [InlineData("h=`hostname`; WINDOW; if [ \"$h\" = n1 ]; then NODE1; elif [[ $h == n2 ]]; then NODE2; fi")]
    [InlineData("for i in {1..2}; do ssh -J gw -tp 22 root@N$i.lab. \"SET --cna=$i --eid=PREFIX$i; WINDOW\"; done")]
    [InlineData("NODE1\nssh n2 'sudo bash -s' <<EOF\nNODE2\nWINDOW\nEOF\nWINDOW")]
    [InlineData("on() { ssh \"$2\" \"$1\"; }; on 'NODE1 && WINDOW' n1; on 'NODE2; WINDOW' n2")]
    [InlineData("# N1\n# step1\nNODE1\n# step2\nWINDOW\n# n2.lab\n# 2025-01-31\nNODE2\nWINDOW")]
    public void ScriptForSeveralNodes_GivesEachItsCommands(string script) =>
        Accept(Import(script)).ShouldBe(Accept(Import("# node n1\nNODE1\nWINDOW\n# node n2\nNODE2\nWINDOW")));

    [Fact]
    public void InitScript_IsReadAsItStarts() =>
        Accept(
                Import(
                    "go() { NODE1; WINDOW; }\ncase \"$1\" in\nstart)\n go;;\nstop)\n SET --panic_timeout_ms=0;;\nesac"
                )
            )
            .ShouldBe(Accept(Import("NODE1\nWINDOW")));

    [Theory]
    [InlineData("run_there \"WINDOW\" n1", "not-imported", "passed to \"run_there\"")]
    [InlineData("pdsh -a WINDOW", "not-imported", "hosts of \"pdsh\"")]
    [InlineData("echo WINDOW >>rc.local", "not-imported", "written to a file")]
    [InlineData("f() { WINDOW; }", "not-imported", "function \"f\"")]
    [InlineData("exit; WINDOW", "not-imported", "after exit")]
    [InlineData("sentryctl \"$@\"", "not-imported", "an argument of the script")]
    [InlineData("echo WINDOW", "ignored", "only printed")]
    [InlineData("case $1 in start) ;; stop) WINDOW;; esac", "ignored", "branch \"stop\"")]
    [InlineData("SET --panic $1", "ignored", "--panic was not checked")]
    [InlineData("[ -f x ] && WINDOW", "assumed", "condition")]
    [InlineData("retry 3 WINDOW", "assumed", "\"retry\"")]
    [InlineData("SET --panic_timeout_ms=${T:-9000}", "assumed", "default")]
    [InlineData("SET --eid=$EID", "unresolved", "$EID, which this script does not set")]
    [InlineData("c=$(cat f); sh -c \"SET --cna $c\"", "unresolved", "--cna depends on the output of $(cat f)")]
    [InlineData("c=1; if x; then c=2; fi; SET --cna=$c", "unresolved", "set under a condition")]
    [InlineData("c=1; ((c++)); SET --cna=$c", "unresolved", "arithmetic")]
    [InlineData("while read -r h; do ssh $h WINDOW; done <hosts", "unresolved", "host depends on $h")]
    [InlineData("if x; then NODE2; fi", "unresolved", "the one on line 1")]
    public void CommandThatIsNotCertain_IsReportedOnceWithItsCause(string line, string rule, string cause)
    {
        var problem = Import($"NODE1\n{line}").All.ShouldHaveSingleItem();
        (problem.Line, problem.Rule.Name).ShouldBe((2, rule));
        problem.Found.ShouldContain(cause);
    }

    [Theory]
    [InlineData("f() { f; }; f;")]
    [InlineData("a=x$a$a;")]
    [InlineData("$(")]
    [InlineData("if ")]
    [InlineData("eval ")]
    public void RunawayScript_IsRefused(string piece) =>
        Import(string.Concat(Enumerable.Repeat(piece, 200)))
            .All.ShouldHaveSingleItem()
            .Found.ShouldContain("too complex");

    [Fact]
    public void RandomSyntax_NeverLosesACommandSilently()
    {
        var pieces =
            "if ,then ,elif ,else ,fi,for ,x ,in ,do ,done,while ,case ,esac,function ,f(),{ ,},(,),$(,`,',\",\\,;,;;,&&,|,<<,>,\n, ,x=,$x,${,$,eval ,sh -c ,ssh ,exit,! ".Split(
                ','
            );
        var random = new Random(72);
        for (var round = 0; round < 5000; round++)
        {
            var script = $"NODE1\n{Noise()} WINDOW {Noise()}";
            var reading = Import(script);
            (!reading.All.IsEmpty || Accept(reading).Ub.Timeouts.PanicMs == 60000).ShouldBeTrue(script);
        }

        string Noise() => string.Concat(random.GetItems(pieces, random.Next(7)));
    }

    private static TopologyReading Import(string script)
    {
        var text = new StringBuilder(script)
            .Replace("NODE1", "SET --cna=1 --eid=PREFIX1")
            .Replace("NODE2", "SET --cna=2 --eid=PREFIX2")
            .Replace("WINDOW", "SET --panic_timeout_ms=60000")
            .Replace("SET", "sentryctl set sentry_remote_reporter")
            .Replace("PREFIX", "fd00:0000:0000:0000:0000:0000:0000:000");
        return TopologyLoader.ReadScripts(
            [new SourceText("n1.sh", Encoding.UTF8.GetBytes(text.ToString()))],
            new SettingsTopologyOptions(),
            null,
            null
        );
    }

    private static Topology Accept(TopologyReading reading) =>
        reading.ShouldBeOfType<TopologyReading.Accepted>(string.Join('\n', reading.All)).Topology;
}
