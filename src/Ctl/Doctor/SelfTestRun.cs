using ClusterRas.Evidence.Doctor;

namespace ClusterRas.Ctl.Doctor;

/// <summary>One self-test of all the kernel module's targets, beside those that rasd starts.</summary>
/// <param name="read">Reads the module's status.</param>
/// <param name="tryStart">Starts a test of a bitmap of targets; false: the module is busy, or has other targets now.</param>
internal sealed class SelfTestRun(Func<ModuleStatus> read, Func<uint, bool> tryStart)
{
    private static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(50);

    /// <summary>Each interface that supports netpoll needs one peer that passes.</summary>
    public static bool HasPassed(ModuleStatus status)
    {
        var interfaces = status
            .Links.Index()
            .Where(target => target.Item != ModuleLinkState.NoNetpoll)
            .GroupBy(target => status.Labels[target.Index].Interface, target => target.Index)
            .ToList();
        return interfaces.Count > 0 && interfaces.TrueForAll(targets => targets.Any(status.HasPassed));
    }

    /// <returns>The status after the test.</returns>
    public async Task<ModuleStatus> RunAsync(CancellationToken stop)
    {
        ulong? testedCookie = null;
        while (true)
        {
            var status = read();
            if (!status.IsTesting)
            {
                var targets = status
                    .Links.Index()
                    .Where(target => target.Item == ModuleLinkState.Ready)
                    .Aggregate(0u, (bitmap, target) => bitmap | (1u << target.Index));
                if (targets == 0 || status.Cookie == testedCookie)
                {
                    return status;
                }

                testedCookie = tryStart(targets) ? status.Cookie : null;
            }

            await Task.Delay(CheckEvery, stop);
        }
    }
}
