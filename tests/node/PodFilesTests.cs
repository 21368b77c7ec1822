using System.Runtime.Versioning;
using System.Text.Json;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Options;
using ClusterRas.Schedulers;

namespace ClusterRas.Node.Tests;

/// <summary>What a pod is given: its Node's name, volumes laid out as the kubelet does it, and a ServiceAccount.</summary>
[SupportedOSPlatform("linux")]
public sealed class PodFilesTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("pod").FullName;
    private int versions;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Theory]
    [InlineData("n1", "n1")]
    [InlineData("N1.Lab.example.", "n1")]
    [InlineData("ip-10-0-0-5.ec2.internal", "ip-10-0-0-5")]
    [InlineData("10.0.0.5", "10-0-0-5")]
    public void NodeName_IsTheSameForTheAgentAndTheController(string given, string expected)
    {
        HostName.NodeName(given).ShouldBe(expected);
        var json = $$"""{"metadata": {"name": "{{HostName.Normalize(given)}}", "resourceVersion": "1"} }""";
        new NameMatcher([KubernetesNode.Parse(JsonElement.Parse(json))]).Find(expected).ShouldHaveSingleItem();
    }

    [Theory]
    [InlineData("400", true)]
    [InlineData("440", true)]
    [InlineData("644", true)]
    [InlineData("666", false)]
    public void KeyInAVolume_MayBeReadable_ButNotWritable(string mode, bool isAccepted)
    {
        var path = Publish("secret", "keys/cluster.key", ClusterKeyFile.Generate());
        File.SetUnixFileMode(path, (UnixFileMode)Convert.ToInt32(mode, 8));

        (ClusterKeyFile.Read(path).Error is null).ShouldBe(isAccepted);
    }

    [Fact]
    public void ReadableKeyBesideAVolume_IsStillRefused()
    {
        var path = Path.Join(Path.GetDirectoryName(Publish("secret", "other", "")), "cluster.key");
        File.WriteAllText(path, ClusterKeyFile.Generate());
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.OtherRead);

        ClusterKeyFile.Read(path).Error.ShouldNotBeNull().ShouldContain("chmod 600");
    }

    [Fact]
    public void Swap_IsNoticedOnce_AlsoIfItCameDuringTheStart()
    {
        string[] files = [Publish("config", "rasd.json", "{}")];
        var watch = new VolumeWatch(DateTime.UtcNow.AddMinutes(1));
        watch.HasChanged(files).ShouldBeFalse();

        Publish("config", "rasd.json", "{ }");
        watch.HasChanged(files).ShouldBeTrue();
        watch.HasChanged(files).ShouldBeFalse();

        new VolumeWatch(DateTime.UtcNow.AddMinutes(-1)).HasChanged(files).ShouldBeTrue();
    }

    [Fact]
    public void OrdinaryFiles_AreNotWatched()
    {
        var path = Path.Join(folder, "rasd.json");
        File.WriteAllText(path, "{}");
        var watch = new VolumeWatch(DateTime.UtcNow.AddMinutes(-1));

        watch.HasChanged([path]).ShouldBeFalse();
        watch.IsIdle.ShouldBeTrue();
    }

    [Fact]
    public void FileThatAChannelNames_IsWatchedToo()
    {
        var url = Publish("secret", "url", "https://pager.test/1");
        var channels = Path.Join(folder, "channels.json");
        File.WriteAllText(channels, $$"""{"version": 1, "channels": [{"name": "pager", "webhook_file": "{{url}}"}]}""");
        var config = Path.Join(folder, "rasd.json");
        File.WriteAllText(config, """{"version": 1, "notifications": "channels.json"}""");

        RasdSettings.Read(new(IsAgent: false, config)).ReloadedFiles().ShouldBe([config, channels, url]);
    }

    [Theory]
    [InlineData("10.96.0.1", "https://10.96.0.1:443")]
    [InlineData("fd00::1", "https://[fd00::1]:443")]
    public void ServiceAccount_FollowsARotation(string host, string server)
    {
        var account = Path.GetDirectoryName(Publish("account", "token", "first"))!;
        File.WriteAllText(Path.Join(account, "ca.crt"), "the CA");
        var before = ServiceAccount.Read(HostOnly, account).ShouldNotBeNull();
        Publish("account", "token", "second\n");

        before.Endpoint.ShouldBe(new(new Uri(server)) { Authorities = "the CA" });
        (before.Credential.Token, ServiceAccount.Read(HostOnly, account)!.Credential.Token).ShouldBe(
            ("first", "second")
        );
        ServiceAccount.Read(_ => null, folder).ShouldBeNull();
        Should
            .Throw<SchedulerException>(() => ServiceAccount.Read(HostOnly, folder))
            .Message.ShouldContain("automountServiceAccountToken");

        string? HostOnly(string variable) => variable == "KUBERNETES_SERVICE_HOST" ? host : null;
    }

    /// <returns>The path that the pod uses.</returns>
    private string Publish(string volume, string file, string text)
    {
        var (root, version, top) = (Path.Join(folder, volume), $"..{++versions}", file.Split('/')[0]);
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Join(root, version, file))!);
        File.WriteAllText(Path.Join(root, version, file), text);
        Link("..data", version);
        Link(top, $"..data/{top}");
        return Path.Join(root, file);

        void Link(string name, string target)
        {
            File.Delete(Path.Join(root, name));
            File.CreateSymbolicLink(Path.Join(root, name), target);
        }
    }
}
