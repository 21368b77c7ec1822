using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using ClusterRas.Ctl.Commands.Monitoring;
using ClusterRas.Ctl.Commands.Nodes;
using ClusterRas.Ctl.Commands.Recovery;

namespace ClusterRas.Ctl;

/// <summary>Help of a command: what it takes, then lines to copy.</summary>
internal sealed class HelpPage : SynchronousCommandLineAction
{
    private readonly HelpAction inner;

    public HelpPage(HelpAction inner)
    {
        this.inner = inner;
        // The same page on each terminal and in each pipe.
        inner.MaxWidth = 100;
    }

    public override bool ClearsParseErrors => true;

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        if (parseResult.CommandResult.Command is RootCommand root)
        {
            Reference.CommandGroups.Write(output, root);
        }
        else
        {
            inner.Invoke(parseResult);
        }

        var (examples, notes) = Of(parseResult.CommandResult.Command);
        output.WriteLine("Examples:");
        foreach (var (line, says) in examples)
        {
            output.WriteLine(line.Length <= 52 ? $"  {line, -52}  {says}" : $"  {line}\n  {"", -52}  {says}");
        }

        if (notes.Length > 0)
        {
            output.WriteLine();
            output.WriteLine(notes);
        }

        return ExitCode.Done;
    }

    /// <summary>As it is typed: <c>rasctl events list</c>.</summary>
    public static string FullName(Command command)
    {
        var parent = command.Parents.OfType<Command>().FirstOrDefault();
        return parent is null ? "rasctl" : $"{FullName(parent)} {command.Name}";
    }

    /// <summary>A command's own examples, then the first of each subcommand. The root has a selection.</summary>
    public static ((string Line, string Says)[] Examples, string Notes) Of(Command command)
    {
        var (listed, notes) = Of(FullName(command));
        if (command is RootCommand)
        {
            return (listed, notes);
        }

        var below = command.Subcommands.SelectMany(static child => Of(child).Examples.Take(1));
        return ([.. OwnExamples(command), .. below], notes);
    }

    /// <summary>The examples that run this very command.</summary>
    public static IEnumerable<(string Line, string Says)> OwnExamples(Command command) =>
        Of(FullName(command))
            .Examples.Concat(Reference.CommandExamples.All)
            .Where(example =>
                Names(example.Line, command) && !command.Subcommands.Any(child => Names(example.Line, child))
            );

    private static bool Names(string line, Command command) =>
        $"{line} ".Contains($"{FullName(command)} ", StringComparison.Ordinal);

    /// <summary>Notes, with examples that related commands may share.</summary>
    private static ((string Line, string Says)[] Examples, string Notes) Of(string command) =>
        command switch
        {
            "rasctl ledger" or "rasctl ledger backup" or "rasctl ledger verify" => LedgerCommands.Help,
            "rasctl stats" => Stats.StatsCommand.Help,
            "rasctl status" => (
                [
                    ("rasctl status", "master, members, health"),
                    ("rasctl status --node n03 --links", "n03's own view, with its links"),
                    ("rasctl status --json | jq -r .master", "the master's name, for scripts"),
                ],
                """
                HEALTH is up, degraded (a rail is down), agent down (the host refuses connections: rasd is stopped),
                unreachable (no response) or unknown (no contact yet). HEARD AGO is the time since the last message on
                each rail. LIFE is the node's boot counter.
                """
            ),
            "rasctl fleet status" => FleetCommands.Help,
            "rasctl fleet events" => (FleetCommands.Help.Examples, ""),
            "rasctl ledger restore" => LedgerRestoreCommand.Help,
            "rasctl ledger migrate" => (LedgerCommands.Help.Examples, ""),
            "rasctl nodes" or "rasctl nodes list" or "rasctl nodes label" or "rasctl nodes remove" =>
                NodesCommands.Help,
            "rasctl nodes refused" or "rasctl nodes approve" => NodesCommands.Help,
            "rasctl health" => (
                [
                    ("rasctl health", "as a Nagios or Icinga check"),
                    ("rasctl health --node n03 --json", "n03's own view"),
                ],
                """
                Exit codes: 0 OK; 1 warning: some panics would not be reported, acked or notified, now or soon;
                2 critical: no report at the answering node would be acked; 3 unknown: no node answers, or the
                topology file or the command line is invalid. docs/reference/health.md lists the problems.
                """
            ),
            "rasctl console plan" => ConmanSetup.ConsolePlanCommand.Help,
            "rasctl console check" => ConmanSetup.ConsoleCheckCommand.Help,
            "rasctl doctor" => Doctor.DoctorCommand.Help,
            "rasctl doctor profile" => Doctor.ProfileCommand.Help,
            "rasctl doctor self-test" => Doctor.SelfTestCommand.Help,
            "rasctl top" => ([("rasctl top --incident 17", "follow one incident")], ""),
            "rasctl mute" or "rasctl mute add" or "rasctl mute list" or "rasctl mute end" => (
                [
                    ("rasctl mute add --kind link --for 2h", "mute link changes on all nodes"),
                    ("rasctl mute add --all --for 30m", "notify nobody of anything"),
                    ("rasctl mute list", "find a mute's ID"),
                    ("rasctl mute end 130", "end it early"),
                ],
                ""
            ),
            "rasctl notify" or "rasctl notify test" => (
                [("rasctl notify test pager --node n02", "check that n02 can reach the pager")],
                "The message is marked as a drill but routed like a real incident, so it can page."
            ),
            "rasctl maintenance" => (
                [
                    ("rasctl maintenance n03 --for 30m", "no notifications about n03 for 30 minutes"),
                    ("rasctl maintenance 'cn[001-400]' --for 4h", "one window for a range of nodes"),
                    ("rasctl maintenance cn017 --end", "end it for one node; the others stay in maintenance"),
                ],
                "Windows may overlap. --end ends only your own on these nodes; rasctl mute end ID ends a colleague's."
            ),
            "rasctl logs" or "rasctl logs explain" => (
                [("rasctl logs explain window.over", "explain one log event")],
                ""
            ),
            "rasctl completion" => ([("source <(rasctl completion bash)", "enable completion in this shell")], ""),
            "rasctl man" => ([("rasctl man | man -l -", "read the man page")], ""),
            "rasctl events" or "rasctl events list" => (
                [
                    ("rasctl events --since 1d", "the incidents of the last day"),
                    ("rasctl events list --open", "unresolved incidents"),
                    ("rasctl events list --victim n05 --count 3", "the last three incidents of n05"),
                    ("rasctl events list --kind panic --since 7d", "panics of the last week"),
                    ("rasctl events list --node n07 --json", "from n07's copy of the ledger"),
                ],
                """
                VICTIM is the affected node. The kind silent means that it stopped responding without a report.
                TIME is an age (30m, 1h30m, 7d), today, yesterday, or a timestamp (2026-11-20, "2026-11-20 12:00"),
                in UTC unless it has an offset. Time filters skip incidents that have no recorded time.
                """
            ),
            "rasctl events show" => (
                [("rasctl events show 17", "the timeline of incident 17")],
                "#N is the ledger index. The window is how long the affected node waits for an ack."
            ),
            "rasctl events watch" => (
                [
                    ("rasctl events watch", "a line for each change, until Ctrl-C"),
                    ("rasctl events watch --json | jq -c .incident", "changed incidents as JSON lines"),
                ],
                "Fails over to another node, unless --node or --address is given."
            ),
            "rasctl events close" => (
                [("rasctl events close 17 --by alice --why scrapped", "close incident 17 as alice")],
                "Incidents close automatically when the node rejoins. Use this for a node that will not."
            ),
            "rasctl transfer" => (
                [
                    ("rasctl transfer --to n03 --why \"new memory\"", "make n03 the master"),
                    ("rasctl transfer", "choose any up-to-date voter"),
                ],
                "A master does this automatically on a clean stop (SIGTERM)."
            ),
            "rasctl drain" => (
                [
                    ("rasctl drain n03 --why \"new memory\"", "prepare n03 for shutdown"),
                    ("rasctl drain n03 --off", "let n03 vote again"),
                ],
                """
                A drained node still reports events. The drain ends when the machine reboots; after restarting only
                rasd, use --off. Refused if the cluster would lose quorum. Drain one node at a time.
                """
            ),
            "rasctl handlers" or "rasctl handlers drop" => (
                [("rasctl handlers drop drain", "after removing it from every rasd.json")],
                """
                First remove the handler from every node and reload rasd there. A required handler that no node
                runs delays acks and vetoes power-offs until it is dropped.
                """
            ),
            "rasctl cluster init" => (
                [
                    ("rasctl cluster init --without n03 --why \"no power supply\"", "n03 can join later"),
                    ("rasctl cluster init --start-empty --why \"no backup\"", "after health showed ledger_lost"),
                ],
                """
                --without alone is for a new installation; a majority of the control nodes must be running. If the
                cluster has run before, start the missing node instead: it may hold the only copy of the ledger.
                After --start-empty, the nodes that the lost cluster had drained stay so until you resume them.
                """
            ),
            "rasctl recover" => (
                [
                    ("rasctl recover --lost n01,n02,n04", "dry run: show the plan and what may be lost"),
                    (
                        "rasctl recover --lost n01,n02,n04 --survivors n03,n05 --i-have-fenced --confirm TOKEN",
                        "apply the plan"
                    ),
                ],
                """
                Use only if most voters are PERMANENTLY lost; quorum returns by itself when they restart. Entries held
                only by lost nodes are discarded, even acked ones. Fence the lost nodes first: if they start with
                their old data and cannot reach the survivors, they can elect a second master.
                """
            ),
            "rasctl report" => (
                [
                    ("rasctl report reboot --message \"firmware update\"", "announce a reboot and wait for the ack"),
                    ("rasctl report poweroff --window 10s && poweroff -f", "power off unless a handler vetoes it"),
                ],
                """
                The event is real: handlers run and notifications are sent. Only this machine's rasd is contacted.
                Exit codes: 0 acked, 1 rasd does not answer or refuses, 2 usage, 3 no ack within the window,
                4 a required handler failed or the power-off was vetoed.
                """
            ),
            "rasctl key" or "rasctl key create" => (
                [("rasctl key create /etc/clusterras/cluster.key", "once per cluster; then copy it to every node")],
                "Exit codes: 0 created, 2 the file exists or cannot be written."
            ),
            "rasctl audit" => (
                [
                    ("rasctl audit", "who did what, and why"),
                    ("rasctl audit --search cn42", "only what was done to one node"),
                    ("rasctl audit --json | jq -c '.acts[]'", "one JSON object per action"),
                ],
                "TIME is the wall clock of the node that took the request. Rows are ordered by ENTRY."
            ),
            _ when command.StartsWith("rasctl config", StringComparison.Ordinal) => OfConfig(command),
            _ when command.StartsWith("rasctl topology", StringComparison.Ordinal) => OfTopology(command),
            _ when command.StartsWith("rasctl drill", StringComparison.Ordinal) => (
                [
                    ("rasctl drill panic n05 --window 35s", "simulate a panic of n05"),
                    ("rasctl drill reboot n05 --node n02 --text test", "inject at n02, with a message"),
                    ("rasctl drill poweroff n05 --window 10s", "see whether a handler vetoes it"),
                ],
                "HANDLERS ARE STARTED as for a real event, with CLUSTERRAS_DRILL=1. The node keeps its state and vote."
            ),
            "rasctl" => (
                [
                    ("rasctl status", "master and node health"),
                    ("rasctl events list --open", "unresolved incidents"),
                    ("rasctl events show 17", "the cause of incident 17, and the next step"),
                    ("rasctl nodes show n03", "everything about one node"),
                    ("rasctl maintenance n03 --for 2h --why \"new DIMM\"", "no notifications about n03"),
                    ("rasctl drill panic n05 --window 35s", "inject a test event"),
                ],
                """
                Exit codes:
                  0  success
                  1  request refused, not found, or no node reachable; a check found problems or differences
                  2  invalid command line or topology file
                """
            ),
            _ => ([], ""),
        };

    private static ((string Line, string Says)[] Examples, string Notes) OfConfig(string command) =>
        command switch
        {
            "rasctl config check" => (
                [
                    ("rasctl config check topo.json rasd.json", "check each file, and that they agree"),
                    ("rasctl config check rasd.json --json", "for scripts"),
                ],
                "Exit codes: 0 valid (notes are allowed), 1 problems found, 2 unreadable input."
            ),
            "rasctl config explain" => (
                [
                    ("rasctl config explain", "every option with its default and range"),
                    ("rasctl config explain election_min_ms", "one option and its constraints"),
                ],
                ""
            ),
            "rasctl config schema" => (
                [("rasctl config schema topology > topology.schema.json", "for \"$schema\" in an editor")],
                ""
            ),
            "rasctl config sentryctl" => (
                [
                    ("rasctl config sentryctl n01.sh", "check each line by sysSentry's and ClusterRas's rules"),
                    ("rasctl config sentryctl \"sentryctl set ...\"", "one line"),
                    ("rasctl config sentryctl n01.sh --strict-compat", "only sysSentry's rules set the exit code"),
                ],
                "Exit codes: 0 all lines accepted, 1 some rejected, 2 no sentryctl line found."
            ),
            _ => ([], ""),
        };

    private static ((string Line, string Says)[] Examples, string Notes) OfTopology(string command) =>
        command switch
        {
            "rasctl topology check" => (
                [
                    ("rasctl topology check topo.json", "list all problems"),
                    ("rasctl topology check n*.sh", "the sentryctl lines of all nodes, as one cluster"),
                    ("rasctl topology check topo.json --limit 32", "more than 16 nodes"),
                    ("rasctl topology check topo.json --json | jq .problems", "for scripts"),
                ],
                "Exit codes: 0 valid (notes are allowed), 1 problems found, 2 unreadable input."
            ),
            "rasctl topology import" => (
                [
                    ("rasctl topology import n*.sh -o topo.json", "one script per node, named after it"),
                    ("rasctl topology import all.sh --cluster lab", "one script for all nodes"),
                    ("rasctl topology import --root copies/", "copies of /proc/sentry_*, one directory per node"),
                    ("rasctl topology import --server-eid 'A,B;C,D'", "from one node's eid lists"),
                ],
                "Node names come from ssh commands, shell prompts, \"# node NAME\" comments or file names."
            ),
            "rasctl topology export" => (
                [
                    ("rasctl topology export topo.json --node n03", "the sentryctl lines of n03"),
                    ("rasctl topology export topo.json --output-dir .", "a file for each node"),
                ],
                ""
            ),
            "rasctl topology get" => (
                [("rasctl topology get -o topo.json", "save the active topology for editing")],
                ""
            ),
            "rasctl topology apply" => (
                [
                    ("rasctl topology apply new.json --dry-run", "preview the changes"),
                    ("rasctl topology apply new.json --by anna --why \"rack r3\"", "apply to the running cluster"),
                    ("rasctl topology apply new.json --onto 8ce1ed40f363", "only if the active digest still matches"),
                ],
                """
                A refused topology changes nothing. Removed voters are replaced automatically, one at a time.
                Exit codes: 0 applied, 1 refused or no node reachable, 2 invalid file.
                """
            ),
            "rasctl topology plan" => (
                [
                    ("rasctl topology plan nodes.txt -o topo.json", "generate a topology from an inventory"),
                    ("rasctl topology plan nodes.txt --grpc '{name}:7400'", "connect by host name instead of eid"),
                ],
                """
                An inventory:
                  cluster=lab jetty=100
                  n01 fd00::1 fd00:1::1 1 rack=r1 switch=a1,b1     # name, eid of each DIE, CNA, location
                """
            ),
            "rasctl topology diff" => (
                [("rasctl topology diff old.json new.json", "what changes, and which links go down")],
                "Exit codes: 0 equivalent, 1 different, 2 invalid file."
            ),
            "rasctl topology show" => (
                [
                    ("rasctl topology show topo.json", "as tables"),
                    ("rasctl topology show topo.json --svg topo.svg", "as a diagram"),
                ],
                ""
            ),
            "rasctl topology probe" => (
                [
                    ("rasctl topology probe", "compare the cluster with the default topology file"),
                    ("rasctl topology probe new.json", "compare it with a file not yet applied"),
                ],
                "Exit codes: 0 the cluster matches the file, 1 it does not."
            ),
            _ => ([], ""),
        };
}
