using ClusterRas.Local;
using ClusterRas.Local.Collectors.Boots;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

/// <summary>What a node knows about its earlier boots, and whether its storage can keep that.</summary>
public sealed class BootHistoryTests : IDisposable
{
    private static readonly string[] Mounts =
    [
        "20 1 0:20 / / rw - overlay overlay rw,lowerdir=/run/ro,upperdir=/run/rw/upper,workdir=/run/rw/work",
        "21 20 0:21 / /run rw,nosuid shared:5 master:1 - tmpfs tmpfs rw",
        "22 20 8:1 / /var rw shared:2 - ext4 /dev/sda1 rw",
        @"23 22 0:22 / /var/in\040memory rw - ramfs none rw",
        "24 22 0:23 / /var/covered rw - tmpfs  rw",
        "25 24 8:2 / /var/covered rw - xfs /dev/sda2 rw",
        "26 22 252:0 / /var/z rw - ext4 /dev/zram0 rw",
        "27 20 0:24 / /container rw - overlay overlay rw,lowerdir=/a,upperdir=/run/of-the-host,workdir=/b",
    ];

    private readonly string folder = Directory.CreateTempSubdirectory("clusterras-boots-").FullName;

    private string FilePath => Path.Combine(folder, "boots");

    [Theory]
    [InlineData("/srv/data", "an overlay on tmpfs")]
    [InlineData("/run", "tmpfs")]
    [InlineData("/var/lib/clusterras", null)]
    [InlineData("/var/in memory/data", "ramfs")]
    [InlineData("/var/covered/data", null)]
    [InlineData("/var/z/data", "a RAM disk")]
    [InlineData("/var/zoo", null)]
    [InlineData("/container/data", null)]
    public void VolatileStorage_IsFoundInTheMountTable(string path, string? expected) =>
        VolatileStorage.Of(path, Mounts, directory => directory == "/run/rw/upper").ShouldBe(expected);

    [Fact]
    public void BootFile_KeepsTheNewestBoots_InOneSector()
    {
        var boots = Enumerable
            .Range(980, 20)
            .Select(bootCounter => new UnfinishedBoot(
                new BootIdentity(new BootId(UInt128.MaxValue), bootCounter),
                253_402_300_799_999
            ))
            .ToList();
        BootFile.Write(FilePath, boots, sync: true);
        BootFile.Read(FilePath).ShouldBe(boots.TakeLast(BootFile.BootsMax));
        new FileInfo(FilePath).Length.ShouldBe(512);

        BootFile.Write(FilePath, [], sync: false);
        BootFile.Read(FilePath).ShouldBeEmpty();
        new FileInfo(FilePath).Length.ShouldBe(512);
    }

    [Fact]
    public void BootFile_MissingOrDamaged_ClaimsNoCrash()
    {
        BootFile.Read(FilePath).ShouldBeEmpty();
        File.WriteAllText(FilePath, $"{new string('a', 32)} 1000 5\n{new string('x', 8192)}");
        BootFile.Read(FilePath).ShouldBeEmpty();
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);
}
