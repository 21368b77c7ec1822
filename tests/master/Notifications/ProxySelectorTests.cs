using ClusterRas.Master.Http;

namespace ClusterRas.Master.Tests.Notifications;

public sealed class ProxySelectorTests
{
    [Theory]
    [InlineData("pager.test", "", true)]
    [InlineData("localhost", "", false)]
    [InlineData("127.0.0.11", "", false)]
    [InlineData("[::1]", "", false)]
    [InlineData("pager.test", "*", false)]
    [InlineData("a.pager.test", "other, PAGER.test", false)]
    [InlineData("a.pager.test", "*.pager.test", false)]
    [InlineData("pager.test", ".pager.test", true)]
    [InlineData("mypager.test", "pager.test", true)]
    [InlineData("pager.test", "pager.test:443", false)]
    [InlineData("pager.test", "pager.test:80", true)]
    [InlineData("192.0.2.9", "192.0.2.0/24", false)]
    [InlineData("192.0.2.9", "192.0.2.0/29", true)]
    [InlineData("192.0.2.9", "192.0.2.9:443", false)]
    [InlineData("[2001:db8::1]", "2001:db8::/32", false)]
    [InlineData("[2001:db8::1]", "2001:db8::1", false)]
    public void Environment_SelectsTheProxy(string host, string noProxy, bool isProxied)
    {
        var variables = new Dictionary<string, string> { ["HTTPS_PROXY"] = "proxy.test:3128", ["no_proxy"] = noProxy };
        var selector = new ProxySelector(null, null, name => variables.GetValueOrDefault(name));

        selector.For(new Uri($"https://{host}/")).ShouldBe(isProxied ? new Uri("http://proxy.test:3128") : null);
        selector.For(new Uri($"http://{host}/")).ShouldBeNull();
    }
}
