using System.Diagnostics;
using System.Text;
using ClusterRas.Evidence.Bmc;
using ClusterRas.Fabric;
using ClusterRas.Processes;

namespace ClusterRas.Evidence.Consoles;

/// <summary>IPMI serial over LAN, through ipmitool.</summary>
/// <remarks>
/// Only the first write may have a break. Later, ipmitool accepts its break escape only after a carriage return, and then
/// sends the break first, so that the kernel takes the carriage return for the SysRq key.
/// </remarks>
internal sealed class SolSession(Process process) : IConsoleSession
{
    private static readonly TimeSpan OpenTimeout = TimeSpan.FromSeconds(40);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(5);

    public static async Task<IConsoleSession> OpenAsync(BmcTarget bmc, CancellationToken stop)
    {
        SolSession? session = null;
        try
        {
            session = new SolSession(ProcessRunner.Start(Command(bmc)));
            await session.WaitActiveAsync(stop);
            return session;
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            if (session is not null)
            {
                await session.DisposeAsync();
            }

            stop.ThrowIfCancellationRequested();
            throw new IOException(
                $"{bmc}: {(error is OperationCanceledException ? "no answer" : error.Message)}",
                error
            );
        }
    }

    public static ProcessCommand Command(BmcTarget bmc)
    {
        string[] level = bmc.Login.Privilege == "" ? [] : ["-L", bmc.Login.Privilege.ToUpperInvariant()];
        string[] arguments = [.. bmc.IpmitoolArguments, .. level, "sol", "activate"];
        return new("/bin/sh", ["-c", "exec ipmitool \"$@\" 2>&1", "sh", .. arguments])
        {
            Environment = bmc.Secrets,
            Error = null,
        };
    }

    public ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken stop) =>
        process.StandardOutput.BaseStream.ReadAsync(buffer, stop);

    public ValueTask WriteAsync(ReadOnlyMemory<byte> input, bool afterBreak, CancellationToken stop) =>
        process.StandardInput.BaseStream.WriteAsync(afterBreak ? (byte[])[.. "~B"u8, .. input.Span] : input, stop);

    // At the end of its input ipmitool frees the BMC's only SOL session. Killed, it does not.
    public async ValueTask DisposeAsync()
    {
        using var timeout = new CancellationTokenSource(CloseTimeout);
        try
        {
            await process.StandardInput.BaseStream.DisposeAsync();
            await process.StandardOutput.BaseStream.CopyToAsync(Stream.Null, timeout.Token);
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            ProcessRunner.Kill(process);
        }

        process.StandardOutput.Dispose();
        process.Dispose();
    }

    // On a pipe the banner stays buffered. The first sign of a session is the complaint that the input is not a terminal.
    private async Task WaitActiveAsync(CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(OpenTimeout);
        var (text, buffer) = ("", new byte[1024]);
        while (!Has("tcgetattr") && !Has("SOL Session operational"))
        {
            var count = await ReadAsync(buffer, timeout.Token);
            if (count == 0 || text.Length > buffer.Length)
            {
                var advice =
                    Has("already active") ? "; use conman if it holds the session, or run ipmitool sol deactivate"
                    : Has("Unable to establish") ? "; check the address, user, password and cipher suite"
                    : "";
                throw new IOException(Spelling.Plain(text.Trim().ReplaceLineEndings(" "), 300) + advice);
            }

            text += Encoding.UTF8.GetString(buffer, 0, count);
        }

        bool Has(string part) => text.Contains(part, StringComparison.Ordinal);
    }
}
