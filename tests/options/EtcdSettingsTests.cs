namespace ClusterRas.Options.Tests;

public sealed class EtcdSettingsTests
{
    [Fact]
    public void Endpoints_MayBeRepeatedOrCommaSeparated()
    {
        var (settings, problems) = Read(
            "etcd=https://a:443, https://[::1]:2379/;etcd=https://a:443;etcd_prefix=/site/"
        );
        problems.ShouldBeEmpty();
        settings.ShouldNotBeNull().Endpoints.ShouldBe([new Uri("https://a"), new Uri("https://[::1]:2379")]);
        settings.Prefix.ShouldBe("/site");
    }

    [Theory]
    [InlineData("etcd=a:2379", "--etcd has")]
    [InlineData("etcd=", "--etcd has")]
    [InlineData("etcd=http://a", "--etcd has")]
    [InlineData("etcd=http://a:2379/v3", "--etcd has")]
    [InlineData("etcd=http://me:secret@a:2379", "--etcd has credentials")]
    [InlineData("etcd=http://a:1,https://b:1", "--etcd mixes")]
    [InlineData("etcd=http://a:1;etcd_ca=ca", "--etcd uses http")]
    [InlineData("etcd=https://a:1;etcd_cert=c", "--etcd-cert is set without etcd_key")]
    [InlineData("etcd=http://a:1;etcd_user=me", "--etcd-user is set without etcd_password_file")]
    [InlineData("etcd=http://a:1;etcd_user=me:secret;etcd_password_file=p", "--etcd-user is empty or contains")]
    [InlineData("etcd=http://a:1;etcd_prefix=a b", "--etcd-prefix is")]
    [InlineData("etcd=http://a:1;record=r", "--record is set together with etcd")]
    [InlineData("etcd_prefix=/a", "--etcd-prefix is set without etcd")]
    public void BadOptions_AreNamed_WithoutSecrets(string options, string expected)
    {
        var problem = Read(options).Problems.ShouldHaveSingleItem();
        problem.ShouldStartWith(expected);
        problem.ShouldNotContain("secret");
    }

    private static (EtcdSettings? Settings, List<string> Problems) Read(string options)
    {
        var values = Flags.Parse(
            [.. EtcdOptions.All, CoreOptions.Record],
            options.Split(';').Select(option => option.Split('='))
        );
        return (EtcdSettings.Read(values), values.Problems.ConvertAll(RasdSettings.Describe));
    }
}
