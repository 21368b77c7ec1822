using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Views;
using ClusterRas.Wire.V1;

namespace ClusterRas.Ctl.Commands.Events;

/// <summary><c>rasctl events list</c>.</summary>
internal static class EventsListCommand
{
    public const int CountMax = 100_000;

    private const int CountDefault = 20;

    // With all evidence an incident has up to some 10 KB, and a page should travel in one breath.
    private const int PageCountMax = 100;

    public static Command Create(string word, string description, AskingOptions asking, Surroundings surroundings)
    {
        var open = new Option<bool>("--open") { Description = "Only open incidents" };
        var closed = new Option<bool>("--closed") { Description = "Only closed incidents" };
        var victim = new Option<string?>("--victim")
        {
            Description = "Only incidents of this node or host list",
            HelpName = "NAME",
        };
        var count = WholeNumber.Option("--count", "N", 1, CountMax);
        count.Description = $"Maximum number of incidents. Default: {CountDefault}";
        var kind = KindOption.Create();
        var since = TimeOption.Create("--since", "Only incidents opened at or after this time", surroundings.Clock);
        var until = TimeOption.Create("--until", "Only incidents opened at or before this time", surroundings.Clock);
        var signature = new Option<string?>("--signature")
        {
            Description = "Only this crash signature, or its first digits",
            HelpName = "HEX",
        };
        var job = new Option<string?>("--job")
        {
            Description =
                "Only incidents in which this Slurm job, pod or systemd unit was running, lost or on the node",
            HelpName = "ID",
        };
        var search = new Option<string?>("--search")
        {
            Description = "Only incidents that match all these words: parts of names, labels, causes, notes or owners",
            HelpName = "WORDS",
        };
        var command = new Command(word, description)
        {
            open,
            closed,
            victim,
            search,
            kind,
            signature,
            job,
            since,
            until,
            count,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(open) && result.GetValue(closed))
            {
                result.AddError("--open and --closed exclude each other; omit both to list all incidents.");
            }
        });
        command.SetAction(
            async (parsed, stop) =>
            {
                TimeOption.RequireRange(parsed, since, until, surroundings.Clock);
                var request = Between(parsed.GetValue(since), parsed.GetValue(until));
                request.Kinds.Add(KindOption.Read(parsed, kind));
                request.VictimNodeName = parsed.GetValue(victim) ?? "";
                request.Search = parsed.GetValue(search) ?? "";
                request.Signature = parsed.GetValue(signature) ?? "";
                request.Job = parsed.GetValue(job) is { } name ? JobArgument.Parse(name) : "";
                if (parsed.GetValue(open) || parsed.GetValue(closed))
                {
                    request.State = parsed.GetValue(open) ? IncidentState.Open : IncidentState.Closed;
                }

                using var asked = await asking.ConnectAsync(parsed, surroundings, stop);
                var wanted = parsed.GetValue(count) ?? CountDefault;
                var reply = await ListAsync(asked, request, wanted, stop);
                if (reply.UndatedCount is > 0 and var undated)
                {
                    surroundings.Note(
                        $"skipped {undated} without a recorded time; omit --since and --until to list them."
                    );
                }

                if (reply.PartlyListedCount > 0)
                {
                    surroundings.Note(
                        $"skipped {reply.PartlyListedCount} with more jobs or pods than an incident lists; search for its node with --victim instead."
                    );
                }

                Write(asking.IsJson(parsed), surroundings, asked, reply, request.Job.Length > 0 ? request.Job : null);
                if (parsed.GetValue(open) && !asking.IsJson(parsed))
                {
                    NoteConditions(surroundings, asked.Status);
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    /// <summary>A request for the incidents that opened in a period. Null leaves that end open.</summary>
    public static ListIncidentsRequest Between(DateTimeOffset? since, DateTimeOffset? until)
    {
        var request = new ListIncidentsRequest();
        if (since is { } from)
        {
            request.SinceUnixMs = (ulong)Math.Max(0, from.ToUnixTimeMilliseconds());
        }

        if (until is { } to)
        {
            request.UntilUnixMs = (ulong)Math.Max(0, to.ToUnixTimeMilliseconds());
        }

        return request;
    }

    public static async Task<ListIncidentsReply> ListAsync(
        ReachedNode asked,
        ListIncidentsRequest request,
        int wanted,
        CancellationToken stop
    )
    {
        var all = new ListIncidentsReply();
        do
        {
            request.Count = (uint)Math.Min(wanted - all.Incidents.Count, PageCountMax);
            var part = await asked.ReadAsync(asked.Cluster.ListIncidentsAsync, request, ReachedNode.CheckCluster, stop);
            all.Incidents.AddRange(part.Incidents);
            all.Warnings.Clear();
            all.Warnings.Add(part.Warnings);
            all.UndatedCount = Math.Max(all.UndatedCount, part.UndatedCount);
            all.PartlyListedCount = Math.Max(all.PartlyListedCount, part.PartlyListedCount);
            all.More = part.NextBefore > 0;
            if (part.HasAgeMs)
            {
                all.AgeMs = part.AgeMs;
            }

            // A search that runs out of time gives a short or empty page, so the last id does not say where to go on.
            request.Before = all.NextBefore = part.NextBefore;
        } while (all.More && all.Incidents.Count < wanted);

        return all;
    }

    // A condition's incident is closed from the start, so "no incidents" must not pass for "nothing is wrong".
    private static void NoteConditions(Surroundings surroundings, Status status)
    {
        if (status.Conditions.FirstOrDefault() is { Latest.Severity: > ConditionSeverity.Info } worst)
        {
            var example = $"{EnumNames.Word(worst.Latest.Severity)} {worst.Latest.Type} on {worst.Hosts}";
            surroundings.Note(
                Printable.Of($"the cluster has active conditions, such as {example}; see rasctl nodes conditions.")
            );
        }
    }

    private static void Write(
        bool isJson,
        Surroundings surroundings,
        ReachedNode asked,
        ListIncidentsReply reply,
        string? job
    )
    {
        var names = new NodeNames(asked.Status);
        if (!reply.HasAgeMs || reply.AgeMs > Reach.StaleAfterMs)
        {
            var age =
                reply.HasAgeMs ? $"{Spans.OfMs(reply.AgeMs)} old"
                : asked.Status is { HasAgeMs: false, Master.HasNode: true } ? "still being copied"
                : "of unknown age (no master)";
            surroundings.Note($"the data on {asked.Title} is {age}; newer incidents may be missing.");
        }

        surroundings.Warn(reply.Warnings);
        if (isJson)
        {
            surroundings.Out.WriteLine(IncidentListJson.Of(asked.Name, reply, names).ToJson());
            return;
        }

        var page = Page.On(surroundings);
        new IncidentText(page, names).WriteList(reply.Incidents, job);
        if (reply.More)
        {
            surroundings.Note($"showing the newest {reply.Incidents.Count}; use --count N for more.");
        }
    }
}
