using System.Collections.Concurrent;

namespace ClusterRas.Evidence.Doctor;

/// <summary>
/// Runs the checks within a time limit, one run at a time. Each check gets a thread of its own, because any read can
/// block. A check that is still blocked from an earlier run is not started again, which bounds the threads.
/// </summary>
public sealed class DoctorRunner
{
    private const int TextCharsMax = 1000;

    private static readonly TimeSpan HeadStart = TimeSpan.FromMilliseconds(20);

    // Lets checks kill their programs and say what timed out.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, Task<Finding>> _started = new();

    /// <summary>Returns a result for every check that is not optional, at most two seconds after the timeout.</summary>
    public async Task<IReadOnlyList<CheckResult>> RunAsync(DoctorOptions options, CancellationToken stop)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(options.Timeout);
        var machine = new Machine(options, deadline.Token);
        List<Task<Finding>> tasks = [];
        foreach (var check in CheckCatalog.All)
        {
            tasks.Add(Start(check, machine));
            await WaitAsync(tasks[^1], HeadStart, deadline.Token);
        }

        var all = Task.WhenAll(tasks);
        await WaitAsync(all, Timeout.InfiniteTimeSpan, deadline.Token);
        await WaitAsync(all, Grace, CancellationToken.None);
        stop.ThrowIfCancellationRequested();
        return
        [
            .. CheckCatalog
                .All.Zip(tasks, (check, task) =>
                {
                    var finding = task.IsCompleted ? task.Result : TimedOut(machine);
                    return check.IsOptional && finding.Status == CheckStatus.Skip
                        ? null
                        : new CheckResult(check.Id, check.Title, finding.Status, Cut(finding.Seen), Cut(finding.Fix));
                })
                .OfType<CheckResult>(),
        ];
    }

    private Task<Finding> Start(Check check, Machine machine)
    {
        if (machine.Options.Skip.Contains(check.Id))
        {
            return Task.FromResult(Finding.Skip("skipped by --skip"));
        }

        if (_started.TryGetValue(check.Id, out var earlier) && !earlier.IsCompleted)
        {
            return Task.FromResult(
                Finding.Unknown("still blocked since an earlier run", "look for a hung mount or disk")
            );
        }

        try
        {
            return _started[check.Id] = Task.Factory.StartNew(
                () => Run(check, machine),
                CancellationToken.None,
                TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
                TaskScheduler.Default
            );
        }
        catch (TaskSchedulerException)
        {
            return Task.FromResult(
                Finding.Unknown("cannot start a thread", "check kernel.pid_max, TasksMax and free memory")
            );
        }
    }

    private static Finding Run(Check check, Machine machine)
    {
        try
        {
            return IsTurnedOff(check, machine) ? Finding.Skip("skipped by doctor_skip") : check.Run(machine);
        }
        catch (Exception error)
        {
            // Whatever a machine's files hold, the other checks must still be reported.
            return error switch
            {
                FindingException early => early.Finding,
                OperationCanceledException => TimedOut(machine),
                InvalidDataException => Finding.Unknown("rasd's configuration is invalid", "see CR01"),
                IOException or UnauthorizedAccessException when !Environment.IsPrivilegedProcess => Finding.Unknown(
                    error.Message,
                    "run rasctl doctor as root"
                ),
                _ => Finding.Unknown(error.Message, "check it by hand; docs/reference/doctor-checks.md has the rule"),
            };
        }
    }

    private static bool IsTurnedOff(Check check, Machine machine)
    {
        try
        {
            return machine.Agent?.Skip.Contains(check.Id) == true;
        }
        catch (Exception error) when (error is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            // CR01 reports it.
            return false;
        }
    }

    private static Finding TimedOut(Machine machine) =>
        Finding.Unknown(
            $"no result within {machine.Options.Timeout.TotalSeconds:0.#} s{string.Concat(machine.Files.Pending.Select(path => $"; blocked on {path}"))}",
            "look for a hung mount or disk, or run rasctl doctor on the node with a longer --timeout"
        );

    private static async Task WaitAsync(Task task, TimeSpan limit, CancellationToken stop) =>
        await task.WaitAsync(limit, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static string Cut(string text) =>
        text.Length <= TextCharsMax ? text : string.Concat(text.EnumerateRunes().Take(TextCharsMax)) + "...";
}
