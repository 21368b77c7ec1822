namespace ClusterRas.Ctl.Tests;

public sealed class ReachTests
{
    [Fact]
    public async Task Asking_FirstNodeDown_AsksTheSecondAndSaysSo()
    {
        await using var second = await FakeNode.StartAsync(Samples.Status("n02"));
        using var topology = TestTopology.Of(TestTopology.Nobody(1), second.Address);

        var run = (await Run.OfAsync("events", "list", "--topology", topology.Path)).Naming(second.Address, "ADDR");

        run.ShouldBe(
            new Run(0, "no incidents\n", "rasctl: asked n02 at ADDR; n01 at 127.0.0.1:1: connection refused\n")
        );
    }

    [Fact]
    public async Task Asking_FirstNodeCannotCheckTheToken_AsksTheSecondUnlessTheStatusIsEnough()
    {
        var behind = Samples.Status("n01");
        behind.TokenRefusal = "n01 has not caught up";
        await using var first = await FakeNode.StartAsync(behind);
        await using var second = await FakeNode.StartAsync(Samples.Status("n02"));
        using var topology = TestTopology.Of(first.Address, second.Address);

        var list = await Run.OfAsync("events", "list", "--topology", topology.Path);
        var named = await Run.OfAsync("events", "list", "--topology", topology.Path, "--node", "n01");
        var status = await Run.OfAsync("status", "--topology", topology.Path, "--node", "n01");

        (list.ExitCode, named.ExitCode, status.ExitCode).ShouldBe((0, 1, 0));
        list.Error.ShouldStartWith("rasctl: asked n02");
        named.Error.ShouldMatch("has not caught up.*\n.*use a certificate");
        first.Requests.ShouldBeEmpty();
    }

    [Fact]
    public async Task Asking_FirstNodeFrozen_AsksTheSecondBesideIt()
    {
        await using var first = await FakeNode.StartAsync(Samples.Status("n01"));
        await using var second = await FakeNode.StartAsync(Samples.Status("n02"));
        first.IsFrozen = true;
        using var topology = TestTopology.Of(first.Address, second.Address);

        var run = await Run.OfAsync("events", "list", "--topology", topology.Path, "--timeout", "20000");

        run.ExitCode.ShouldBe(0);
        run.Error.ShouldBe($"rasctl: asked n02 at {second.Address}; n01 at {first.Address}: no answer\n");
    }

    [Fact]
    public async Task Asking_OnAHostOfTheTopology_AsksItselfFirst()
    {
        await using var first = await FakeNode.StartAsync(Samples.Status("n01"));
        await using var second = await FakeNode.StartAsync(Samples.Status("n02"));
        using var topology = TestTopology.Of(first.Address, second.Address);
        var output = new StringWriter();
        var error = new StringWriter();
        var here = Run.Around(output, error) with { HostName = "N02.example.org", TopologyVariable = topology.Path };

        var exitCode = await Rasctl.RunAsync(["status", "--json"], here, CancellationToken.None);

        exitCode.ShouldBe(0);
        output.ToString().ShouldStartWith("{\"node\":\"n02\",");
        error.ToString().ShouldBe("");
    }

    [Fact]
    public async Task Asking_NobodyThere_SaysWhoWasAskedAndWhatToDo()
    {
        using var topology = TestTopology.Of(TestTopology.Nobody(1), TestTopology.Nobody(2));

        var run = await Run.OfAsync("status", "--topology", topology.Path);

        run.ShouldBe(
            new Run(
                1,
                "",
                """
                rasctl: no node answers:
                  n01 at 127.0.0.1:1: connection refused
                  n02 at 127.0.0.2:1: connection refused
                  check that rasd is running and that this is the right topology file

                """
            )
        );
    }

    [Fact]
    public async Task Asking_OneNamedNodeThatIsDown_AsksNobodyElse()
    {
        await using var second = await FakeNode.StartAsync(Samples.Status("n02"));
        using var topology = TestTopology.Of(TestTopology.Nobody(1), second.Address);

        var run = await Run.OfAsync("events", "list", "--topology", topology.Path, "--node", "n01");

        run.ShouldBe(
            new Run(
                1,
                "",
                """
                rasctl: no node answers:
                  n01 at 127.0.0.1:1: connection refused
                  check that rasd runs there, or omit --node and --address to try other nodes

                """
            )
        );
    }

    [Fact]
    public void Failure_OfAConnectionThatMissedItsPing_IsNoAnswer()
    {
        var cause = new HttpRequestException("aborted", new ObjectDisposedException("SslStream"));
        var failure = new global::Grpc.Core.RpcException(new(global::Grpc.Core.StatusCode.Internal, "", cause));

        Asking.FailureText.Of(failure).ShouldBe("no answer");
    }

    [Fact]
    public async Task Asking_FrozenNode_EndsWithTheTime()
    {
        await using var node = await FakeNode.StartAsync(Samples.Status("n01"));
        node.IsFrozen = true;

        var run = await Run.OfAsync("status", "--address", $"{node.Address}", "--timeout", "200");

        run.ExitCode.ShouldBe(1);
        run.Error.ShouldStartWith($"rasctl: no node answers:\n  {node.Address}: no answer\n");
    }

    [Fact]
    public async Task Asking_NamedNodeAndAnotherAnswers_Refuses()
    {
        await using var other = await FakeNode.StartAsync(Samples.Status("n05"));
        using var topology = TestTopology.Of(other.Address);

        var run = (await Run.OfAsync("status", "--topology", topology.Path, "--node", "n01")).Naming(
            other.Address,
            "ADDR"
        );

        run.ShouldBe(
            new Run(
                1,
                "",
                """
                rasctl: n01 at ADDR calls itself n05: the topology file and the address do not agree.
                  compare the file with the one that rasd was started with

                """
            )
        );
    }

    [Fact]
    public async Task Asking_NodeWithAnotherTopology_NotesIt()
    {
        await using var node = await FakeNode.StartAsync(Samples.Status("n01", digest: new string('a', 64)));
        using var topology = TestTopology.Of(node.Address);

        var run = await Run.OfAsync("events", "list", "--topology", topology.Path);

        run.ExitCode.ShouldBe(0);
        run.Error.ShouldBe($"rasctl: n01 at {node.Address} uses a topology that differs from {topology.Path}.\n");
    }

    [Fact]
    public async Task Asking_NodeWithTheSameTopology_NotesNothing()
    {
        await using var node = await FakeNode.StartAsync(Samples.Status("n01"));
        using var topology = TestTopology.Of(node.Address);
        node.Status = Samples.Status("n01", topology.Digest);

        (await Run.OfAsync("events", "list", "--topology", topology.Path)).Error.ShouldBe("");
    }

    [Fact]
    public async Task Asking_Interrupted_EndsWith130()
    {
        await using var node = await FakeNode.StartAsync(Samples.Status("n01"));
        node.IsFrozen = true;
        using var stop = new CancellationTokenSource();
        var error = new StringWriter();
        var running = Rasctl.RunAsync(
            ["status", "--address", $"{node.Address}"],
            Run.Around(TextWriter.Null, error),
            stop.Token
        );

        await stop.CancelAsync();

        (await running).ShouldBe(130);
        error.ToString().ShouldBe("");
    }
}
