using System.Globalization;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;

namespace ClusterRas.Ctl.Watching;

/// <summary>Redraws a full-screen scene every second, and switches to another node if necessary.</summary>
/// <remarks>If no node answers, the last screen stays, and its first line shows its age.</remarks>
internal sealed class TopScreen(AskPlan plan, Surroundings surroundings, ITopScene scene)
{
    // Use the alternate screen, without cursor or line wrapping, so that the terminal's contents are restored on exit.
    private const string Enter = "\e[?1049h\e[?25l\e[?7l";
    private const string Leave = "\e[?7h\e[?25h\e[?1049l";
    private const string Home = "\e[H";
    private const string RestOfLine = "\e[K";
    private const string RestOfScreen = "\e[J";
    private const int RowsDefault = 24;

    private static readonly TimeSpan DrawEvery = TimeSpan.FromSeconds(1);

    private AskPlan plan = plan;
    private string[] picture = [];
    private string from = "";
    private DateTimeOffset at;

    /// <summary>Runs until <paramref name="stop"/>.</summary>
    /// <exception cref="RefusedException">The first node that answers lacks the requested data, or disconnects.</exception>
    public async Task<int> RunAsync(CancellationToken stop)
    {
        await LookAsync(stop);
        await surroundings.Out.WriteAsync(Enter, CancellationToken.None);
        try
        {
            while (true)
            {
                await DrawAsync(stop);
                await Task.Delay(DrawEvery, stop);
                await LookAsync(stop);
            }
        }
        finally
        {
            await surroundings.Out.WriteAsync(Leave, CancellationToken.None);
            await surroundings.Out.FlushAsync(CancellationToken.None);
        }
    }

    private async Task LookAsync(CancellationToken stop)
    {
        using var asked = await Reach.TryAsync(plan, [], stop);
        if (asked is null)
        {
            return;
        }

        try
        {
            picture = await PictureAsync(asked, stop);
            from = asked.Name;
            at = surroundings.Clock.GetUtcNow();
        }
        catch (RefusedException) when (picture.Length > 0)
        {
            // The node failed after answering the status request. Try another one first in the next round.
            plan = plan.IsOneNode ? plan : plan.Last(asked.Endpoint);
        }
    }

    private async Task<string[]> PictureAsync(ReachedNode asked, CancellationToken stop)
    {
        var text = new StringWriter(CultureInfo.InvariantCulture);
        await scene.WriteAsync(asked, Page.On(surroundings with { Out = text }), stop);
        return text.ToString().TrimEnd('\n').Split('\n');
    }

    private async Task DrawAsync(CancellationToken stop)
    {
        var rows = surroundings.HeightRows > 0 ? surroundings.HeightRows : RowsDefault;
        var now = surroundings.Clock.GetUtcNow();
        var age = (long)(now - at).TotalSeconds;
        var head =
            picture.Length == 0
                ? "no node reachable yet; Ctrl-C quits"
                : string.Create(
                    CultureInfo.InvariantCulture,
                    $"as of {at:HH:mm:ss} UTC, {age} s ago, from {from}{(age > 2 ? "; no node reachable" : "")}; Ctrl-C quits"
                );
        var lines = new List<string>(rows) { head, "" };
        lines.AddRange(picture.Take(rows - lines.Count));
        if (picture.Length > rows - 2)
        {
            lines[^1] = string.Create(
                CultureInfo.InvariantCulture,
                $"{picture.Length - (rows - 3)} more lines: {scene.Whole}"
            );
        }

        await surroundings.Out.WriteAsync(
            $"{Home}{string.Join($"{RestOfLine}\n", lines)}{RestOfLine}{RestOfScreen}",
            CancellationToken.None
        );
        await surroundings.Out.FlushAsync(stop);
    }
}
