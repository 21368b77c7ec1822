using ClusterRas.Evidence.ConmanFiles;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Reads the BMC inventory, and parses it again when a file has changed. Thread-safe.</summary>
public sealed class BmcFiles(IReadOnlyList<string> files, string passwordFile)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly Lock gate = new();
    private Task<BmcInventory>? reading;
    private BmcInventory? inventory;
    private (DateTime, long)[] versions = [];

    /// <summary>Returns the same instance while nothing changes. Callers share one read, so a hung disk holds one thread.</summary>
    public async Task<BmcInventory> ReadAsync(CancellationToken stop)
    {
        Task<BmcInventory> shared;
        lock (gate)
        {
            shared = reading = reading is { IsCompleted: false } ? reading : BlockingCall.StartAsync(Read);
        }

        try
        {
            return await shared.WaitAsync(Timeout, stop);
        }
        catch (TimeoutException)
        {
            return new(files, passwordFile, static _ =>
                throw new IOException("reading sol_consoles or sol_passwords hangs")
            );
        }
    }

    private static (DateTime, long) VersionOf(string path)
    {
        try
        {
            // Opening follows links, and notices changed permissions.
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
            return (File.GetLastWriteTimeUtc(file), RandomAccess.GetLength(file));
        }
        catch (Exception error)
            when (error is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            return default;
        }
    }

    private BmcInventory Read()
    {
        var current = files.Append(passwordFile).Select(VersionOf).ToArray();
        if (inventory is null || !current.SequenceEqual(versions))
        {
            versions = current;
            inventory = new(files, passwordFile, ReadText);
        }

        return inventory;
    }

    private string ReadText(string path)
    {
        try
        {
            return ConmanText.Read(path);
        }
        catch (IOException) when (VersionOf(path) != default)
        {
            // The error may pass without a change to the file.
            versions = [];
            throw;
        }
    }
}
