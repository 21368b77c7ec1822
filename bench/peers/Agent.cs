namespace ClusterRas.PeersBench;

/// <summary>One process of a peer, on one node of the bed.</summary>
internal sealed class Agent(
    NamespaceFixture fixture,
    int number,
    string file,
    IReadOnlyList<string> arguments,
    Action<string> onLine
) : IDisposable
{
    private ChildProcess? process;

    public int Number => number;

    /// <summary>Null: it does not run.</summary>
    public int? ProcessId => process is { HasExited: false } running ? running.Id : null;

    /// <summary>Its last lines.</summary>
    public string Tail => string.Join('\n', process?.Tail.TakeLast(10) ?? []);

    /// <summary>Ends a node's process in this way.</summary>
    public static async Task EndAsync(NamespaceFixture fixture, int number, ChildProcess? process, Kill kill)
    {
        if (kill == Kill.LinksDown)
        {
            await fixture.SetRailsAsync(number, isUp: false);
        }
        else
        {
            process?.Signal(kill == Kill.SigStop ? Posix.Freeze : Posix.Kill);
        }
    }

    /// <summary>Starts it, also again.</summary>
    public void Start()
    {
        process?.Dispose();
        process = new([file, .. arguments], fixture.OnNode(number) with { OnLine = onLine });
    }

    public Task EndAsync(Kill kill) => EndAsync(fixture, number, process, kill);

    /// <summary>Whatever its end was: it starts anew, on its old data.</summary>
    public async Task ReturnAsync()
    {
        await fixture.SetRailsAsync(number, isUp: true);
        Start();
    }

    /// <inheritdoc />
    public void Dispose() => process?.Dispose();
}
