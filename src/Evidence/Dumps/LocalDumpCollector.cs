using ClusterRas.Evidence.Doctor;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Protocol;

namespace ClusterRas.Evidence.Dumps;

/// <summary>Attaches the dumps on a node's own disk, and their logs, after it has rebooted. Deletes nothing. Not thread-safe.</summary>
/// <param name="root">The machine's root directory. Its kdump configuration says where the dumps are.</param>
/// <param name="onProblem">Receives what could not be read.</param>
public sealed class LocalDumpCollector(
    string root,
    ILocalEvidenceSink sink,
    KernelLogClassifier classifier,
    Action<string> onProblem,
    TimeProvider clock
)
{
    /// <summary>An agent knows no more of its outages than this.</summary>
    private const int DumpsMax = 8;

    private static readonly TimeSpan HungAfter = TimeSpan.FromSeconds(30);

    private bool isHung;

    /// <summary>Reads the directory once, and attaches what the node's incidents lack.</summary>
    public async Task CollectAsync(ClusterView view, CancellationToken stop)
    {
        var failures = IncidentMatch.Failures(view.State, view.Node).Where(static one => !one.IsOpen).ToList();
        var dumps = await ReadAsync(Scan, stop) ?? [];
        foreach (var (dump, incident) in Match(dumps, failures))
        {
            await AttachAsync(dump, incident, stop);
        }
    }

    /// <summary>Oldest first, so that the crash of a boot that never joined does not become the cause.</summary>
    /// <param name="dumps">Newest first.</param>
    private static IEnumerable<(Dump, Incident)> Match(List<Dump> dumps, List<Incident> failures)
    {
        Dictionary<Dump, Incident> matches = [];
        foreach (var dump in dumps)
        {
            if (DumpMatch.IncidentOf(dump, failures, null, isGrowing: false, allowSkew: false) is { } incident)
            {
                matches[dump] = incident;
            }
        }

        // A clock error may explain one dump of an incident that has no other.
        foreach (var dump in dumps.FindAll(dump => !matches.ContainsKey(dump)))
        {
            var free = failures.FindAll(incident => !matches.ContainsValue(incident));
            if (DumpMatch.IncidentOf(dump, free, null, isGrowing: false, allowSkew: true) is { } incident)
            {
                matches[dump] = incident;
            }
        }

        return matches
            .OrderBy(static match => match.Key.StartedUnixMs)
            .Select(static match => (match.Key, match.Value));
    }

    private async Task AttachAsync(Dump dump, Incident incident, CancellationToken stop)
    {
        var nowUnixMs = clock.GetUtcNow().ToUnixTimeMilliseconds();
        if (DumpMatch.Recorded(incident, AttachmentTypes.Dump, dump.Name) is null)
        {
            var state = dump.State == AttachmentStates.Incomplete ? AttachmentStates.Stalled : dump.State;
            await sink.AttachAsync(incident.Id, DumpAttachments.Of(dump, state, incident, nowUnixMs), null, stop);
        }

        if (
            dump.Log is { } path
            && DumpMatch.Recorded(incident, AttachmentTypes.KernelLog, dump.Name) is null
            && await ReadAsync(() => DumpScanner.ReadLog(path), stop) is { } text
        )
        {
            var log = DumpAttachments.LogOf(dump, incident, nowUnixMs);
            await sink.AttachLogAsync(incident.Id, log, text, classifier.Analyze(text), stop);
        }
    }

    /// <summary>Newest first. A directory that names a host is another machine's, in a shared file system.</summary>
    private List<Dump> Scan()
    {
        var machine = new Machine(new() { Root = root, IsLive = root == "/" }, CancellationToken.None);
        if (
            !machine.HasKdump
            || new TargetInspector(machine).LocalDirectory() is not { } directory
            || !machine.Files.Exists(directory)
        )
        {
            return [];
        }

        var scan = new DumpScanner(machine.Files.Resolve(directory)).Scan(static _ => false, isFull: true);
        scan.Problems.ForEach(onProblem);
        return [.. scan.Dumps.Where(static dump => dump.Host == "").Take(DumpsMax)];
    }

    /// <returns>Null: it failed, or the disk does not answer. Nothing more is started then.</returns>
    private async Task<T?> ReadAsync<T>(Func<T> read, CancellationToken stop)
        where T : class
    {
        try
        {
            return isHung ? null : await BlockingCall.StartAsync(read).WaitAsync(HungAfter, clock, stop);
        }
        catch (TimeoutException)
        {
            isHung = true;
            onProblem($"no answer for {HungAfter.TotalSeconds} seconds");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FindingException)
        {
            onProblem(error.Message);
        }

        return null;
    }
}
