namespace ClusterRas.Options.Tests;

public sealed class MachineOptionsTests
{
    [Theory]
    [InlineData("fence_kdump", "::", "[::]:7410")]
    [InlineData("fence_kdump", "127.0.0.1", "127.0.0.1:7410")]
    [InlineData("fence_kdump", "[::1]:9", "[::1]:9")]
    [InlineData("fence_kdump", "7410", "refused")]
    [InlineData("fence_kdump", "127.0.0.1:0", "refused")]
    [InlineData("fence_kdump", "host:7410", "refused")]
    [InlineData("qmp", "n1=/run/a=b", "")]
    [InlineData("qmp", "n1=relative", "refused")]
    [InlineData("qmp", "/run/qmp", "refused")]
    public void Value_IsParsedOrRefused(string option, string value, string expected)
    {
        var values = Flags.Parse(
            MachineOptions.Declarations,
            [
                [option, value],
            ]
        );

        var options = MachineOptions.Read(values, topology: null);

        var refusal = values.Problems is [] ? "" : "refused";
        (string.Concat(options.FenceKdump) + refusal).ShouldBe(expected);
    }
}
