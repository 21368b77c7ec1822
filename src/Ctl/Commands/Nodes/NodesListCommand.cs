using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Conditions;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Nodes;

/// <summary><c>rasctl nodes</c> and <c>rasctl nodes list</c>, which do the same, and <c>rasctl nodes conditions</c>.</summary>
internal sealed class NodesListCommand(AskingOptions asking, Surroundings surroundings, bool listsConditions = false)
{
    private const int LimitDefault = 100;
    private const int LimitMax = 100_000;

    private static readonly Dictionary<string, Wire.V1.NodeState> States = new(
        ByWord<Wire.V1.NodeState>(EnumNames.Keyword)
    )
    {
        ["silent"] = Wire.V1.NodeState.Silent,
    };
    private static readonly Dictionary<string, NodeRole> Roles = ByWord<NodeRole>(EnumNames.Word);
    private static readonly Dictionary<string, PanicReportingState> Reporting = ByWord<PanicReportingState>(
        EnumNames.Word
    );
    private static readonly Dictionary<string, CaptureMethod> Methods = ByWord<CaptureMethod>(EnumNames.Word);
    private static readonly Dictionary<string, ConditionSeverity> Severities = ByWord<ConditionSeverity>(
        EnumNames.Word
    );

    private readonly Argument<string?> hosts = new("HOSTLIST")
    {
        Description = "Only these nodes, such as cn[001-100],login",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string[]> states = new("--state")
    {
        Description = $"Only this state: {string.Join(", ", States.Keys.Except(["silent"]))}; repeatable",
        HelpName = "STATE",
    };
    private readonly Option<string[]> facts = new("--is")
    {
        Description =
            $"Only nodes to which this applies: {string.Join(", ", NodeFacts.Words)}; repeat it to require several",
        HelpName = "FACT",
    };
    private readonly Option<string?> search = new("--search")
    {
        Description =
            "Only nodes that match every word, as in the console: parts of names, labels, kernels and conditions",
        HelpName = "WORDS",
    };
    private readonly Option<string?> role = new("--role") { Description = "Only server or agent", HelpName = "ROLE" };
    private readonly Option<string[]> labels = new("--label")
    {
        Description = "Only with this label, or with any value of KEY; repeatable",
        HelpName = "KEY[=VALUE]",
    };
    private readonly Option<string[]> capture = new("--capture")
    {
        Description = "Only this capture method: module, notifier, netconsole or none; repeatable",
        HelpName = "METHOD",
    };
    private readonly Option<string[]> reporting = new("--panic-reporting")
    {
        Description = "Only this panic reporting state, such as module_missing; repeatable",
        HelpName = "STATE",
    };
    private readonly Option<string?> severity = new("--severity")
    {
        Description = "Only with a condition that is at least info, warning or critical",
        HelpName = "LEVEL",
    };
    private readonly Option<string?> type = new("--type")
    {
        Description = "Only with a condition of this type, such as oops or quarantine",
        HelpName = "TYPE",
    };
    private readonly Option<string?> problem = new("--problem")
    {
        Description = "Only agents that report this health problem, such as agents_calls_failing",
        HelpName = "CODE",
    };
    private readonly Option<int?> limit = WholeNumber.Count(1, LimitMax, "--limit");
    private readonly Option<bool> hostList = new("--hostlist")
    {
        Description = "Print all matching names as one host list",
    };

    public Command Create(string name, string description)
    {
        states.AcceptOnlyFromAmong([.. States.Keys]);
        facts.AcceptOnlyFromAmong([.. NodeFacts.Words]);
        role.AcceptOnlyFromAmong([.. Roles.Keys]);
        capture.AcceptOnlyFromAmong([.. Methods.Keys]);
        reporting.AcceptOnlyFromAmong([.. Reporting.Keys]);
        severity.AcceptOnlyFromAmong([.. Severities.Keys]);
        problem.AcceptOnlyFromAmong([.. AgentFaultViewBuilder.All.Select(static known => known.Code)]);
        limit.Description = $"Maximum number of nodes. Default: {LimitDefault}";
        var command = listsConditions
            ? new Command(name, description) { hosts, labels, severity, type, limit, hostList }
            : new Command(name, description)
            {
                hosts,
                search,
                facts,
                states,
                role,
                labels,
                capture,
                reporting,
                problem,
                severity,
                type,
                limit,
                hostList,
            };
        command.SetAction(RunAsync);
        return command;
    }

    private static Dictionary<string, T> ByWord<T>(Func<T, string> word)
        where T : struct, Enum => Enum.GetValues<T>().Where(value => word(value).Length > 0).ToDictionary(word);

    internal static NodeLabel Filter(string text) =>
        text.Split('=', 2) is var parts && DnsLabel.IsValid(parts[0]) && parts.Skip(1).All(SiteLabel.IsValid)
            ? new() { Key = parts[0], Value = parts.ElementAtOrDefault(1) ?? "" }
            : throw RefusedException.Usage($"--label takes KEY or KEY=VALUE, not {Spelling.Shown(text)}.");

    private static string NotBlank(string words) =>
        string.IsNullOrWhiteSpace(words)
            ? throw RefusedException.Usage("--search is empty; nothing was selected.")
            : words;

    // The parser takes a misspelt subcommand for a host name.
    private static async Task<ListNodesReply> ListAsync(
        ReachedNode asked,
        ListNodesRequest request,
        int wanted,
        Command command,
        CancellationToken stop
    )
    {
        try
        {
            return await asked.ListNodesAsync(request, wanted, stop);
        }
        catch (RefusedException refusal)
            when (Spelling.Closest(request.Hosts, command.Subcommands.Select(static child => child.Name)) is { } near)
        {
            throw RefusedException.No($"{refusal.Message}\n  did you mean rasctl nodes {near}?");
        }
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var request = new ListNodesRequest
        {
            Hosts = parsed.GetValue(hosts) is { } text ? HostArgument.Checked(text) : "",
            States = { (parsed.GetValue(states) ?? []).Select(word => States[word]) },
            Facts = { parsed.GetValue(facts) ?? [] },
            Search = parsed.GetValue(search) is { } words ? NotBlank(words) : "",
            Role = Roles.GetValueOrDefault(parsed.GetValue(role) ?? ""),
            Labels = { (parsed.GetValue(labels) ?? []).Select(Filter) },
            PanicReporting = { (parsed.GetValue(reporting) ?? []).Select(word => Reporting[word]) },
            Capture = { (parsed.GetValue(capture) ?? []).Select(word => Methods[word]) },
            Severity = Severities.GetValueOrDefault(parsed.GetValue(severity) ?? (listsConditions ? "info" : "")),
            Problem = parsed.GetValue(problem) ?? "",
            ConditionType = parsed.GetValue(type) ?? "",
            Strict = true,
        };
        var wanted = parsed.GetValue(limit) ?? (parsed.GetValue(hostList) ? LimitMax : LimitDefault);
        using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
        var reply = await ListAsync(asked, request, wanted, parsed.CommandResult.Command, stop);

        if (parsed.GetValue(hostList))
        {
            var list = HostList.Compress(reply.Nodes.Select(static node => node.Name));
            surroundings.Out.WriteLine(
                asking.IsJson(parsed) ? ChangedNodesJson.Of(list, (uint)reply.Nodes.Count).ToJson() : Printable.Of(list)
            );
            if (reply.Nodes.Count == 0)
            {
                surroundings.Note("no node matches, so the host list is empty.");
            }
        }
        else if (asking.IsJson(parsed))
        {
            surroundings.Out.WriteLine(NodeListJson.Of(asked.Name, reply).ToJson());
        }
        else if (listsConditions)
        {
            ConditionOutput.WriteTable(Page.On(surroundings), reply.Nodes);
        }
        else
        {
            NodesText.Write(Page.On(surroundings), reply);
        }

        if (reply.More && !asking.IsJson(parsed))
        {
            surroundings.Note($"showing the first {reply.Nodes.Count}; use --count N for more.");
        }

        return ExitCode.Done;
    }
}
