using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ClusterRas.Ctl.Inventory;
using ClusterRas.Ctl.TopologyFiles;
using ClusterRas.Security;

namespace ClusterRas.Ctl.Tests;

[SupportedOSPlatform("linux")]
public sealed class InitTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("init-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task Init_WritesABundlePerNode_AndAddExtendsIt()
    {
        (
            await RunAsync("init --cluster lab --out @ n1=10.0.0.1 n2=10.0.0.2:7500 admin=admin.lab.test")
        ).ExitCode.ShouldBe(0);
        var first = File.ReadAllText($"{folder}/n1/tls/node.crt");
        (await RunAsync("init --add --out @ n4=10.0.0.4")).ExitCode.ShouldBe(0);

        foreach (
            var (directory, node, host) in new[]
            {
                ("n1", "n1", "10.0.0.1"),
                ("admin.node", "admin", "admin.lab.test"),
                ("n4", "n4", "10.0.0.4"),
            }
        )
        {
            NodeCertificate
                .Load($"{folder}/{directory}/tls", "lab", node)
                .Certificate.MatchesHostname(host)
                .ShouldBeTrue();
            File.ReadAllText($"{folder}/{directory}/cluster.key")
                .ShouldBe(File.ReadAllText($"{folder}/ca/cluster.key"));
            File.ReadAllText($"{folder}/{directory}/topology.json").ShouldContain("10.0.0.4");
        }

        File.ReadAllText($"{folder}/n1/tls/node.crt").ShouldBe(first);
        Directory
            .GetFiles(folder, "*.key", SearchOption.AllDirectories)
            .Select(File.GetUnixFileMode)
            .Distinct()
            .ShouldBe([UnixFileMode.UserRead | UnixFileMode.UserWrite]);
        (await RunAsync("config check @/n4/rasd.json @/n4/topology.json")).ExitCode.ShouldBe(0);
    }

    [Theory]
    [InlineData("cn[01-33]", "cn01 cn02 cn03", "cn04 cn33", "cn01 cn34 cn4")]
    [InlineData("cn[00001-10000]", "cn00001 cn00002 cn00003 cn00004 cn00005", "cn10000", "cn10001")]
    [InlineData("cn[1-4] login --servers login,cn[3-4]", "cn3 cn4 login", "cn1 cn2", "login")]
    [InlineData("--hosts @/racks --servers 3", "a1 b1 c1", "a2 c20", "a1")]
    [InlineData("--hosts @/voters", "a7 a8 a9", "a1", "a7")]
    [InlineData("--hosts @/ansible", "r0n r1n r2n r3n r4n", "r5n r9999n", "r4n")]
    [InlineData("r[1-2000]n[1-2] --servers 1", "r1n1", "r1n2 r2000n2 r2001n9", "login")]
    public async Task Init_OfASite_ChoosesServers_AndWritesOneBundleForTheAgents(
        string arguments,
        string servers,
        string admitted,
        string refused
    )
    {
        var hosts = Enumerable.Range(0, 10_000).Select(at => $"\"r{at}n\"").ToList();
        var variables = hosts.Select(host => $$"""{{host}}: {"motd": "{{new string('x', 100)}}"}""");
        File.WriteAllText(
            $"{folder}/ansible",
            $$$"""{"_meta": {"hostvars": { {{{string.Join(',', variables)}}} }}, "g": {"hosts": [{{{string.Join(',', hosts)}}}]}}"""
        );
        File.WriteAllText($"{folder}/racks", "a[1-20] rack=a\nb[1-20] rack=b\nc[1-20] rack=c\n");
        File.WriteAllText($"{folder}/voters", "control=a7,a8,a9\na[1-40] rack=a\n");

        (await DoAsync($"init --cluster lab --out @/c {arguments}")).Out.ShouldContain("enable --now rasd-agent");

        var (topology, bundle) = (
            TopologyLoader.LoadToAsk($"{folder}/c/ca/topology.json", ""),
            $"{folder}/c/agent.bundle"
        );
        topology.Nodes.Select(node => node.Name).ShouldBe(servers.Split(' '));
        topology.Tuning[Fabric.ClusterOption.AgentPort].ShouldBe(7401);
        Directory
            .GetFiles(bundle)
            .Select(Path.GetFileName)
            .Order()
            .ShouldBe(["agent.json", "ca.crl", "ca.crt", "join-token"]);
        File.GetUnixFileMode($"{bundle}/join-token").ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite);
        File.ReadAllText($"{bundle}/agent.json").ShouldContain($"\"{topology.Nodes[0].Name}:7400\"");
        var scope = await ScopeAsync(bundle, File.ReadAllText($"{bundle}/join-token"));
        admitted.Split(' ').ShouldAllBe(name => scope.Admits(name));
        refused.Split(' ').ShouldAllBe(name => !scope.Admits(name));
    }

    [Theory]
    [InlineData("http://127.0.0.1:2379", true)]
    [InlineData("http://etcd1:2379", false)]
    public async Task ServerWithTls_ReachesEtcdInClearText_OnlyOnLoopback(string url, bool isValid)
    {
        await DoAsync("init --out @/c n1=10.0.0.1 --etcd https://etcd1:2379");
        var file = $"{folder}/c/n1/rasd.json";
        File.WriteAllText(file, File.ReadAllText(file).Replace("https://etcd1:2379", url, StringComparison.Ordinal));

        var check = await RunAsync($"config check {file}");

        (check.ExitCode == 0).ShouldBe(isValid);
        (check.Out + check.Error).Contains("in clear text", StringComparison.Ordinal).ShouldBe(!isValid);
    }

    [Theory]
    [InlineData("https://pager.test/hook?a=1&b=2", false)]
    [InlineData("http://pager.test/hook", true)]
    public async Task Init_WithAWebhook_GivesEveryServerAPrivateChannelFile(string url, bool isClearText)
    {
        var run = await DoAsync($"init --cluster lab --out @/c s1=10.0.0.1 --webhook {url}");
        await DoAsync("init --add --out @/c s2=10.0.0.2");

        run.Out.ShouldContain("notify test pager");
        run.Out.Contains("not encrypted", StringComparison.Ordinal).ShouldBe(isClearText);
        foreach (var server in new[] { $"{folder}/c/s1", $"{folder}/c/s2" })
        {
            File.ReadAllText($"{server}/rasd.json").ShouldContain("\"notifications\": \"notifications.json\",");
            File.ReadAllText($"{server}/notifications.json").ShouldContain($"\"webhook\": \"{url}\"");
            File.GetUnixFileMode($"{server}/notifications.json")
                .ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite);
            await DoAsync($"config check {server}/rasd.json");
        }
    }

    [Fact]
    public async Task Init_OfASite_GivesItsServersTheInventoryAndEtcd_AndAddMakesAgents()
    {
        File.WriteAllText(
            $"{folder}/hosts",
            "name,ip,rack,labels\ns1,10.0.0.1,r1,\ncn[1-2],10.0.1.[1-2],r2,gpu=a100 row=3\n"
        );
        File.WriteAllText($"{folder}/secret", "pw\n");
        var etcd =
            "--etcd https://etcd1:2379 --etcd https://[fd00::1]:2379 --etcd-user lab --etcd-password-file @/secret";
        await DoAsync($"init --cluster lab --out @/c --hosts @/hosts --servers s1 --nodes-may-sleep {etcd}");

        (await DoAsync("init --add --out @/c gpu[1-2]")).Out.ShouldContain("nodes add 'gpu[1-2]'");
        (await DoAsync("init --add --out @/c --role server s2=10.0.0.2")).Error.ShouldContain("hold the cluster key");

        Directory.Exists($"{folder}/c/gpu1").ShouldBeFalse();
        var scope = await ScopeAsync(
            $"{folder}/c/agent.bundle",
            File.ReadAllText($"{folder}/c/agent.bundle/join-token")
        );
        "cn1 cn3 gpu2 gpu3".Split(' ').Where(scope.Admits).ShouldBe(["cn1", "gpu2"]);
        foreach (var server in new[] { $"{folder}/c/s1", $"{folder}/c/s2" })
        {
            File.ReadAllLines($"{server}/inventory.txt")[1..]
                .ShouldBe([
                    "s1=10.0.0.1 labels=rack=r1",
                    "cn1=10.0.1.1 labels=gpu=a100,rack=r2,row=3",
                    "cn2=10.0.1.2 labels=gpu=a100,rack=r2,row=3",
                    "gpu1",
                    "gpu2",
                ]);
            File.ReadAllText($"{server}/rasd.json")
                .ShouldContain("\"etcd\": [\"https://etcd1:2379\", \"https://[fd00::1]:2379\"],\n");
            File.ReadAllText($"{server}/topology.json").ShouldContain("\"nodes_may_sleep\": 1");
            File.GetUnixFileMode($"{server}/etcd/password").ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite);
            await DoAsync($"config check {server}/rasd.json");
        }

        // The servers' file is also a host list.
        var inventory = $"{folder}/c/ca/inventory.txt";
        HostTopology
            .ReadAgents([], inventory, Assert.Fail)
            .ShouldBe(Protocol.InventoryFile.Read(File.ReadAllText(inventory)));
    }

    [Fact]
    public async Task MonitoringBundle_FollowsNewServers_AndANewCa()
    {
        var files = $"{folder}/monitoring.bundle/clusterras";
        (await DoAsync("init --cluster lab --out @ n1=10.0.0.1")).Out.ShouldContain("monitoring.bundle");
        await DoAsync("init --add --out @ n2=10.0.0.2:7500");
        File.ReadAllText($"{files}/targets.json")
            .ShouldContain("""["10.0.0.2:7500"], "labels": { "cluster": "lab", "instance": "n2" }""");

        await DoAsync("pki rotate-ca --ca @/ca");
        (await DoAsync("pki rotate --ca @/ca")).Error.ShouldContain("copy it to Prometheus");
        await DoAsync("pki rotate-ca --finish --ca @/ca");

        File.ReadAllText($"{files}/ca.crt").ShouldBe(File.ReadAllText($"{folder}/ca/ca.crt"));
        var holder = await new TrustStore($"{folder}/ca", "lab").VerifyAsync(
            File.ReadAllText($"{files}/token.key").Trim()
        );
        (holder.Name, holder.Role).ShouldBe(("prometheus", AccessRole.Metrics));
        File.GetUnixFileMode($"{files}/token.key").ShouldBe(UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    [Theory]
    [InlineData("https://ann:p%40ss@am.test/am/api/v2/alerts", "am.test:443", "p@ss", false)]
    [InlineData("https://ann:secret@pager.test/hook", "localhost:9093", null, true)]
    [InlineData("https://hooks.slack.com/services/secret", "localhost:9093", null, false)]
    public async Task MonitoringBundle_FitsTheWebhook(string url, string alertmanager, string? password, bool isPager)
    {
        (await Run.OfAsync(["init", "--out", folder, "n1=10.0.0.1", "--webhook", url])).ExitCode.ShouldBe(0);

        var bundle = $"{folder}/monitoring.bundle";
        File.ReadAllText($"{bundle}/prometheus.yml").ShouldContain($"targets: [\"{alertmanager}\"]");
        var secret = $"{bundle}/clusterras/alertmanager.key";
        (File.Exists(secret) ? File.ReadAllText(secret) : null).ShouldBe(password);
        File.ReadAllText($"{bundle}/alertmanager.yml")
            .Contains("notification!=", StringComparison.Ordinal)
            .ShouldBe(isPager);
    }

    [Theory]
    [InlineData("--role admin", "7.00:00")]
    [InlineData("--role viewer", "7.00:00")]
    [InlineData("--role metrics", "825.00:00")]
    [InlineData("--role join", "825.00:00")]
    [InlineData("--role operator --lifetime 1h30m", "01:30")]
    [InlineData("--role operator --days 90", "90.00:00")]
    public async Task Token_IsShortForPeople_AndTakesAnyLifetime(string options, string lifetime)
    {
        await DoAsync("init --cluster lab --out @ n1");
        var run = await DoAsync($"token create t {options} --ca @/ca");

        var token = await new TrustStore($"{folder}/ca", "lab").VerifyAsync(run.Out.Trim());
        var expected = TimeSpan.Parse(lifetime, System.Globalization.CultureInfo.InvariantCulture);
        (token.Expires - DateTimeOffset.UtcNow).ShouldBe(expected, TimeSpan.FromMinutes(5));
        run.Error.Contains("the token expires at", StringComparison.Ordinal).ShouldBe(expected.Days == 7);
        (await DoAsync("pki show --ca @/ca")).Out.ShouldNotContain("expiring");
    }

    [Fact]
    public async Task AJoinToken_KeepsItsLimits_ThroughANewCa()
    {
        await DoAsync("init --cluster lab --out @ n[1-2] --servers 1");
        await DoAsync(
            "token create agents --role join --names cn[08-10] --names gpu*,x? --networks 10.1.0.0/16,fd00::/64 --dynamic-addresses --expire-after 2h --ca @/ca"
        );
        await DoAsync("pki rotate-ca --ca @/ca");
        (await DoAsync("pki rotate --ca @/ca")).Out.ShouldStartWith("Rotated all servers and the admin credentials. ");
        await DoAsync("pki rotate-ca --finish --ca @/ca");

        var scope = await ScopeAsync($"{folder}/agent.bundle", File.ReadAllText($"{folder}/agent.bundle/join-token"));
        "cn08 cn8 cn10 cn11 gpu gpu-7 agpu x1 x12"
            .Split(' ')
            .Where(scope.Admits)
            .ShouldBe(["cn08", "cn10", "gpu", "gpu-7", "x1"]);
        "10.1.9.9 10.2.0.1 fd00::1 fd01::1"
            .Split(' ')
            .Where(ip => scope.Admits(System.Net.IPAddress.Parse(ip)))
            .ShouldBe(["10.1.9.9", "fd00::1"]);
        (scope.DynamicAddresses, scope.ExpireAfterSeconds).ShouldBe((true, 7200));
    }

    [Theory]
    [InlineData("init --out @/new n[1-3] --servers 3", "leaves no host")]
    [InlineData("init --out @/new n[1-3] --servers 0", "must be 1 to 32")]
    [InlineData("init --out @/new n[1-3] --servers n4", "not among the hosts")]
    [InlineData("init --out @/new n[1-40] n40", "listed twice")]
    [InlineData("init --out @/new n[1-30000]", "more than 20032 hosts")]
    [InlineData("init --add --out @ n[2-5] --servers 3", "only for a new cluster")]
    [InlineData("init --add --out @ --role agent n2", "takes no agents")]
    [InlineData("init --add --out @ --etcd http://etcd1:2379 n2=[fd00::2]", "only for a new cluster")]
    [InlineData("init --add --out @ --webhook https://pager.test n2=[fd00::2]", "only for a new cluster")]
    [InlineData("init --out @/new n9 --webhook pager.test/hook", "--webhook: expected an http or https URL")]
    [InlineData("init --out @/new n9 --role agent", "only for --add")]
    [InlineData("init --out @/new n9 --etcd http://etcd1:2379", "in clear text")]
    [InlineData("init --out @/new n9 --etcd etcd1", "https://HOST:2379")]
    [InlineData("init --out @/new n9 --etcd https://etcd1:2379 --etcd-ca @/missing", "etcd_ca")]
    [InlineData("nodes add", "no nodes given")]
    [InlineData("nodes add cn[1-3] cn2", "listed twice")]
    [InlineData("nodes add cn1 --label rack", "expected KEY=VALUE")]
    [InlineData("token create t --role viewer --lifetime 0s --ca @/ca", "from 1s to 3650d")]
    [InlineData("token create t --role viewer --names n1 --ca @/ca", "only for --role join")]
    [InlineData("token create t --role join --names n1.lab --ca @/ca", "short host names")]
    [InlineData("token create t --role join --names n[3-1] --ca @/ca", "short host names")]
    [InlineData("token create t --role join --networks 10.1.2.3/16 --ca @/ca", "without host bits")]
    [InlineData("token create t --role join --dynamic-addresses --ca @/ca", "--networks to say where")]
    [InlineData("token create t --role join --expire-after 1d --ca @/ca", "needs --dynamic-addresses")]
    [InlineData(
        "token create t --role join --networks ::/0 --dynamic-addresses --expire-after 5s --ca @/ca",
        "at least 10m"
    )]
    [InlineData("pki issue t --role join --out @/new --ca @/ca", "viewer")]
    [InlineData("init --out @ n9=10.0.0.9", "already holds a cluster")]
    [InlineData("init --out @/n1 n9=10.0.0.9", "not a new or empty directory")]
    [InlineData("init --out @/new", "no nodes given")]
    [InlineData("init --out @/new n9=10.0.0.9 --ca-cert @/ca/ca.crt", "must be given together")]
    [InlineData("init --out @/new n9=10.0.0.9 --ca-cert @/ca/ca.crt --ca-key @/n1/tls/node.key", "is not the key of")]
    [InlineData(
        "init --out @/new n9=10.0.0.9 --ca-cert @/n1/tls/node.crt --ca-key @/n1/tls/node.key",
        "not a CA certificate"
    )]
    [InlineData("init --add --out @ n1=[fd00::9]", "n1")]
    [InlineData("init --add --out @ --cluster other n9=[fd00::9]", "cannot be renamed")]
    [InlineData("pki rotate n1 n9 --ca @/ca", "no node \"n9\"")]
    [InlineData("pki rotate --host https://x --ca @/ca", "expected a host name")]
    [InlineData("pki rotate-ca --ca-cert @/ca/ca.crt --ca-key @/ca/ca.key --ca @/ca", "is the current CA")]
    [InlineData("pki rotate-ca --finish --ca-cert @/ca/ca.crt --ca @/ca", "takes neither")]
    [InlineData("pki revoke bob --ca @/ca", "no credential")]
    [InlineData("pki issue bob --role node --out @/new --ca @/ca", "viewer")]
    [InlineData("pki issue bob\n --role viewer --out @/new --ca @/ca", "printable")]
    [InlineData("token create bob --role viewer --ca @/n1", "not the ca directory")]
    public async Task BadInput_IsExplained_AndChangesNothing(string command, string error)
    {
        (await RunAsync("init --cluster lab --out @ n1=[fd00::1]")).ExitCode.ShouldBe(0);
        var before = Contents();
        var run = await RunAsync(command);
        run.Error.ShouldContain(error);
        run.ExitCode.ShouldBe(2);
        Contents().ShouldBe(before);
    }

    [Theory]
    [InlineData("--out @/new s1=10.0.0.1 a=10.0.1.1 b=10.0.1.1 --servers s1", "b and a")]
    [InlineData("--out @/new s1=10.0.0.1 a=10.0.0.1:7500 --servers s1", "a and the server s1")]
    [InlineData("--add --out @ a=10.0.1.1", "a and cn1")]
    [InlineData("--add --out @ a=10.0.0.1", "a and the server s1")]
    [InlineData("--add --out @ a=10.0.1.2 b=10.0.1.2", "b and a")]
    [InlineData("--add --out @ --role server s2=10.0.1.1", "cn1 and the server s2")]
    public async Task AddressOfAnotherNode_IsRefused_AndChangesNothing(string arguments, string names)
    {
        await DoAsync("init --cluster lab --out @ s1=10.0.0.1 cn1=10.0.1.1 --servers s1");
        var before = Contents();

        var run = await RunAsync($"init {arguments}");

        run.Error.ShouldContain($"{names} would both have the address");
        run.ExitCode.ShouldBe(2);
        Contents().ShouldBe(before);
    }

    [Fact]
    public async Task WithoutTheCaOption_TheOnlyCaHereIsUsed()
    {
        string Find() => Setup.CaSearch.Find(folder, "cluster/ca");
        Directory.CreateDirectory(folder);
        Should.Throw<RefusedException>(Find).Message.ShouldContain("add --ca DIR/ca");
        await RunAsync("init --cluster lab --out @/lab n1=[fd00::1]");
        Find().ShouldBe($"{folder}/lab/ca");
        await RunAsync("init --cluster two --out @/two n1=[fd00::1]");
        Should.Throw<RefusedException>(Find).Message.ShouldContain($"--ca {folder}/lab/ca or --ca {folder}/two/ca");
    }

    [Fact]
    public async Task RotateCa_FinishesOnlyWhenNobodyIsLockedOut_AlsoUnderTheSameName()
    {
        await DoAsync($"init --cluster lab --out @/c n1=[fd00::1] {NewCa("old")}");
        (await DoAsync("pki rotate-ca --finish --ca @/c/ca")).Out.ShouldContain("No CA was dropped");
        await DoAsync($"pki rotate-ca --ca @/c/ca {NewCa("new")}");

        (await RunAsync("pki rotate-ca --finish --ca @/c/ca")).Error.ShouldContain("node.crt is still from");
        (await DoAsync("pki rotate n1 --ca @/c/ca")).Error.ShouldContain("expire with the CA");
        (await RunAsync("pki rotate-ca --finish --ca @/c/ca")).Error.ShouldContain("client.crt is still from");
        await DoAsync("pki rotate --ca @/c/ca");
        await DoAsync("pki rotate-ca --finish --ca @/c/ca");

        NodeCertificate.Load($"{folder}/c/n1/tls", "lab", "n1").Trust.Authorities.Count.ShouldBe(1);
    }

    [Theory]
    [InlineData("next.json", "pki rotate --ca @/ca --topology @/next.json")]
    [InlineData("admin/topology.json", "pki rotate --ca @/ca")]
    public async Task Rotate_FollowsAMovedNode_AndAddKeepsTheMove(string edited, string rotate)
    {
        await DoAsync("init --cluster lab --out @ n1=[fd00::1] n2=[fd00::2]");
        File.WriteAllText($"{folder}/{edited}", File.ReadAllText($"{folder}/ca/topology.json").Replace("::2", "::22"));

        await DoAsync(rotate);
        await DoAsync("init --add --out @ n3=[fd00::3]");

        NodeCertificate.Load($"{folder}/n2/tls", "lab", "n2").Certificate.MatchesHostname("fd00::22").ShouldBeTrue();
        File.ReadAllText($"{folder}/admin/topology.json").ShouldContain("fd00::22");
    }

    [Fact]
    public async Task Revoke_ByName_SparesARotatedMember()
    {
        await DoAsync("init --cluster lab --out @ n1=[fd00::1] n2=[fd00::2]");
        var old = NodeCertificate.Load($"{folder}/n2/tls", "lab", "n2").Credential.Serial;
        (await DoAsync("pki rotate n2 --ca @/ca")).Out.ShouldStartWith("Rotated n2. ");

        (await RunAsync("pki revoke n2 --ca @/ca")).Error.ShouldContain($"the older ones are {old}");
        await DoAsync($"pki revoke {old} --ca @/ca");
        RevocationList.Read($"{folder}/n2/tls/ca.crl").ShouldBe([old]);
        (await DoAsync("pki revoke n1 --ca @/ca")).Error.ShouldContain("this cuts n1 off");
    }

    private static async Task<JoinScope> ScopeAsync(string bundle, string token) =>
        (await new TrustStore(bundle, "lab").VerifyAsync(token.Trim())).Scope.ShouldNotBeNull();

    private string NewCa(string stem)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Example", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var ca = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-2), DateTimeOffset.UtcNow.AddDays(90));
        File.WriteAllText($"{folder}/{stem}.crt", ca.ExportCertificatePem());
        File.WriteAllText($"{folder}/{stem}.key", key.ExportPkcs8PrivateKeyPem());
        File.SetUnixFileMode($"{folder}/{stem}.key", UnixFileMode.UserRead);
        return $"--ca-cert @/{stem}.crt --ca-key @/{stem}.key";
    }

    private async Task<Run> DoAsync(string command)
    {
        var run = await RunAsync(command);
        run.ExitCode.ShouldBe(0, run.Error);
        return run;
    }

    private string[] Contents() =>
        [
            .. Directory
                .GetFileSystemEntries(folder, "*", SearchOption.AllDirectories)
                .Order()
                .Select(path => path + (File.Exists(path) ? File.ReadAllText(path) : "")),
        ];

    private Task<Run> RunAsync(string command) =>
        Run.OfAsync([.. command.Split(' ').Select(word => word.Replace("@", folder))]);
}
