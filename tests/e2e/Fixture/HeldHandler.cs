namespace ClusterRas.E2e.Fixture;

/// <summary>A required panic handler that runs until the test releases it.</summary>
internal sealed class HeldHandler(string directory)
{
    private string Marker => Path.Combine(directory, "handler.env");

    /// <summary>Writes the handler and returns rasd's options for it.</summary>
    public string[] Install(int deadlineMs)
    {
        var script = Path.Combine(directory, "handler.sh");
        File.WriteAllText(
            script,
            """
            cd "${0%/*}"
            env | grep ^CLUSTERRAS_ >handler.tmp
            mv handler.tmp handler.env
            while [ -e handler.env ]; do sleep 0.1; done
            """
        );
        return ["--handler", $"hold:panic:{deadlineMs}:required=/bin/sh {script}"];
    }

    /// <summary>Waits for the handler to start and returns its environment.</summary>
    public async Task<string> WaitStartedAsync()
    {
        await Check.UntilAsync(() => File.Exists(Marker), "the handler to start");
        return await File.ReadAllTextAsync(Marker);
    }

    public void Release() => File.Delete(Marker);
}
