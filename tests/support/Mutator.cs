using System.Text.Json.Nodes;
using static ClusterRas.Fabric.TopologyProblemCode;

namespace ClusterRas.Tests;

/// <summary>Plants one mistake in the JSON of a valid map.</summary>
/// <param name="Code">What must be told, and nothing else.</param>
/// <param name="Plant">False: this map has no place for it.</param>
public sealed record Mutator(TopologyProblemCode Code, Func<JsonObject, Dice, bool> Plant)
{
    /// <summary>Mistakes that a tree of JSON can hold; those of its text are in the tests of files.</summary>
    public static IReadOnlyList<Mutator> All { get; } =
    [
        new(WrongType, (topology, _) => Set(topology, "cluster", 5)),
        new(WrongType, (topology, dice) => Set(NodeOf(topology, dice), "dies", "none")),
        new(UnknownMember, (topology, dice) => Set(NodeOf(topology, dice), "colour", "red")),
        new(MissingMember, (topology, _) => topology.Remove("cluster")),
        new(MissingMember, (topology, dice) => NodeOf(topology, dice).Remove("id") && topology["control"] is not null),
        new(TopologyProblemCode.Version, (topology, _) => Set(topology, "version", 2)),
        new(TopologyProblemCode.Name, (topology, _) => Set(topology, "cluster", "Lab")),
        new(TopologyProblemCode.Name, (topology, dice) => Set(topology, "cluster", new string('a', 64))),
        new(SiteName, (topology, dice) => Set(NodeOf(topology, dice), "rack", "rack 5")),
        new(SiteName, (topology, dice) => Set(DieOf(topology, dice), "switch", "")),
        new(TopologyProblemCode.NodeId, (topology, dice) => Set(NodeOf(topology, dice), "id", 32 + dice.Below(100))),
        new(TopologyProblemCode.NodeId, (topology, dice) => Set(NodeOf(topology, dice), "id", -1)),
        new(EidForm, (topology, dice) => Set(DieOf(topology, dice), "eid", Text(DieOf(topology, dice), "eid")[..38])),
        new(EidForm, (topology, dice) => Set(DieOf(topology, dice), "eid", "fd00::1")),
        new(EidUnset, (topology, dice) => Set(DieOf(topology, dice), "eid", Eid.None.ToString())),
        new(CnaRange, (topology, dice) => Set(NodeOf(topology, dice), "cna", 16777216 + dice.Below(1000))),
        new(CnaRange, (topology, dice) => Set(NodeOf(topology, dice), "cna", -1)),
        new(CnaBroadcast, (topology, dice) => Set(NodeOf(topology, dice), "cna", 16777215)),
        new(Address, (topology, dice) => Set(DieOf(topology, dice), "grpc", "nowhere")),
        new(Address, (topology, dice) => Set(DieOf(topology, dice), "grpc", "0.0.0.0:7400")),
        new(IdTaken, (topology, dice) => Copy(topology, dice, "id")),
        new(NameTaken, (topology, dice) =>
            IsNamedNowhere(topology, Nodes(topology)[^1]!)
            && CopyFrom(Nodes(topology)[0]!, Nodes(topology)[^1]!, "name")
        ),
        new(CnaTaken, (topology, dice) => Copy(topology, dice, "cna")),
        new(EidTaken, (topology, dice) =>
            CopyFrom(Dies(Nodes(topology)[0]!)[0]!, Dies(Nodes(topology)[^1]!)[^1]!, "eid")
        ),
        new(AddressTaken, (topology, dice) =>
            CopyFrom(Dies(Nodes(topology)[0]!)[0]!, Dies(Nodes(topology)[^1]!)[^1]!, "grpc")
        ),
        new(TopologyProblemCode.DieCount, RemoveDie),
        new(DiesSwapped, SwapDies),
        new(ControlSize, (topology, dice) => Control(topology).Count > 1 && Drop(Control(topology), dice)),
        new(ControlMember, (topology, dice) => Set(Control(topology), dice.Below(Control(topology).Count), "nobody")),
        new(ControlMember, (topology, dice) =>
            Control(topology).Count > 1 && Set(Control(topology), 1, Control(topology)[0]!.ToString())
        ),
        new(ControlDomain, (topology, dice) => GatherIn(topology, "rack", node => node)),
        new(ControlDomain, (topology, dice) =>
            Dies(Nodes(topology)[0]!).Count == 1 && GatherIn(topology, "switch", node => Dies(node)[0]!)
        ),
        new(SharedSwitch, PlugBothIntoOne),
        new(JettyRange, (topology, dice) =>
            Set(topology, "jetty", dice.Below(2) == 0 ? dice.Below(3) : 1024 + dice.Below(100))
        ),
        new(TopologyProblemCode.Timeout, (topology, dice) => SetWindow(topology, dice, 3_600_001 + dice.Below(1000))),
        new(TopologyProblemCode.Timeout, (topology, dice) => SetWindow(topology, dice, -1 - dice.Below(1000))),
        new(TopologyProblemCode.Timeout, (topology, dice) => SetWindow(topology, dice, 2000.5)),
        new(WindowNeverSent, (topology, dice) => SetWindow(topology, dice, dice.Below(1000))),
        new(WindowTooShort, (topology, dice) => SetWindow(topology, dice, 1000 + dice.Below(1000))),
        new(WindowFraction, (topology, dice) =>
            SetWindow(topology, dice, 4001 + (dice.Below(3000) * 1000) + dice.Below(998))
        ),
        new(TuningRange, (topology, dice) =>
            SetOption(topology, dice, option => option.Min - 1 - dice.Below(Math.Max(1, option.Min)))
        ),
        new(TuningRange, (topology, dice) => SetOption(topology, dice, option => option.Max + 1 + dice.Below(1000))),
        new(TuningRange, (topology, _) => SetTiming(topology, "beat_ms", 100.5)),
        new(TuningProfile, (topology, dice) => SetTiming(topology, "profile", dice.Below(2) == 0 ? "fats" : "FAST")),
        new(TuningElection, (topology, dice) => SetTiming(topology, "beat_ms", 200 + dice.Below(100))),
        new(TuningElection, (topology, dice) => SetTiming(topology, "election_max_ms", 400 + dice.Below(199))),
        new(TuningElection, (topology, dice) => SetTiming(topology, "seat_delay_ms", 110 + dice.Below(100))),
        new(TuningSilence, (topology, dice) => SetTiming(topology, "link_ack_ms", 310 + dice.Below(100))),
        new(TuningSilence, (topology, dice) => SetTiming(topology, "probe_ms", 310 + dice.Below(100))),
        new(TuningSilence, (topology, dice) => SetTiming(topology, "election_max_ms", 1100 + dice.Below(100))),
        new(TuningSilence, (topology, dice) => SetTiming(topology, "deliver_ms", 100 + dice.Below(400))),
        new(TuningLink, (topology, dice) =>
            SetTiming(topology, "election_min_ms", 300 + dice.Below(100))
            && ((JsonObject)topology["timing"]!).TryAdd("link_ack_ms", 200)
        ),
        new(TuningWindow, (topology, dice) => SetWindow(topology, dice, dice.Below(2) == 0 ? 2000 : 3000)),
        new(GapPair, (topology, dice) => AddGap(topology, 0, "nobody", NodeOf(topology, dice)["name"]!.ToString())),
        new(GapPair, (topology, dice) => AddGap(topology, 0, NodeOf(topology, dice)["name"]!.ToString())),
        new(GapPair, (topology, dice) =>
            Nodes(topology).Count > 1
            && AddGap(topology, 2, Nodes(topology)[0]!["name"]!.ToString(), Nodes(topology)[1]!["name"]!.ToString())
        ),
    ];

    private static JsonArray Nodes(JsonObject topology) => topology["nodes"]!.AsArray();

    private static JsonObject NodeOf(JsonObject topology, Dice dice) =>
        Nodes(topology)[dice.Below(Nodes(topology).Count)]!.AsObject();

    private static JsonArray Dies(JsonNode node) => node["dies"]!.AsArray();

    private static JsonObject DieOf(JsonObject topology, Dice dice)
    {
        var dies = Dies(NodeOf(topology, dice));
        return dies[dice.Below(dies.Count)]!.AsObject();
    }

    private static JsonArray Control(JsonObject topology) => topology["control"]!.AsArray();

    private static string Text(JsonObject owner, string member) => owner[member]!.ToString();

    private static bool Set(JsonNode owner, string member, JsonNode value)
    {
        owner[member] = value;
        return true;
    }

    private static bool Set(JsonArray list, int at, string value)
    {
        list[at] = value;
        return true;
    }

    private static bool Drop(JsonArray list, Dice dice)
    {
        list.RemoveAt(dice.Below(list.Count));
        return true;
    }

    private static bool Copy(JsonObject topology, Dice dice, string member)
    {
        var from = dice.Below(Nodes(topology).Count);
        var to = dice.Below(Nodes(topology).Count);
        return from != to && CopyFrom(Nodes(topology)[from]!, Nodes(topology)[to]!, member);
    }

    private static bool CopyFrom(JsonNode from, JsonNode to, string member)
    {
        if (from == to || from[member] is not { } value)
        {
            return false;
        }

        to[member] = value.DeepClone();
        return true;
    }

    private static bool IsNamedNowhere(JsonObject topology, JsonNode node)
    {
        var name = $"\"{node["name"]}\"";
        return !Control(topology).ToJsonString().Contains(name)
            && topology["gaps"]?.ToJsonString().Contains(name) != true;
    }

    private static bool RemoveDie(JsonObject topology, Dice dice)
    {
        var dies = Dies(NodeOf(topology, dice));
        if (dies.Count < 2 || Nodes(topology).Count < 3)
        {
            return false;
        }

        dies.RemoveAt(1);
        return true;
    }

    private static bool SwapDies(JsonObject topology, Dice dice)
    {
        if (Dies(Nodes(topology)[0]!).Count < 2 || Nodes(topology).Count < 3)
        {
            return false;
        }

        var odd = dice.Below(Nodes(topology).Count);
        foreach (var (at, node) in Nodes(topology).Index())
        {
            for (var die = 0; die < 2; die++)
            {
                var rail = at == odd ? 1 - die : die;
                Dies(node!)[die]!["eid"] = $"{new Eid(0xfd00_0000_0000_0000 + (ulong)rail, (ulong)at + 1)}";
            }
        }

        return true;
    }

    private static bool GatherIn(JsonObject topology, string member, Func<JsonNode, JsonNode> ownerIn)
    {
        var names = Control(topology).Select(name => name!.ToString()).ToList();
        if (names.Count < 3)
        {
            return false;
        }

        foreach (
            var node in Nodes(topology)
                .Where(node => names.Take((names.Count / 2) + 1).Contains(node!["name"]!.ToString()))
        )
        {
            ownerIn(node!)[member] = "one";
        }

        return true;
    }

    private static bool PlugBothIntoOne(JsonObject topology, Dice dice)
    {
        var dies = Dies(NodeOf(topology, dice));
        if (dies.Count < 2)
        {
            return false;
        }

        dies[0]!["switch"] = "both";
        dies[1]!["switch"] = "both";
        return true;
    }

    private static bool SetWindow(JsonObject topology, Dice dice, JsonNode ms)
    {
        JsonNode owner = dice.Below(2) == 0 ? topology : NodeOf(topology, dice);
        owner["timeouts"] ??= new JsonObject();
        owner["timeouts"]![dice.Below(2) == 0 ? "panic_ms" : "kernel_reboot_ms"] = ms;
        return true;
    }

    private static bool SetOption(JsonObject topology, Dice dice, Func<ClusterOption, int> value)
    {
        var option = ClusterOption.All[dice.Below(ClusterOption.All.Length)];
        topology[option.Member] = new JsonObject { [option.Name] = value(option) };
        return true;
    }

    private static bool SetTiming(JsonObject topology, string name, JsonNode value)
    {
        topology["timing"] = new JsonObject { [name] = value };
        return true;
    }

    private static bool AddGap(JsonObject topology, int die, params string[] names)
    {
        topology["gaps"] ??= new JsonArray();
        topology["gaps"]!
            .AsArray()
            .Add(
                new JsonObject { ["die"] = die, ["between"] = new JsonArray([.. names.Select(name => (JsonNode)name)]) }
            );
        return true;
    }
}
