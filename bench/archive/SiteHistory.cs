using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using ClusterRas.Fabric;
using ClusterRas.Harness.History;
using ClusterRas.Protocol;

namespace ClusterRas.ArchiveBench;

/// <summary>Two synthetic years of a site, up to the present. bench/README.md gives the mix.</summary>
[SuppressMessage("Security", "CA5394", Justification = "Seeded test data.")]
internal sealed class SiteHistory(int incidents, int agents)
{
    public const int Days = 720;
    public const string FloodNode = "synth1";
    public const string CommonUnit = "storage.service";

    private const int IncidentsPerBatch = 4096;
    private const int RareSignatures = 5000;

    private readonly Random random = new(108);
    private readonly SyntheticLog log = new();
    private int rareCount;

    public static string CommonSignature => SignatureOf(0);

    /// <summary>That of the first rare panic.</summary>
    public static string RareSignature => SignatureOf(1);

    /// <summary>The first panic loses it.</summary>
    public static string OldestJob => JobOf(0);

    /// <summary>The whole log. Lazy.</summary>
    public IEnumerable<List<Entry>> Batches()
    {
        const long Span = Days * TimeSpan.MillisecondsPerDay;
        var start = log.UnixMs = DateTimeOffset.UtcNow.AddMinutes(-1).ToUnixTimeMilliseconds() - Span;
        var unusedPort = Ports.Next();
        for (var number = 1; number <= agents; number++)
        {
            Register(number, unusedPort);
        }

        for (var number = 0; number < incidents; number++)
        {
            log.UnixMs = start + (Span * (number + 1) / incidents);
            AddIncident(number);
            if (number % 10 == 9)
            {
                var audit = new AuditDetails("synthetic-operator", $"synthetic ticket {number}", log.UnixMs);
                log.Add(new EntryPayload.Audited("power cycle", AnyAgent(), "", audit));
            }

            if ((number + 1) % IncidentsPerBatch == 0 || number + 1 == incidents)
            {
                yield return log.Take();
            }
        }
    }

    private static NodeId Agent(int number) => new(Limits.NodeCountMax - 1 + number);

    private static string SignatureOf(int number) =>
        Convert.ToHexStringLower(SHA256.HashData(BitConverter.GetBytes(number)), 0, 8);

    private static string JobOf(int number) => $"{1_000_000 + number}";

    private NodeId AnyAgent() => Agent(1 + random.Next(agents));

    private void Register(int number, int port)
    {
        var address = HostPort.TryParse($"127.254.{number / 250}.{1 + (number % 250)}:{port}", out var parsed)
            ? parsed
            : throw new ArgumentOutOfRangeException(nameof(number));
        log.Add(new EntryPayload.AgentRegistered(Agent(number), $"synth{number}", [address], "1"));
        Boot(Agent(number));
    }

    private void Boot(NodeId node)
    {
        var release = log.UnixMs / (90 * TimeSpan.MillisecondsPerDay) % 100;
        log.Boot(node, $"6.8.0-{release}-synthetic", $"Synthetic R{1 + (node.Value % 3)}00", "2.4.0");
    }

    private void AddIncident(int number)
    {
        var (node, isFlooding) = (AnyAgent(), number >= incidents * 0.3 && number < incidents * 0.7);
        if (number % 10 < 3)
        {
            Panic(node, number, 0);
            return;
        }

        if (isFlooding && number % 10 < 8)
        {
            Report(Agent(1), EventKind.MemoryFault, "synthetic uncorrected error at 0x7f3a12000");
            return;
        }

        switch (rareCount == 0 ? 0 : random.Next(100))
        {
            case < 4:
                Panic(node, number, 1 + (rareCount++ % RareSignatures));
                break;
            case < 20:
                Report(node, EventKind.KernelReboot, "");
                Boot(node);
                break;
            case < 21:
                Report(node, EventKind.PowerOff, "");
                Boot(node);
                break;
            case < 25:
                log.Close(log.Open(node, EventKind.Silent), CloseReason.HeardAgain);
                break;
            case < 29:
                log.Open(node, EventKind.Silent);
                Boot(node);
                break;
            case < 59:
                Report(node, EventKind.OutOfMemory, $"Killed process {random.Next(99_999)} (synthetic)");
                break;
            case < 69:
                Report(node, EventKind.MemoryFault, "synthetic uncorrected error at 0x1c44e8000");
                break;
            case < 80:
                Report(node, EventKind.LinkChange, "synthetic port 1 is down");
                break;
            default:
                SetAndClearCondition(node);
                break;
        }
    }

    private IncidentId Report(NodeId node, EventKind kind, string text)
    {
        var incident = log.Open(node, kind, text);
        var report = ((EntryPayload.Opened)log.Entries[^1].Payload).Report!.Id;
        log.Add(new EntryPayload.Answered(incident, Verdict.Recorded, 0, []));
        log.Add(new EntryPayload.Released(incident, report, Verdict.Recorded, ReleaseOutcome.Acked, null));
        return incident;
    }

    private void Panic(NodeId node, int number, int signature)
    {
        var incident = Report(node, EventKind.Panic, "Fatal exception in interrupt (synthetic)");
        var cause = $"NULL pointer dereference in synthetic_poll_{signature} [synthetic_nic]";
        var cgroup =
            number % 10 == 0
                ? $"/system.slice/{CommonUnit}"
                : $"/system.slice/slurmstepd.scope/job_{JobOf(number / 20)}/step_0";
        var jobs = Enumerable
            .Range(number / 20, 1 + random.Next(3))
            .Select(static job => new Workload(Workload.Job, JobOf(job)) { Owner = "alice", Title = "synthetic" })
            .ToList();
        var count = number % 1000 == 1 ? 200 : jobs.Count;
        Attach(
            new(AttachmentTypes.StackTrace, AttachmentSources.KernelModule, log.UnixMs, cause)
            {
                Cause = cause,
                Signature = SignatureOf(signature),
                Task = new(4242, 1000, "synthetic", cgroup),
            }
        );
        Attach(
            new(AttachmentTypes.Dump, AttachmentSources.Kdump, log.UnixMs, "synthetic dump")
            {
                Location = $"/var/crash/synthetic-{log.UnixMs}/vmcore",
                Size = 1 << 30,
                Casualties = new(count, count, [.. jobs]),
            }
        );
        Boot(node);

        void Attach(Attachment attachment) => log.Add(new EntryPayload.Attached(incident, attachment, default));
    }

    private void SetAndClearCondition(NodeId node)
    {
        const string Reason = "task synthetic:4242 blocked for more than 120 seconds";
        var boot = log.BootOf(node);
        var condition = new Condition("hung-task", "", ConditionSeverity.Warning, Reason, ConditionClearing.QuietTime)
        {
            Boot = boot.Id,
        };
        var incident = log.Add(
            new EntryPayload.Opened(node, boot, 0, EventKind.Condition, null, 0, null, []) { Condition = condition }
        );
        log.Add(new EntryPayload.ConditionChanged(incident, condition, IsCleared: true, ""));
    }
}
