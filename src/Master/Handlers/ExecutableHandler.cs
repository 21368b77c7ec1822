using System.Collections.Immutable;
using System.Globalization;
using System.Threading.Channels;
using ClusterRas.Fabric;
using ClusterRas.Processes;
using ClusterRas.Protocol;

namespace ClusterRas.Master.Handlers;

/// <summary>Runs a program for each incident, with the details in its environment, and kills it at its deadline.</summary>
/// <remarks>
/// The arguments are passed unchanged. Exit status 0 means done, and any other means failed. If the last line of output is an integer, it
/// is the result. If a child process keeps the output open and no result has been printed, a power-off call fails, but other calls count as
/// done.
/// </remarks>
public sealed class ExecutableHandler(
    HandlerDeclaration declaration,
    ImmutableArray<string> command,
    Func<NodeId, string> nameOf
) : IHandler
{
    private const int OutputBytesMax = 4096;
    private const int LocalCallsMax = 8;
    private static readonly TimeSpan OutputEndsWithin = TimeSpan.FromMilliseconds(100);

    // The roster cancels a call at its deadline, which must come before the runner's timeout.
    private static readonly TimeSpan TimeoutMargin = TimeSpan.FromSeconds(5);

    // Limits concurrent local calls, which no master has queued. They are for tasks that wait for memory on this node.
    private readonly Channel<bool> localCalls = Channel.CreateBounded<bool>(LocalCallsMax);

    /// <inheritdoc />
    public HandlerDeclaration Declaration => declaration;

    /// <inheritdoc />
    public bool SharesSignals => true;

    /// <inheritdoc />
    public async Task<HandlerResult> RunAsync(HandlerCall call, CancellationToken stop)
    {
        if (call.Term != default)
        {
            return await ExecuteAsync(call, stop);
        }

        await localCalls.Writer.WriteAsync(true, stop);
        try
        {
            return await ExecuteAsync(call, stop);
        }
        finally
        {
            localCalls.Reader.TryRead(out _);
        }
    }

    private async Task<HandlerResult> ExecuteAsync(HandlerCall call, CancellationToken stop)
    {
        var program = ProcessCommand.ViaShell(command) with
        {
            Environment = Variables(call),
            Output = new(OutputBytesMax, KeepsTail: true),
            Error = null,
            OutputWait = OutputEndsWithin,
        };
        var run = await ProcessRunner.RunAsync(program, call.Deadline + TimeoutMargin, stop);
        var lastLine = run.Output.TrimEnd().Split('\n')[^1].TrimStart();
        var isNumber = ulong.TryParse(lastLine, NumberStyles.None, CultureInfo.InvariantCulture, out var result);
        if (call.Kind == EventKind.PowerOff && run.ExitCode == 0 && run.IsOutputOpen && !isNumber)
        {
            // A veto may still be on its way, for example through tee. As with a handler that does not answer, do not allow the power-off.
            return new HandlerResult(
                declaration.Name,
                HandlerOutcome.Failed,
                0,
                "exited without a result while a child process kept its output open"
            );
        }

        return run.ExitCode == 0
            ? new HandlerResult(declaration.Name, HandlerOutcome.Done, result, "")
            : new HandlerResult(declaration.Name, HandlerOutcome.Failed, result, run.Summary);
    }

    private IEnumerable<(string, string)> Variables(HandlerCall call)
    {
        yield return ("CLUSTERRAS_INCIDENT", call.Incident.ToString());
        yield return ("CLUSTERRAS_VICTIM", nameOf(call.Victim));
        yield return ("CLUSTERRAS_KIND", call.Kind.ToString());
        yield return (
            "CLUSTERRAS_DEADLINE_MS",
            FormattableString.Invariant($"{(long)call.Deadline.TotalMilliseconds}")
        );
        yield return ("CLUSTERRAS_MESSAGE", InertText.OneLine(call.Message));
        yield return ("CLUSTERRAS_CAUSE", InertText.OneLine(call.Cause));
        yield return ("CLUSTERRAS_SIGNATURE", InertText.OneLine(call.Signature));
        yield return ("CLUSTERRAS_DUMPING", call.IsDumping ? "1" : "0");
        yield return ("CLUSTERRAS_TERM", call.Term.ToString());
        yield return ("CLUSTERRAS_DRILL", call.Report is { IsDrill: true } ? "1" : "0");
        if (call.Condition is { } condition)
        {
            yield return ("CLUSTERRAS_CONDITION", condition.Type);
            yield return ("CLUSTERRAS_SUBJECT", InertText.OneLine(condition.Subject));
            yield return ("CLUSTERRAS_SEVERITY", condition.SeverityName);
        }
    }
}
