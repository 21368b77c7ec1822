using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Fabric;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Monitoring;

/// <summary><c>rasctl health</c>.</summary>
internal static class HealthCommand
{
    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var command = new Command("health", "Check cluster health, with an exit code for monitoring.");
        command.SetAction(
            async (parsed, stop) =>
            {
                var status = new Status();
                List<HealthProblem> problems;
                try
                {
                    if (asking.LocalAgent(parsed, surroundings) is { } agent)
                    {
                        var reply = await agent.StatusAsync(asking.Within(parsed), stop);
                        return WriteAgent(asking.IsJson(parsed), surroundings, reply.Name, reply.Status);
                    }

                    using var node = await asking.ConnectForStatusAsync(parsed, surroundings, stop);
                    status = node.Status;
                    problems = HealthReport.Of(status);
                }
                catch (RefusedException failure)
                {
                    // Monitoring systems show standard output only, and often just its first line.
                    var message = string.Join("; ", failure.Message.Split('\n', StringSplitOptions.TrimEntries));
                    problems =
                    [
                        new(
                            HealthLevel.Unknown,
                            "no_status",
                            null,
                            message.Replace(":; ", ": ", StringComparison.Ordinal),
                            ""
                        ),
                    ];
                }

                var level = problems.Count == 0 ? HealthLevel.Ok : problems[0].Level;
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(
                        HealthJson.Of(status, problems).ToJson(),
                        CancellationToken.None
                    );
                }
                else
                {
                    Write(Page.On(surroundings), status, problems);
                }

                return (int)level;
            }
        );
        return command;
    }

    private static int WriteAgent(bool isJson, Surroundings surroundings, string name, AgentSelfStatus status)
    {
        var problems = OnAgent.AgentHealth.Of(name, status);
        var level = problems.Count == 0 ? HealthLevel.Ok : problems[0].Level;
        if (isJson)
        {
            surroundings.Out.WriteLine(
                new AgentHealthJson(
                    ProblemJson.WordOf(level),
                    name.OrNull(),
                    "agent",
                    status.Master.OrNull(),
                    problems.Select(ProblemJson.Of)
                ).ToJson()
            );
        }
        else if (problems.Count == 0)
        {
            var line = $"OK: the agent {name} has joined cluster {status.Cluster}, whose master is {status.Master}";
            Page.On(surroundings).Line(Printable.Of(line), Tone.Good);
        }
        else
        {
            Write(Page.On(surroundings), problems);
        }

        return (int)level;
    }

    private static void Write(Page page, Status status, List<HealthProblem> problems)
    {
        if (problems.Count == 0)
        {
            var count = status.Members.Count + (status.Agents?.Count ?? 0);
            var up = status.Coverage?.Up ?? count;
            var away = up < count ? $", {count - up} away as planned" : "";

            // Monitoring systems often show only this line.
            var muted = status.Mutes.Any(Views.MuteMessages.CoversEverything) ? "; all notifications are muted" : "";
            page.Line(
                Printable.Of(
                    $"OK: master is {new NodeNames(status).Of(status.Master)}, {up} of {count} nodes up{away}{(status.OutOfService > 0 ? $"; {status.OutOfService} out of service" : "")}{muted}"
                ),
                Tone.Good
            );
        }

        Write(page, problems);
        if (status.OutOfService > 0 && problems.Count > 0)
        {
            page.Line($"out of service: {NodesText.Counted(status.OutOfService, "node")}; see rasctl nodes out");
        }

        NodesText.WriteCoverage(page, status, "coverage:");
        MuteText.WriteActive(page, status.Mutes, (int)status.MuteCount, "muted: ");
    }

    private static void Write(Page page, List<HealthProblem> problems)
    {
        foreach (var problem in problems)
        {
            page.Line(
                $"{problem.Level.ToString().ToUpperInvariant()}: {Printable.Of(problem.Message)}",
                problem.Level == HealthLevel.Warning ? Tone.Uneasy : Tone.Bad
            );
            // Under a critical problem, its fix is the only next step.
            if (problem.Fix.Length > 0 && problem.Level == problems[0].Level)
            {
                page.Line($"  fix: {Printable.Of(problem.Fix)}");
            }
        }
    }
}
