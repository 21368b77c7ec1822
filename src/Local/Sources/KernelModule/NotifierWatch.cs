using ClusterRas.Evidence;
using ClusterRas.Evidence.Doctor;
using ClusterRas.Protocol;

namespace ClusterRas.Local.Sources.KernelModule;

/// <summary>Keeps the crash-kernel notifier's part of this node's <see cref="CaptureState"/> current.</summary>
internal static class NotifierWatch
{
    private static readonly TimeSpan CheckEvery = TimeSpan.FromSeconds(10);

    /// <summary>Runs until cancelled.</summary>
    public static async Task RunAsync(string root, CaptureState capture, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(CheckEvery);
        try
        {
            do
            {
                var reading = BlockingCall.StartAsync(() => PanicSafeguards.ReadNotifier(root));
                if (await Task.WhenAny(reading, Task.Delay(CheckEvery, stop)) != reading)
                {
                    // The crash kernel could not read this disk either.
                    capture.Set(CapturePaths.NotifierReady, false);
                }

                var found = await reading.WaitAsync(stop);
                capture.Set(CapturePaths.NotifierReady, found.HasFlag(CapturePaths.NotifierReady));
                capture.Set(CapturePaths.NotifierSetUp, found.HasFlag(CapturePaths.NotifierSetUp));
            } while (await timer.WaitForNextTickAsync(stop));
        }
        catch (Exception) when (!stop.IsCancellationRequested)
        {
            capture.Set(CapturePaths.NotifierReady, false);
            throw;
        }
    }
}
