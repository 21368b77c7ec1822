using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.ConmanFiles;

namespace ClusterRas.Ctl.ConmanSetup;

/// <summary>How a plan differs from the previous one, and what to do with each unit.</summary>
internal sealed class PlanChanges
{
    private readonly List<(string Name, int Port, int Consoles, string Action)> daemons;
    private readonly List<(string Console, string From, string To)> moved;
    private readonly int total;
    private readonly int added;
    private readonly int removed;

    public PlanChanges(
        List<ConsoleShard> shards,
        Dictionary<string, string> oldFiles,
        Dictionary<string, string> newFiles
    )
    {
        var previous = oldFiles
            .Where(file => Path.GetExtension(file.Key) == ".conf")
            .ToDictionary(file => Path.GetFileNameWithoutExtension(file.Key), file => ConmanConf.Parse(file.Value));
        var before = previous
            .SelectMany(conf => conf.Value.Consoles.Select(console => (console.Name, conf.Key)))
            .DistinctBy(pair => pair.Name)
            .ToDictionary();
        var after = shards
            .SelectMany(shard => shard.Consoles.Select(console => (console.Name, shard.Name)))
            .ToDictionary();
        var changed = newFiles.Except(oldFiles).Select(file => Path.GetFileNameWithoutExtension(file.Key)).ToHashSet();
        (total, added, removed) = (
            after.Count,
            after.Keys.Except(before.Keys).Count(),
            before.Keys.Except(after.Keys).Count()
        );
        moved =
        [
            .. after
                .Where(now => before.GetValueOrDefault(now.Key, now.Value) != now.Value)
                .Select(now => (now.Key, before[now.Key], now.Value)),
        ];
        daemons =
        [
            .. shards.Select(shard =>
                (
                    shard.Name,
                    shard.Port,
                    shard.Consoles.Count,
                    !previous.ContainsKey(shard.Name) ? "enable"
                    : changed.Contains(shard.Name) ? "restart"
                    : "none"
                )
            ),
            .. previous
                .ExceptBy(shards.Select(shard => shard.Name), conf => conf.Key)
                .OrderBy(conf => conf.Value.Port)
                .Select(conf => (conf.Key, conf.Value.Port, 0, "disable")),
        ];
    }

    public ConsolePlanJson Reply =>
        new(
            total,
            added,
            removed,
            moved.Select(one => new MovedConsoleJson(one.Console, one.From, one.To)),
            daemons.Select(one => new ConmandJson(one.Name, one.Port, one.Consoles, one.Action))
        );

    public void Write(Page page)
    {
        var sheet = new Sheet("UNIT", "PORT", "CONSOLES", "ACTION");
        daemons.ForEach(daemon =>
            sheet.Add($"{daemon.Name}.service", $"{daemon.Port}", $"{daemon.Consoles}", daemon.Action)
        );
        page.Table(sheet);
        page.Line();
        page.Line($"Consoles: {total} ({added} added, {removed} removed, {moved.Count} moved).");
        if (moved.Count > 0)
        {
            page.Line("Stop all changed units before starting any: a BMC allows one session.");
        }
    }
}
