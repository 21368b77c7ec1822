using System.Text.Json;

namespace ClusterRas.Demo;

/// <summary>Asks the cluster as a person would: by <c>rasctl --json</c>, one process for each question.</summary>
internal sealed class Operator(Stage stage) : IDisposable
{
    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(10);

    // More at a time would only measure how many programs this machine can start.
    private readonly SemaphoreSlim atOnce = new(Math.Max(2, Environment.ProcessorCount));

    /// <summary>Of the last question, if it went unanswered: what rasctl said instead. Else empty.</summary>
    public string LastRefusal { get; private set; } = "";

    /// <summary>What the node says about the cluster; null: it does not answer.</summary>
    public async Task<ClusterView?> StatusAsync(Machine asked, CancellationToken stop) =>
        await AskAsync(asked, ["status"], stop) is { } json ? ClusterView.Read(json) : null;

    /// <summary>The node's links, which wire carries each, and why no better one does; null: it does not answer.</summary>
    public async Task<IReadOnlyList<TransportView>?> TransportsAsync(Machine asked, CancellationToken stop) =>
        await AskAsync(asked, ["status", "--links"], stop) is { } json
            ? [.. JsonText.Items(json, "links").Select(TransportView.Read)]
            : null;

    /// <summary>The incidents that the node knows, by id; null: it does not answer.</summary>
    public async Task<IReadOnlyList<IncidentView>?> IncidentsAsync(Machine asked, CancellationToken stop) =>
        await AskAsync(asked, ["events", "list"], stop) is { } json
            ? [.. JsonText.Items(json, "incidents").Select(IncidentView.Read).OrderBy(i => i.Id)]
            : null;

    /// <inheritdoc />
    public void Dispose() => atOnce.Dispose();

    private async Task<JsonElement?> AskAsync(Machine asked, string[] question, CancellationToken stop)
    {
        string[] command =
        [
            stage.Options.Rasctl,
            "--topology",
            stage.TopologyPath,
            "--node",
            asked.Name,
            "--json",
            .. question,
        ];
        var shown = string.Join(' ', ["rasctl", .. command[3..]]);
        await atOnce.WaitAsync(stop);
        try
        {
            var run = await Command.RunAsync(command, stage.Site.Prepare(new()), limit: AnswerWithin, stop: stop);
            if (run.ExitCode == 0)
            {
                using var json = JsonDocument.Parse(run.Output);
                LastRefusal = "";
                return json.RootElement.Clone();
            }

            LastRefusal = $"{shown}: exit code {run.ExitCode}: {run.Error.Trim()}";
        }
        catch (TimeoutException)
        {
            LastRefusal = $"{shown}: did not exit within {AnswerWithin.TotalSeconds:0} s";
        }
        catch (JsonException e)
        {
            LastRefusal = $"{shown}: invalid JSON: {e.Message}";
        }
        finally
        {
            atOnce.Release();
        }

        return null;
    }
}
