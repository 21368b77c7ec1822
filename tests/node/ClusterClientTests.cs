using System.Threading.Channels;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Tests;

public class ClusterClientTests
{
    private const string Behind =
        "n1 cannot take over: it is not caught up: its log ends at entry 4, the master's at 5";

    private static readonly EntryPayload Entry = new EntryPayload.HandlerDropped("drain");
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(10);

    private readonly Channel<Input> posted = Channel.CreateUnbounded<Input>();
    private readonly ProposalRegistry registry = new();
    private readonly ClusterClient client;

    public ClusterClientTests() => client = new(registry, input => posted.Writer.TryWrite(input));

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task TryAgain_IsRepeatedOnlyIfThatIsSafe()
    {
        var once = client.CommitAsync(Entry, CommitPolicy.Once, Stop);
        await AnswerAsync("later", RefusalCode.TryAgain);
        (await once).ShouldBe(new(CommitStatus.TryAgain, "later"));

        var repeated = client.CommitAsync(Entry, CommitPolicy.Repeatable, Stop);
        var first = await AnswerAsync("later", RefusalCode.TryAgain);
        var second = await AnswerAsync("");
        (await repeated).ShouldBe(CommitResult.Committed);

        // A master remembers its refusal of a nonce.
        second.Nonce.ShouldNotBe(first.Nonce);
        second.Proposal.ShouldBe(Entry);
    }

    [Theory]
    [InlineData("no incident 7")]
    [InlineData("n1 had not yet received the latest revocations when it accepted the request; try again")]
    [InlineData("the master is changing; try again")]
    public async Task ARefusal_IsFinal(string refusal)
    {
        var commit = client.CommitAsync(
            Entry,
            CommitPolicy.Repeatable with
            {
                CatchUpWithin = TimeSpan.MaxValue,
            },
            Stop
        );
        await AnswerAsync(refusal);

        (await commit).ShouldBe(CommitResult.Refused(refusal));
        posted.Reader.Count.ShouldBe(0);
    }

    [Fact]
    public async Task ACoreRestart_FailsAnOperatorAction_AndRepeatsASafeRequest()
    {
        var once = client.CommitAsync(Entry, CommitPolicy.Once, Stop);
        var repeated = client.CommitAsync(Entry, CommitPolicy.Repeatable, Stop);
        await NextAsync<Input.Asked>();
        await NextAsync<Input.Asked>();

        registry.Interrupt();

        await Should.ThrowAsync<CoreRestartedException>(once);
        await AnswerAsync("");
        (await repeated).IsCommitted.ShouldBeTrue();
    }

    [Fact]
    public async Task TheDeadline_WithdrawsTheRequest()
    {
        var result = await client.CommitAsync(Entry, CommitPolicy.Repeatable.Within(Soon), Stop);

        result.IsTimedOut.ShouldBeTrue();
        result.Reason.ShouldNotBeEmpty();
        var asked = await NextAsync<Input.Asked>();
        (await NextAsync<Input.Withdrawn>()).Nonce.ShouldBe(asked.Nonce);
    }

    [Fact]
    public async Task TheDeadline_AlsoEndsThePreparation()
    {
        var never = new TaskCompletionSource<Proposal>();

        (
            await client.CommitAsync(never.Task.WaitAsync, CommitPolicy.Once.Within(Soon), Stop)
        ).IsTimedOut.ShouldBeTrue();
        posted.Reader.Count.ShouldBe(0);
    }

    [Fact]
    public async Task Cancellation_WithdrawsTheRequest_AndIsNoTimeout()
    {
        using var caller = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var commit = client.CommitAsync(Entry, CommitPolicy.Repeatable, caller.Token);
        var asked = await NextAsync<Input.Asked>();

        await caller.CancelAsync();

        await Should.ThrowAsync<OperationCanceledException>(commit);
        (await NextAsync<Input.Withdrawn>()).Nonce.ShouldBe(asked.Nonce);
    }

    [Fact]
    public async Task AnAttemptThatTimesOut_IsPreparedAgain_UntilTheCallerIsDone()
    {
        var proposals = new Queue<Proposal>([
            Proposal.Of(Entry),
            Proposal.Of(new EntryPayload.HandlerDropped("page")),
            Proposal.Done,
        ]);

        var result = await client.CommitAsync(
            _ => Task.FromResult(proposals.Dequeue()),
            CommitPolicy.Repeatable with
            {
                AttemptTimeout = Soon,
            },
            Stop
        );

        result.IsCommitted.ShouldBeTrue();
        (await NextAsync<Input.Asked>()).Proposal.ShouldBe(Entry);
        (await NextAsync<Input.Asked>()).Proposal.ShouldBe(new EntryPayload.HandlerDropped("page"));
    }

    [Fact]
    public async Task AnAttemptThatTimesOut_EndsAnOperatorAction() =>
        (
            await client.CommitAsync(Entry, CommitPolicy.Once with { AttemptTimeout = Soon }, Stop)
        ).IsTimedOut.ShouldBeTrue();

    [Fact]
    public async Task TheCallersOwnRefusal_SendsNothing()
    {
        var result = await client.CommitAsync(
            _ => Task.FromResult(Proposal.Refused("taken")),
            CommitPolicy.Repeatable,
            Stop
        );

        result.ShouldBe(CommitResult.Refused("taken"));
        posted.Reader.Count.ShouldBe(0);
    }

    [Fact]
    public async Task AHandover_WaitsForItsSuccessor_OnlyAsLongAsAsked()
    {
        var patient = client.CommitAsync(Entry, CommitPolicy.Once with { CatchUpWithin = TimeSpan.MaxValue }, Stop);
        await AnswerAsync(Behind, RefusalCode.SuccessorBehind);
        await AnswerAsync("");
        (await patient).IsCommitted.ShouldBeTrue();

        var leaving = client.CommitAsync(Entry, CommitPolicy.Once with { OnlyIn = new Term(4) }, Stop);
        (await AnswerAsync(Behind, RefusalCode.SuccessorBehind)).OnlyIn.ShouldBe(new Term(4));
        (await leaving).ShouldBe(new(CommitStatus.SuccessorBehind, Behind));
    }

    private async Task<Input.Asked> AnswerAsync(string refusal, RefusalCode code = RefusalCode.Final)
    {
        var asked = await NextAsync<Input.Asked>();
        registry.Answer(new Effect.Granted(asked.Nonce, refusal, code));
        return asked;
    }

    private async Task<T> NextAsync<T>()
        where T : Input => (T)await posted.Reader.ReadAllAsync(Stop).FirstAsync(input => input is T, Stop);
}
