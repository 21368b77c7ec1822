using System.Text.Json;
using static ClusterRas.Evidence.Bmc.RedfishSession;

namespace ClusterRas.Evidence.Bmc;

/// <summary>The logs of a system and its manager, and which of them holds what.</summary>
/// <param name="Manager">Undefined: the system has none.</param>
/// <param name="Siblings">The paths of the manager's other systems.</param>
internal sealed record RedfishLogServices(
    List<string> OfSystem,
    List<string> OfManager,
    JsonElement Manager,
    List<string> Siblings
)
{
    private const int ResourcesMax = 16;

    // The hardware log by the names that vendors give it, best first.
    private static readonly string[] HardwareIds =
    [
        "SEL",
        "SYSTEMEVENTLOG",
        "IML",
        "EVENTLOG",
        "PLATFORMLOG",
        "STANDARDLOG",
        "LOG1",
    ];

    // iLO, iDRAC and Supermicro note a restart only in these logs of the manager.
    private static readonly string[] ManagerIds = ["IEL", "LCLOG", "LOG1", "MAINTENANCELOG"];

    private static readonly string[] RestartIds =
    [
        .. HardwareIds,
        .. ManagerIds,
        "AUDITLOG",
        "OPERATELOG",
        "INTERNALEVENTLOG",
        "LOG",
        "LOG2",
    ];

    /// <summary>The candidates for the hardware log, best first.</summary>
    public IEnumerable<string> ForHardware => OfSystem.Union(OfManager).OrderBy(RankOf).Take(ResourcesMax);

    /// <summary>Those that may note a restart. Journals, dumps and POST codes are left out.</summary>
    public IEnumerable<string> ForRestarts =>
        OfSystem.Union(OfManager).Where(static path => RestartIds.Contains(IdOf(path))).Take(ResourcesMax);

    public static async Task<RedfishLogServices> FindAsync(
        RedfishSession session,
        string systemPath,
        JsonElement system,
        CancellationToken stop
    )
    {
        var manager = Items(Child(system, "Links"), "ManagedBy") is [var link, ..]
            ? await session.GetAsync(Link(link), stop)
            : await FindManagerAsync();
        return new(
            await MembersAsync(system, "LogServices"),
            await MembersAsync(manager, "LogServices"),
            manager,
            ServersOf(manager).Exists(IsOurs) ? ServersOf(manager).FindAll(path => !IsOurs(path)) : []
        );

        // On Cray's node controllers, only the manager has the link.
        async Task<JsonElement> FindManagerAsync()
        {
            var root = await session.GetAsync(Root, stop);
            foreach (var path in (await MembersAsync(root, "Managers")).Take(ResourcesMax))
            {
                var candidate = await session.GetAsync(path, stop);
                if (ServersOf(candidate).Exists(IsOurs))
                {
                    return candidate;
                }
            }

            return default;
        }

        async Task<List<string>> MembersAsync(JsonElement owner, string collection) =>
            Link(Child(owner, collection)) is { Length: > 0 } path
                ? Items(await session.GetAsync(path, stop), "Members").ConvertAll(Link)
                : [];

        bool IsOurs(string path) => path.Equals(systemPath.TrimEnd('/'), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>A restart may show nowhere else. Of the others, an account may well be denied some.</summary>
    public bool IsEssential(string path) => OfManager.Contains(path) && ManagerIds.Contains(IdOf(path));

    /// <summary>Whether an entry is about another system that shares the manager.</summary>
    public bool IsForeign(JsonElement entry)
    {
        var origin = Link(Child(Child(entry, "Links"), "OriginOfCondition")) + "/";
        return Siblings.Exists(path => origin.StartsWith($"{path}/", StringComparison.Ordinal));
    }

    private static List<string> ServersOf(JsonElement manager) =>
        Items(Child(manager, "Links"), "ManagerForServers").ConvertAll(static link => Link(link).TrimEnd('/'));

    private static string IdOf(string path) => path.TrimEnd('/').Split('/')[^1].ToUpperInvariant();

    private int RankOf(string path)
    {
        // OpenBMC's SEL holds only the sensors' part of the event log, and that of Cray's node controllers is empty.
        var isOpenBmc = Text(Manager, "Model") == "OpenBmc" && OfSystem.Contains(path);
        var isCray = Text(Manager, "Description") == "Shasta Manager";
        if (IdOf(path) == "EVENTLOG" && (isOpenBmc || isCray))
        {
            return -1;
        }

        return Array.IndexOf(HardwareIds, IdOf(path)) is >= 0 and var rank ? rank : HardwareIds.Length;
    }
}
