using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using ClusterRas.Fabric;
using ClusterRas.Harness.Core;
using ClusterRas.Protocol;

namespace ClusterRas.Harness.History;

/// <summary>A boot of a <see cref="SyntheticSite"/>. Times are minutes from the site's start.</summary>
/// <param name="Ending">None: it still runs.</param>
/// <param name="Back">When the next boot begins.</param>
public sealed record SyntheticBoot(
    string Node,
    string Kernel,
    string Model,
    int Start,
    int End,
    int Back,
    EventKind Ending,
    string Signature
)
{
    public bool HasFailed => Ending is EventKind.Panic or EventKind.Silent;
}

/// <summary>A synthetic history of agents that ends at the last midnight, with one bad machine and one bad kernel.</summary>
/// <remarks>The bad machine is one of the two that run a rare kernel and model, whose plain rates therefore look worst.</remarks>
[SuppressMessage("Security", "CA5394", Justification = "Seeded test data.")]
public sealed class SyntheticSite
{
    public const int Day = 1440;
    public const int Minutes = 45 * Day;
    public const string BadNode = "synth7";
    public const string BadKernel = "6.8.0-41-synthetic";
    public const string RareKernel = "5.15.0-9-synthetic";
    public const string HostileCause = "=1+1,\"<img src=x>\" (synthetic)";

    private static readonly Dictionary<string, string> Causes = new()
    {
        ["a1c09f3e77b2"] = "Fatal machine check on CPU 12, bank 7 (synthetic)",
        ["5be41d20c9aa"] = "NULL pointer dereference in nic_poll_rx (synthetic)",
        ["f03377d1e6c4"] = HostileCause,
    };

    private readonly Random random = new(89);
    private readonly List<SyntheticBoot> boots = [];
    private readonly List<(int Minute, Action Write)> events = [];
    private readonly int unusedPort = Ports.Next();

    /// <param name="daysBetweenFailures">Of an ordinary node.</param>
    public SyntheticSite(int nodeCount = 60, double daysBetweenFailures = 100)
    {
        for (var number = 1; number <= nodeCount; number++)
        {
            Plan(number, daysBetweenFailures);
        }

        foreach (var (minute, write) in events.OrderBy(static one => one.Minute))
        {
            Log.UnixMs = TimeOf(minute).ToUnixTimeMilliseconds();
            write();
        }
    }

    public SyntheticLog Log { get; } = new();

    /// <summary>The plan that the log was written from.</summary>
    public IReadOnlyList<SyntheticBoot> Boots => boots;

    private DateTimeOffset End { get; } = new(DateTime.UtcNow.Date);

    public DateTimeOffset TimeOf(int minute) => End.AddMinutes(minute - Minutes);

    private void Plan(int number, double daysBetweenFailures)
    {
        var (id, name) = (
            new NodeId(Limits.NodeCountMax - 1 + number),
            string.Create(CultureInfo.InvariantCulture, $"synth{number}")
        );
        var address = HostPort.TryParse($"127.254.{number / 250}.{1 + (number % 250)}:{unusedPort}", out var parsed)
            ? parsed
            : throw new ArgumentOutOfRangeException(nameof(number));
        events.Add((0, () => Log.Add(new EntryPayload.AgentRegistered(id, name, [address], "1"))));
        var isRare = number is 7 or 9;
        var model =
            isRare ? "Synthetic G4"
            : number % 3 == 0 ? "Synthetic R200"
            : "Synthetic R100";
        var update = (32 * Day) + random.Next(2 * Day);
        for (var start = 0; start < Minutes; start = boots[^1].Back)
        {
            var isUpdated = start >= update;
            var kernel =
                isRare ? RareKernel
                : isUpdated && number % 2 == 0 ? BadKernel
                : "6.8.0-38-synthetic";
            var (factor, cause) =
                name == BadNode ? (70, 0)
                : kernel == BadKernel ? (12, 1)
                : (1, 2);
            var failure = start + 10 + (int)(-Math.Log(1 - random.NextDouble()) * Day * daysBetweenFailures / factor);
            var (end, ending) =
                !isUpdated && update < failure ? (update, EventKind.KernelReboot)
                : failure > Minutes - 100 ? (Minutes, EventKind.None)
                : (failure, random.Next(4) == 0 ? EventKind.Silent : EventKind.Panic);
            var signature = ending == EventKind.Panic ? Causes.Keys.ElementAt(cause) : "";
            boots.Add(new(name, kernel, model, start, end, end + random.Next(3, 40), ending, signature));
            Schedule(id, boots[^1], isUpdated ? "2.4.0" : "2.3.1");
        }
    }

    private void Schedule(NodeId id, SyntheticBoot boot, string firmware)
    {
        events.Add((boot.Start, () => Log.Boot(id, boot.Kernel, boot.Model, firmware)));
        if (random.Next(8) == 0)
        {
            events.Add(((boot.Start + boot.End) / 2, () => WriteNonFailures(id)));
        }

        if (boot.Ending == EventKind.Panic)
        {
            events.Add(
                (boot.End, () => Log.AttachTrace(Log.Open(id, boot.Ending), Causes[boot.Signature], boot.Signature))
            );
        }
        else if (boot.Ending != EventKind.None)
        {
            events.Add((boot.End, () => Log.Open(id, boot.Ending)));
        }
    }

    private void WriteNonFailures(NodeId id)
    {
        Log.Close(Log.Open(id, EventKind.Panic, "synthetic", isDrill: true), CloseReason.Operator);
        Log.Close(Log.Open(id, EventKind.Silent), CloseReason.HeardAgain);
        Log.Open(id, EventKind.OutOfMemory, "synthetic");
    }
}
