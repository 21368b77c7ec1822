using ClusterRas.Wire;
using Grpc.Core;

namespace ClusterRas.Ctl.Tests;

public sealed class CommandSenderTests : IAsyncLifetime
{
    // Years from this machine's clock.
    private static readonly DateTimeOffset ClusterNow = new(2040, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private FakeNode first = null!;
    private FakeNode second = null!;

    public async ValueTask InitializeAsync()
    {
        (first, second) = (await StartAsync("n01"), await StartAsync("n02"));
        first.OnDrain = _ => throw new RpcException(new(StatusCode.Unavailable, "it is stopping"));
    }

    public async ValueTask DisposeAsync()
    {
        await first.DisposeAsync();
        await second.DisposeAsync();
    }

    [Fact]
    public async Task CommandWithoutAnAnswer_IsRepeatedOnAnotherServer_WithItsIdAndDeadline()
    {
        var run = await DrainAsync("1m");

        run.ExitCode.ShouldBe(0, run.Error);
        var (sent, repeated) = (first.DrainHeaders.Single(), second.DrainHeaders.Single());
        repeated[CommandHeaders.Id].ShouldBe(sent[CommandHeaders.Id]);
        repeated[CommandHeaders.Deadline].ShouldBe(sent[CommandHeaders.Deadline]);
        sent[CommandHeaders.Deadline].ShouldStartWith("2040-01-01T00:01:");
    }

    [Fact]
    public async Task LaterServerWithoutAMaster_DoesNotMakeItCertain_AndRasctlSaysHowToAsk()
    {
        second.OnDrain = _ => throw NotSent();

        var run = await DrainAsync("3s");

        var sent = first.DrainHeaders.First();
        run.ExitCode.ShouldBe(ExitCode.Refused);
        run.Error.ShouldContain("may still take effect");
        run.Error.ShouldContain($"rasctl command {sent[CommandHeaders.Id]} --deadline {sent[CommandHeaders.Deadline]}");
    }

    [Fact]
    public async Task FirstServerWithoutAMaster_HasChangedNothing()
    {
        first.OnDrain = _ => throw NotSent();

        var run = await DrainAsync("1m");

        run.Error.ShouldContain("says: it knows no master, so nothing was changed");
        second.DrainHeaders.ShouldBeEmpty();
    }

    [Fact]
    public async Task DuringAnUpgrade_NothingIsRepeated()
    {
        first.Status.FeatureLevel.Level = Protocol.FeatureLevels.Commands - 1;

        var run = await DrainAsync("1m");

        run.Error.ShouldContain("may still take effect");
        (first.DrainHeaders.Count, second.DrainHeaders.Count).ShouldBe((1, 0));
    }

    private static RpcException NotSent() =>
        new(
            new(StatusCode.Unavailable, "it knows no master, so nothing was changed"),
            [new(CommandHeaders.Result, CommandHeaders.NotSent)]
        );

    private static Task<FakeNode> StartAsync(string name)
    {
        var status = Samples.Status(name);
        status.NowUnixMs = (ulong)ClusterNow.ToUnixTimeMilliseconds();
        status.FeatureLevel = new()
        {
            Level = Protocol.FeatureLevels.Commands,
            Supported = Protocol.FeatureLevels.Commands,
        };
        return FakeNode.StartAsync(status);
    }

    private async Task<Run> DrainAsync(string timeout)
    {
        using var topology = TestTopology.Of(first.Address, second.Address);

        // A slow first answer must not make rasctl begin with the second server.
        second.IsFrozen = true;
        var fails = first.OnDrain;
        first.OnDrain = request =>
        {
            second.IsFrozen = false;
            return fails(request);
        };
        return await Run.OfAsync("drain", "n02", "--topology", topology.Path, "--timeout", timeout);
    }
}
