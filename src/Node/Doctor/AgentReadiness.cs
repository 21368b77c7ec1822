using System.Collections.Concurrent;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Fabric;
using ClusterRas.Local;
using ClusterRas.Node.Agents;
using ClusterRas.Protocol;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node;

/// <summary>An agent, with what its doctor's results depend on.</summary>
/// <param name="Boot">The entry of its current boot.</param>
internal readonly record struct CheckedAgent(NodeId Node, string Name, LogIndex Boot, NodeCapture Arming, bool IsHeard);

/// <summary>Collects the doctor's results from agents when someone wants them. Thread-safe.</summary>
/// <remarks>Agents take no calls, so the request is a flag in their heartbeat replies. Results stay in this server's memory.</remarks>
internal sealed class AgentReadiness(TimeProvider time)
{
    private const int ChecksMax = 128;
    private const int UploadBytesMax = 64 << 10;
    private const int SharedChecksMax = 16_384;
    private const string Unheard = "this server does not hear its rasd";
    private const string Unanswered = "its rasd did not answer in time";

    // Each check logs in to the dump server.
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(40);
    private static readonly TimeSpan ReusedPerAgent = 5 * Pace;
    private static readonly TimeSpan AskedFor = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(14.5);
    private static readonly TimeSpan ResultsLast = TimeSpan.FromHours(2);

    private readonly long startedAt = time.GetTimestamp();
    private readonly Lock gate = new();
    private readonly ConcurrentDictionary<NodeId, Request> requests = new();
    private readonly Dictionary<NodeId, (CheckedAgent Of, TimeSpan At, CheckResult[] Checks)> results = [];
    private readonly HashSet<CheckResult> sharedChecks = [];
    private TimeSpan lastTurn;

    private TimeSpan Now => time.GetElapsedTime(startedAt);

    /// <summary>Whether the reply to this agent's heartbeat asks for its results. Takes no lock.</summary>
    public bool IsDue(NodeId node) =>
        requests.TryGetValue(node, out var request) && request.At <= Now && !IsOver(request);

    /// <summary>Takes an agent's results if this boot was asked for them.</summary>
    public void Take(NodeId node, LogIndex boot, V1.NodeReadiness upload)
    {
        if (upload.Checks.Count is 0 or > ChecksMax || upload.CalculateSize() > UploadBytesMax)
        {
            throw AgentCall.Invalid($"send 1 to {ChecksMax} checks, in at most {UploadBytesMax} bytes");
        }

        lock (gate)
        {
            if (requests.TryGetValue(node, out var request) && request.Of.Boot == boot)
            {
                var checks = ReadinessMessages.Read(upload).Checks;
                results[node] = (request.Of, Now, [.. checks.Select(Compact)]);
                requests.TryRemove(node, out _);
                request.Answer.TrySetResult(checks);
            }
        }
    }

    /// <summary>Asks one agent now, ahead of any others.</summary>
    public async Task<NodeReport> CheckAsync(CheckedAgent agent, CancellationToken stop)
    {
        if (!agent.IsHeard)
        {
            return new(agent.Name, [], Unheard);
        }

        Task<IReadOnlyList<CheckResult>> answer;
        lock (gate)
        {
            answer = Ask(agent, Now).Answer.Task;
        }

        await WaitAsync(answer, stop);
        return answer.IsCompleted ? new(agent.Name, await answer) : new(agent.Name, [], Unanswered);
    }

    /// <summary>Asks in turn all agents that have no recent results, and summarizes what is known after a bounded wait.</summary>
    public async Task<List<NodeReport>> CheckAllAsync(IReadOnlyList<CheckedAgent> agents, CancellationToken stop)
    {
        await WaitAsync(Task.WhenAll(AskInTurn(agents)), stop);
        List<(NodeReport, TimeSpan)> reports;
        lock (gate)
        {
            var now = Now;
            var queued =
                $"not checked yet; ask this server again in {Math.Ceiling((lastTurn + WaitMax - now).TotalMinutes)} min";
            reports = [.. agents.Select(agent => ReportOf(agent, now, queued))];
        }

        return ReadinessGroups.Of(reports);
    }

    private List<Task> AskInTurn(IReadOnlyList<CheckedAgent> agents)
    {
        lock (gate)
        {
            foreach (
                var removed in results.Keys.Concat(requests.Keys).Except(agents.Select(agent => agent.Node)).ToList()
            )
            {
                results.Remove(removed);
                requests.TryRemove(removed, out _);
            }

            lastTurn = lastTurn > Now ? lastTurn : Now;
            List<Task> answers = [];
            foreach (var agent in agents.Where(one => one.IsHeard && !HasResults(one, ReusedPerAgent * agents.Count)))
            {
                var request = requests.GetValueOrDefault(agent.Node);
                if (request is not null && IsOver(request))
                {
                    results.Remove(agent.Node);
                }

                answers.Add(
                    (request?.Of == agent && !IsOver(request) ? request : Ask(agent, lastTurn += Pace)).Answer.Task
                );
            }

            return answers;
        }
    }

    private (NodeReport, TimeSpan Age) ReportOf(CheckedAgent agent, TimeSpan now, string queued)
    {
        var error =
            !agent.IsHeard ? Unheard
            : now - requests.GetValueOrDefault(agent.Node)?.At > DoctorInputs.Timeout ? Unanswered
            : HasResults(agent, ResultsLast) ? null
            : queued;
        return error is null
            ? (new(agent.Name, results[agent.Node].Checks), now - results[agent.Node].At)
            : (new(agent.Name, [], error), TimeSpan.Zero);
    }

    private Request Ask(CheckedAgent agent, TimeSpan at) =>
        requests[agent.Node] = new(
            agent,
            at,
            requests.GetValueOrDefault(agent.Node)?.Answer ?? new(TaskCreationOptions.RunContinuationsAsynchronously)
        );

    private bool IsOver(Request request) => Now - request.At > AskedFor;

    private bool HasResults(CheckedAgent agent, TimeSpan ageMax) =>
        results.TryGetValue(agent.Node, out var known) && known.Of == agent && Now - known.At < ageMax;

    /// <summary>Drops the text of a check that passed, and keeps one copy of what many agents have.</summary>
    private CheckResult Compact(CheckResult check)
    {
        check = check.Status > CheckStatus.Ok ? check : check with { Seen = "check one agent for details", Fix = "" };
        if (sharedChecks.TryGetValue(check, out var shared))
        {
            return shared;
        }

        if (sharedChecks.Count == SharedChecksMax)
        {
            sharedChecks.Clear();
        }

        sharedChecks.Add(check);
        return check;
    }

    private async Task WaitAsync(Task answers, CancellationToken stop)
    {
        await answers.WaitAsync(WaitMax, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
    }

    private sealed record Request(
        CheckedAgent Of,
        TimeSpan At,
        TaskCompletionSource<IReadOnlyList<CheckResult>> Answer
    );
}
