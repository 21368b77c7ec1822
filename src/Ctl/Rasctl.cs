using System.CommandLine;
using System.CommandLine.Help;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands.Config;
using ClusterRas.Ctl.Commands.Credentials;
using ClusterRas.Ctl.Commands.Events;
using ClusterRas.Ctl.Commands.Monitoring;
using ClusterRas.Ctl.Commands.Nodes;
using ClusterRas.Ctl.Commands.Notifications;
using ClusterRas.Ctl.Commands.Recovery;
using ClusterRas.Ctl.Commands.Topologies;
using ClusterRas.Ctl.Reference;
using ClusterRas.Ctl.Setup;

namespace ClusterRas.Ctl;

/// <summary>The whole command line.</summary>
internal static class Rasctl
{
    /// <summary>EPIPE; for such failures .NET tells the number of the system.</summary>
    private const int BrokenPipe = 32;

    /// <summary>Runs one command to its end. Never throws for what the operator, the cluster or a reader did.</summary>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public static async Task<int> RunAsync(string[] args, Surroundings surroundings, CancellationToken stop)
    {
        var (parsed, problems) = CommandLineCheck.Run(CreateRoot(surroundings), args);
        try
        {
            var exitCode = await InvokeAsync(parsed, problems, surroundings, stop);
            await surroundings.Out.FlushAsync(stop);
            return exitCode;
        }
        catch (RefusedException refused)
        {
            await surroundings.Out.FlushAsync(CancellationToken.None);
            surroundings.Note(refused.Message);
            return MonitoringCommands.ExitCodeOf(parsed, args, refused.ExitCode);
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            return ExitCode.Interrupted;
        }
        catch (IOException failure)
        {
            // Nothing but the output is written to here: its reader has seen enough and is gone, or the disk is full.
            if (failure.HResult == BrokenPipe)
            {
                return ExitCode.Done;
            }

            surroundings.Note($"cannot write the output: {failure.Message}");
            return MonitoringCommands.ExitCodeOf(parsed, args, ExitCode.Usage);
        }
    }

    /// <summary>The command tree, which also feeds the man page and docs/reference/rasctl.md.</summary>
    public static RootCommand CreateRoot(Surroundings surroundings)
    {
        var asking = new AskingOptions();
        var root = new RootCommand(
            """
            Inspect and operate a ClusterRas cluster.

            Tries the local node first, then the others in topology order, until one answers.
            """
        );
        asking.AddTo(root);
        root.Add(new InitCommand(asking, surroundings).Create());
        root.Add(StatusCommand.Create(asking, surroundings));
        root.Add(HealthCommand.Create(asking, surroundings));
        root.Add(new NodesCommands(asking, surroundings).Create());
        root.Add(new Doctor.DoctorCommand(asking, surroundings).Create());
        root.Add(new FleetCommands(asking, surroundings).Create());
        root.Add(new Stats.StatsCommand(asking, surroundings).Create());
        root.Add(TopCommand.Create(asking, surroundings));
        root.Add(Events(asking, surroundings));
        root.Add(DrillCommand.Create(asking, surroundings));
        root.Add(ReportCommand.Create(asking, surroundings));
        root.Add(TransferCommand.Create(asking, surroundings));
        root.Add(DrainCommand.Create(asking, surroundings));
        root.Add(LedgerCommands.Create(asking, surroundings));
        root.Add(RecoverCommand.Create(asking, surroundings));
        root.Add(new Command("cluster", "Bootstrap the cluster.") { ClusterInitCommand.Create(asking, surroundings) });
        root.Add(
            new Command("console", "Use and configure serial consoles.")
            {
                new Serial.ConsoleTailCommand(asking, surroundings).Create(),
                new Serial.ConsoleAttachCommand(asking, surroundings).Create(),
                new ConmanSetup.ConsolePlanCommand(asking, surroundings).Create(),
                new ConmanSetup.ConsoleCheckCommand(asking, surroundings).Create(),
            }
        );
        root.Add(new Schedulers.SchedulerCommands(asking, surroundings).Create());
        root.Add(Power.PowerCommands.Create(asking, surroundings));
        root.Add(Serial.SysRqCommand.Create(asking, surroundings));
        root.Add(NotifyCommand.Create(asking, surroundings));
        root.Add(MuteCommands.Create(asking, surroundings));
        root.Add(new MaintenanceCommand(asking, surroundings).Create());
        root.Add(
            new Command("handlers", "Manage incident handlers; rasctl status lists them.")
            {
                HandlersDropCommand.Create(asking, surroundings),
            }
        );
        root.Add(new Command("key", "Manage the cluster key.") { KeyCreateCommand.Create(asking, surroundings) });
        root.Add(Kdump.KdumpCommands.Create(asking, surroundings));
        var pki = new PkiCommands(asking, surroundings);
        root.Add(pki.Pki());
        root.Add(pki.Token());
        root.Add(SentryCommands.Set(asking, surroundings));
        root.Add(SentryCommands.Get(asking, surroundings));
        root.Add(AuditCommand.Create(asking, surroundings));
        root.Add(ResultCommand.Create(asking, surroundings));
        root.Add(IssuesCommands.Create(asking, surroundings));
        root.Add(
            new Command("topology", "Create, check and apply topology files.")
            {
                TopologyCheckCommand.Create(asking, surroundings),
                TopologyImportCommand.Create(surroundings),
                TopologyExportCommand.Create(asking, surroundings),
                TopologyPlanCommand.Create(surroundings),
                TopologyDiffCommand.Create(asking, surroundings),
                TopologyShowCommand.Create(asking, surroundings),
                TopologyProbeCommand.Create(asking, surroundings),
                TopologyGetCommand.Create(asking, surroundings),
                TopologyApplyCommand.Create(asking, surroundings),
            }
        );
        root.Add(
            new Command("config", "Check and explain configuration.")
            {
                ConfigCheckCommand.Create(asking, surroundings),
                ConfigExplainCommand.Create(asking, surroundings),
                ConfigSchemaCommand.Create(surroundings),
                ConfigSentryctlCommand.Create(asking, surroundings),
            }
        );
        root.Add(new Command("logs", "Explain rasd's log events.") { LogsExplainCommand.Create(asking, surroundings) });
        root.Add(Classify.ClassifyCommand.Create(asking, surroundings));
        root.Add(CompletionCommand.Create(surroundings));
        root.Add(CompletionCommand.CreateCallback(asking, surroundings));
        root.Add(ManCommand.Create(surroundings));
        root.Add(VersionLine.Create(asking, surroundings));
        foreach (var option in root.Options)
        {
            option.Action = option switch
            {
                HelpOption { Action: HelpAction help } => new HelpPage(help),
                VersionOption => new VersionLine(),
                _ => option.Action,
            };
        }

        return root;
    }

    private static Command Events(AskingOptions asking, Surroundings surroundings)
    {
        var events = EventsListCommand.Create("events", "List, show, watch and close incidents.", asking, surroundings);
        events.Aliases.Add("incidents");
        events.Add(
            EventsListCommand.Create(
                "list",
                "The same as rasctl events: list incidents, newest first.",
                asking,
                surroundings
            )
        );
        events.Add(EventsShowCommand.Create(asking, surroundings));
        events.Add(EventsCatCommand.Create(asking, surroundings));
        events.Add(EventsCrashesCommand.Create(asking, surroundings));
        events.Add(EventsExportCommand.Create(asking, surroundings));
        events.Add(EventsAttachCommand.Create(asking, surroundings));
        events.Add(DumpAnalysis.EventsAnalyzeCommand.Create(asking, surroundings));
        events.Add(EventsWatchCommand.Create(asking, surroundings));
        events.Add(EventsNoteCommands.Note(asking, surroundings));
        events.Add(EventsNoteCommands.Take(asking, surroundings));
        events.Add(EventsCloseCommand.Create(asking, surroundings));
        events.Add(EventsReleaseCommand.Create(asking, surroundings));
        return events;
    }

    private static async Task<int> InvokeAsync(
        ParseResult parsed,
        List<string> problems,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        if (problems.Count > 0)
        {
            throw RefusedException.Usage(
                string.Join("\n  ", problems) + $"\n  try: {HelpPage.FullName(parsed.CommandResult.Command)} --help"
            );
        }

        var invocation = new InvocationConfiguration
        {
            Output = surroundings.Out,
            Error = surroundings.Error,
            EnableDefaultExceptionHandler = false,
            // Signals are ours: the token ends commands, and 130 is the answer.
            ProcessTerminationTimeout = null,
        };
        return await parsed.InvokeAsync(invocation, stop);
    }
}
