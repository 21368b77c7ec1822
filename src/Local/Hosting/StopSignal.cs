using System.Runtime.InteropServices;

namespace ClusterRas.Local;

/// <summary>SIGTERM, SIGINT or SIGHUP. Registered before the host exists, because a start can wait for an address.</summary>
public sealed class StopSignal : IDisposable
{
    private readonly TaskCompletionSource received = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PosixSignalRegistration[] registrations;

    public StopSignal(ILogger log) =>
        registrations = [On(PosixSignal.SIGTERM, log), On(PosixSignal.SIGINT, log), On(PosixSignal.SIGHUP, log)];

    public Task Received => received.Task;

    /// <summary>Stops the process as a signal would.</summary>
    /// <returns>False: it is stopping already.</returns>
    public bool Raise() => received.TrySetResult();

    public void Dispose() => Array.ForEach(registrations, registration => registration.Dispose());

    private PosixSignalRegistration On(PosixSignal signal, ILogger log) =>
        PosixSignalRegistration.Create(
            signal,
            context =>
            {
                context.Cancel = true;
                log.Stopping(signal);
                received.TrySetResult();
            }
        );
}
