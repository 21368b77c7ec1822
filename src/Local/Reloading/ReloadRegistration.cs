using ClusterRas.Evidence;
using ClusterRas.Options;
using Microsoft.Extensions.Hosting.Systemd;

namespace ClusterRas.Local;

/// <summary>Validates the options as a start does. Null comes with at least one problem.</summary>
public delegate (LocalOptions? Options, IReadOnlyList<string> Problems) OptionsReader(OptionInput input);

public static partial class ReloadRegistration
{
    private static readonly TimeSpan CheckVolumesEvery = TimeSpan.FromSeconds(2);

    /// <summary>Reads the files again on SIGHUP, and when Kubernetes has updated them. A feature takes part through <see cref="LiveOptions.Follow"/>.</summary>
    public static IServiceCollection AddReload(
        this IServiceCollection services,
        LocalOptions options,
        ReloadSignal signal,
        OptionsReader read
    ) =>
        services
            .AddSingleton(new LiveOptions(options))
            .AddSingleton<OwnConfiguration>()
            .AddWorker("reload", (provider, stop) => RunAsync(provider, signal, read, stop))
            .AddWorker("watch on mounted volumes", (provider, stop) => WatchVolumesAsync(provider, signal, stop));

    private static async Task WatchVolumesAsync(IServiceProvider provider, ReloadSignal signal, CancellationToken stop)
    {
        var (live, log) = (provider.GetRequiredService<LiveOptions>(), provider.Logger("rasd"));
        var watch = new VolumeWatch(signal.CreatedUtc);
        using var timer = new PeriodicTimer(CheckVolumesEvery);
        do
        {
            var looking = BlockingCall.StartAsync(() => watch.HasChanged(live.Current.Settings!.ReloadedFiles()));
            if (await looking.WaitAsync(stop))
            {
                VolumeChanged(log);
                signal.Raise();
            }
        } while (!watch.IsIdle && await timer.WaitForNextTickAsync(stop));
    }

    private static async Task RunAsync(
        IServiceProvider provider,
        ReloadSignal signal,
        OptionsReader read,
        CancellationToken stop
    )
    {
        var (live, log) = (provider.GetRequiredService<LiveOptions>(), provider.Logger("rasd"));
        var input = live.Current.Settings!.Input with { IsReload = true };
        for (var count = 1; ; count++)
        {
            await signal.WaitAsync(stop);
            var (options, problems) = await BlockingCall.StartAsync(() => read(input)).WaitAsync(stop);
            var result = options is null ? Refuse(live, problems, log) : Apply(live, options, log);
            provider.GetRequiredService<OwnConfiguration>().NoteChange();

            // For systemctl status. The Ansible role reads it too.
            provider.GetRequiredService<ISystemdNotifier>().Notify(new($"STATUS=Reload {count}: {result}"));
        }
    }

    private static string Refuse(LiveOptions live, IReadOnlyList<string> problems, ILogger log)
    {
        live.Refuse(problems[0]);
        foreach (var problem in problems)
        {
            ReloadFailed(log, problem);
        }

        return $"failed, {live.Outcome.Problem}";
    }

    private static string Apply(LiveOptions live, LocalOptions options, ILogger log)
    {
        live.Apply(options);
        foreach (var warning in options.Settings!.Warnings)
        {
            ReloadWarning(log, warning.ToString());
        }

        Reloaded(log);
        if (live.Outcome.NeedsRestart.IsEmpty)
        {
            return "applied";
        }

        var names = string.Join(", ", live.Outcome.NeedsRestart);
        RestartNeeded(log, names);
        return $"restart needed for {names}";
    }

    /// <summary group="rasd itself">Kubernetes has updated a Secret or ConfigMap that holds files of rasd.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "rasd.volume_changed",
        Message = "A mounted Secret or ConfigMap has changed; reloading as on SIGHUP"
    )]
    private static partial void VolumeChanged(ILogger log);

    /// <summary group="rasd itself">rasd received SIGHUP, and has applied its files.</summary>
    [LoggerMessage(
        Level = LogLevel.Information,
        EventName = "rasd.reloaded",
        Message = "Reloaded the configuration on SIGHUP"
    )]
    private static partial void Reloaded(ILogger log);

    /// <summary group="rasd itself">rasd received SIGHUP, but a file is invalid. The previous configuration stays in
    /// force.</summary>
    /// <remarks>Correct the file and reload again. rasd would not start with it.</remarks>
    [LoggerMessage(
        Level = LogLevel.Error,
        EventName = "rasd.reload_failed",
        Message = "The reload on SIGHUP changed nothing: {Problem}"
    )]
    private static partial void ReloadFailed(ILogger log, string problem);

    /// <summary group="rasd itself">A reloaded file is valid, but part of it has no effect.</summary>
    /// <remarks>Do what the message says.</remarks>
    [LoggerMessage(Level = LogLevel.Warning, EventName = "rasd.reload_warning", Message = "{Warning}")]
    private static partial void ReloadWarning(ILogger log, string warning);

    /// <summary group="rasd itself">A reload found changed options other than channels, rules, checks, collectors and
    /// handlers.</summary>
    /// <remarks>Restart the service, or undo the change and reload.</remarks>
    [LoggerMessage(
        Level = LogLevel.Warning,
        EventName = "rasd.restart_needed",
        Message = "These changes apply only after a restart: {Options}"
    )]
    private static partial void RestartNeeded(ILogger log, string options);
}
