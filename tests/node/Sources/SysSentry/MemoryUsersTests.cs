namespace ClusterRas.Node.Sources.Tests;

public class MemoryUsersTests
{
    [Theory]
    [InlineData("/dev/obmm_shmdev5", 0x2000UL, 0x7f0000UL)]
    [InlineData("/dev/obmm_shmdev5", 0x2fffUL, 0x7f0fffUL)]
    [InlineData("/dev/obmm_shmdev5", 0x3000UL, null)]
    [InlineData("/dev/obmm_shmdev5", 0x1fffUL, null)]
    [InlineData("/dev/obmm_shmdev55", 0x2000UL, null)]
    [InlineData("/tmp/a /dev/obmm_shmdev5", 0x2000UL, null)]
    [InlineData("", 0x2000UL, null)]
    public void Mapping_CountsOnlyIfItCoversTheByte(string path, ulong offset, ulong? address) =>
        MemoryUsers
            .AddressIn($"7f0000-7f1000 rw-s 00002000 00:05 12      {path}", "/dev/obmm_shmdev5", offset)
            .ShouldBe(address);
}
