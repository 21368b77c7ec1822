using ClusterRas.Fabric;
using Grpc.Core;
using V1 = ClusterRas.Wire.V1;

namespace ClusterRas.Node.Sources;

/// <summary>Serves <c>rasctl get</c> and <c>rasctl set</c>.</summary>
/// <param name="armer">Null if this node does not manage the drivers.</param>
internal sealed class SentryDriversService(DriverArmer? armer, MonitorStatus monitor)
    : V1.SentryDrivers.SentryDriversBase,
        IDisposable
{
    private const int ArgumentCharsMax = 16_384;

    // One thread at most waits for a driver that hangs.
    private readonly SemaphoreSlim turn = new(1);

    public override Task<V1.SentrySettings> GetSettings(
        V1.GetSentrySettingsRequest request,
        ServerCallContext context
    ) => RunAsync(drivers => drivers.Check(), context.CancellationToken);

    public override Task<V1.SentrySettings> SetSettings(V1.SetSentrySettingsRequest request, ServerCallContext context)
    {
        if (request.Arguments.Sum(argument => argument.Length + 1) > (request.Reset ? 0 : ArgumentCharsMax))
        {
            throw new RpcException(
                new Status(
                    StatusCode.InvalidArgument,
                    $"expected either reset or at most {ArgumentCharsMax} characters of arguments"
                )
            );
        }

        return RunAsync(
            drivers =>
                request.Reset ? drivers.Reset()
                : request.Arguments.Count > 0 ? drivers.Set(request.Arguments)
                : drivers.Check(reload: true),
            context.CancellationToken
        );
    }

    public override Task<V1.SentryMonitorStatus> GetMonitorStatus(
        V1.GetSentryMonitorStatusRequest request,
        ServerCallContext context
    )
    {
        var problem = monitor.Problem;
        return Task.FromResult(new V1.SentryMonitorStatus { Running = problem.Length == 0, Problem = problem });
    }

    public void Dispose() => turn.Dispose();

    private static RpcException Refused(string reason) =>
        new(new Status(StatusCode.FailedPrecondition, Spelling.Plain(reason, 1000)));

    private async Task<V1.SentrySettings> RunAsync(Func<DriverArmer, DriverStatus> call, CancellationToken stop)
    {
        var drivers = armer
            ?? throw Refused("this node does not manage the sysSentry drivers; start rasd with --sentry");
        await turn.WaitAsync(stop);
        try
        {
            var status = await OwnThread.RunAsync(() => call(drivers), CancellationToken.None);
            var settings =
                from one in status.Settings
                from option in one.File.AsOptions(one.Value)
                select new V1.SentrySetting
                {
                    Module = one.File.Module,
                    Option = option.Option,
                    Value = option.Value,
                    Source = one.Source,
                };
            return new V1.SentrySettings
            {
                State = status.State,
                Problems = { status.Problems },
                Settings = { settings },
            };
        }
        catch (SettingsRefusedException refusal)
        {
            throw Refused(refusal.Message);
        }
        finally
        {
            turn.Release();
        }
    }
}
