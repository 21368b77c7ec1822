using System.Threading.Channels;
using ClusterRas.Evidence;
using ClusterRas.Local;
using ClusterRas.Node.Sources.KernelModule;
using ClusterRas.Protocol;

namespace ClusterRas.Node.Attachments;

internal static class AttachmentsRegistration
{
    private static readonly TimeSpan RepairInterval = TimeSpan.FromMinutes(1);

    // Long enough for the election and the acks that follow the loss of a node.
    private static readonly TimeSpan RepairDelay = TimeSpan.FromSeconds(3);

    /// <summary>The sink for collectors, the text store, and its RPCs.</summary>
    public static IServiceCollection AddAttachments(this IServiceCollection services)
    {
        var due = Channel.CreateBounded<bool>(1);
        return services
            .AddSingleton<EvidenceCounters>()
            .AddSingleton<KeptTexts>()
            .AddSingleton<AttachmentTexts>()
            .AddProblemSource(provider => provider.GetRequiredService<AttachmentTexts>().Problems)
            .AddSingleton<TextExport>()
            .AddSingleton<EvidenceSink>()
            .AddSingleton<IEvidenceSink>(provider => provider.GetRequiredService<EvidenceSink>())
            .AddSingleton<ILocalEvidenceSink, MemberEvidenceSink>()
            .AddSingleton<AttachmentsService>()
            .AddSingleton(
                new CoreObserver("repair of attachments", diagnostic =>
                    _ =
                        diagnostic is DiagnosticEvent.HealthChanged or DiagnosticEvent.MasterChanged
                        && due.Writer.TryWrite(true)
                )
            )
            .AddWorker("repair of attachments", (provider, stop) =>
                RepairAsync(provider.GetRequiredService<AttachmentTexts>(), StormPause.Of(provider), due, stop)
            );
    }

    private static async Task RepairAsync(
        AttachmentTexts texts,
        StormPause storm,
        Channel<bool> due,
        CancellationToken stop
    )
    {
        using var timer = new Timer(_ => due.Writer.TryWrite(true), null, RepairInterval, RepairInterval);
        await texts.CountMissingAsync(stop);
        due.Writer.TryWrite(true);
        while (await due.Reader.ReadAsync(stop))
        {
            await Task.Delay(RepairDelay, stop);
            await storm.WaitAsync(stop);
            if (await texts.RepairAsync(storm.WaitAsync, stop))
            {
                due.Writer.TryWrite(true);
            }
        }
    }
}
