using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Views.Json;
using ClusterRas.Wire.V1;
using Grpc.Core;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl issues</c>: the crash signatures that are marked as known.</summary>
internal static class IssuesCommands
{
    private static readonly IssuePaging[] Pagings = [IssuePaging.Normal, IssuePaging.Lowered, IssuePaging.Muted];

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var pages = new Option<string?>("--pages")
        {
            Description = "How its crashes page: lowered makes them warnings. Default: normal, or as before",
        };
        pages.AcceptOnlyFromAmong([.. Pagings.Select(static one => EnumNames.Word(one))]);
        var command = new Command("issues", "List and mark known issues, by crash signature.")
        {
            List(new("list", "List the known issues."), asking, surroundings),
            Change(
                new("add", "Mark a signature as known, change its issue, or reopen it."),
                static triage => triage.MarkKnownAsync,
                asking,
                surroundings,
                pages
            ),
            Change(
                new("fixed", "Mark a known issue as fixed. A further crash is a regression."),
                static triage => triage.MarkFixedAsync,
                asking,
                surroundings
            ),
            Change(
                new("remove", "Forget a known issue."),
                static triage => triage.ForgetIssueAsync,
                asking,
                surroundings
            ),
        };
        return List(command, asking, surroundings);
    }

    private static Command List(Command command, AskingOptions asking, Surroundings surroundings)
    {
        command.SetAction(
            async (parsed, stop) =>
            {
                using var asked = await asking.ConnectToReadAsync(parsed, surroundings, stop);
                var reply = await asked.ReadAsync(
                    asked.Triage.ListKnownIssuesAsync,
                    new ListKnownIssuesRequest(),
                    ReachedNode.CheckCluster,
                    stop
                );
                surroundings.Warn(reply.Warnings);
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(
                        KnownIssueListJson.Of(reply).ToJson(),
                        CancellationToken.None
                    );
                }
                else
                {
                    Write(Page.On(surroundings), reply.Issues);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    private static Command Change(
        Command command,
        Func<Triage.TriageClient, Func<ChangeIssueRequest, CallOptions, AsyncUnaryCall<ChangeIssueReply>>> rpc,
        AskingOptions asking,
        Surroundings surroundings,
        Option<string?>? pages = null
    )
    {
        var isRemoval = command.Name == "remove";
        var signature = new Argument<string>("SIGNATURE") { Description = "16 hex digits, from rasctl events crashes" };
        var note = new Option<string?>("--note")
        {
            Description = "What colleagues should know. A new issue needs one",
            HelpName = "NOTE",
        };
        var link = new Option<string?>("--link")
        {
            Description = "Its ticket, as http:// or https://. The word none removes it",
            HelpName = "URL",
        };
        command.Add(signature);
        Option?[] options = isRemoval ? [] : [note, link, pages];
        options.OfType<Option>().ToList().ForEach(command.Add);
        var signing = new Signing();
        signing.AddTo(command);
        command.SetAction(
            async (parsed, stop) =>
            {
                var paging = pages is null ? null : parsed.GetValue(pages);
                var request = new ChangeIssueRequest
                {
                    Details = new()
                    {
                        Signature = parsed.GetRequiredValue(signature),
                        Note = parsed.GetValue(note) ?? "",
                        Link = parsed.GetValue(link) ?? "",
                        Paging = Array.Find(Pagings, one => EnumNames.Word(one) == paging),
                    },
                    By = signing.By(parsed),
                    Why = signing.Why(parsed),
                };
                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var reply = await asked.CommandAsync(
                    (server, call) => rpc(server.Triage)(request, call),
                    "check rasctl issues",
                    stop
                );
                if (asking.IsJson(parsed))
                {
                    await surroundings.Out.WriteLineAsync(KnownIssueJson.Of(reply).ToJson(), CancellationToken.None);
                }
                else
                {
                    WriteChange(surroundings, reply, isRemoval);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    private static void WriteChange(Surroundings surroundings, ChangeIssueReply reply, bool isRemoval)
    {
        var (page, details) = (Page.On(surroundings), reply.Issue.Issue.Details);
        if (isRemoval)
        {
            page.Line(Printable.Of($"removed the known issue {details.Signature}: {details.Note}"));
            return;
        }

        Write(page, [reply.Issue]);
        if (!reply.Changed)
        {
            surroundings.Note("nothing changed: the issue was so already.");
        }

        if (reply.Issue.CrashCount == 0)
        {
            surroundings.Note("no recorded crash has this signature; compare it with rasctl events crashes.");
        }
    }

    private static void Write(Page page, Google.Protobuf.Collections.RepeatedField<ListedIssue> issues)
    {
        if (issues.Count == 0)
        {
            page.Line("no known issues");
            return;
        }

        var sheet = new Sheet("SIGNATURE", "STATE", "PAGES", "CRASHES", "LAST ID", "BY", "NOTE");
        foreach (var listed in issues)
        {
            var (issue, details) = (listed.Issue, listed.Issue.Details);
            sheet.Add(
                Printable.Of(details.Signature),
                new Cell(EnumNames.Word(issue.State), issue.State == IssueState.Regression ? Tone.Bad : Tone.Plain),
                EnumNames.Word(issue.State == IssueState.Known ? details.Paging : IssuePaging.Normal),
                $"{listed.CrashCount}",
                listed.LastIncident > 0 ? $"{listed.LastIncident}" : "",
                Printable.Of(issue.By),
                Printable.Of($"{details.Note} {details.Link}".TrimEnd())
            );
        }

        page.Table(sheet);
    }
}
