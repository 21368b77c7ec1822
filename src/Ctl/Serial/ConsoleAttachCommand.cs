using System.CommandLine;
using System.Text;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Commands;
using ClusterRas.Evidence.Consoles;
using ClusterRas.Wire.V1;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.Win32.SafeHandles;

namespace ClusterRas.Ctl.Serial;

/// <summary><c>rasctl console attach NODE</c>.</summary>
internal sealed class ConsoleAttachCommand(AskingOptions asking, Surroundings surroundings)
{
    private const byte DetachKey = 0x1D;

    private readonly Argument<string> node = new("NODE") { Description = "The node whose console to use" };
    private readonly Signing signing = new();
    private readonly Option<bool> raw = new("--raw")
    {
        Description = "Pass all escape sequences to the terminal, as full-screen programs need",
    };

    public Command Create()
    {
        var command = new Command("attach", "Type on a node's serial console. Ctrl-] detaches.") { node, raw };
        signing.AddTo(command);
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        var name = parsed.GetRequiredValue(node);
        using var asked = await asking.ConnectAsync(parsed, surroundings, stop, tryLast: name);
        using var call = asked.SerialConsoles.AttachConsole(cancellationToken: stop);
        try
        {
            // If the call is refused, the read has the reason.
            await call
                .RequestStream.WriteAsync(
                    new()
                    {
                        NodeName = name,
                        By = signing.By(parsed),
                        Why = signing.Why(parsed),
                    },
                    stop
                )
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await call.ResponseStream.MoveNext(stop);
            surroundings.Note($"attached to {name}; Ctrl-] detaches");
            using var terminal = new RawTerminal();
            var (typing, printing) = (
                TypeAsync(call.RequestStream, stop),
                PrintAsync(call.ResponseStream, parsed.GetValue(raw), stop)
            );
            await Task.WhenAny(typing, printing);
            var isDetached = typing.IsCompletedSuccessfully && await typing;
            if (isDetached)
            {
                call.Dispose();
            }

            await printing.ConfigureAwait(
                isDetached ? ConfigureAwaitOptions.SuppressThrowing : ConfigureAwaitOptions.None
            );
        }
        catch (RpcException failure) when (!stop.IsCancellationRequested)
        {
            throw asked.Refusal(failure, TimeSpan.Zero, SerialCalls.Advice);
        }

        surroundings.Out.WriteLine();
        return ExitCode.Done;
    }

    /// <returns>True: the operator detached. False: the input ended.</returns>
    private static async Task<bool> TypeAsync(IClientStreamWriter<ConsoleInput> console, CancellationToken stop)
    {
        // Console's own stream edits and echoes lines.
        using var input = new FileStream(new SafeFileHandle(0, ownsHandle: false), FileAccess.Read, bufferSize: 0);
        var buffer = new byte[1024];
        while (await input.ReadAsync(buffer, stop) is > 0 and var count)
        {
            var detachAt = Array.IndexOf(buffer, DetachKey, 0, count);
            await console.WriteAsync(
                new() { Data = ByteString.CopyFrom(buffer, 0, detachAt < 0 ? count : detachAt) },
                stop
            );
            if (detachAt >= 0)
            {
                return true;
            }
        }

        await console.CompleteAsync();
        return false;
    }

    private async Task PrintAsync(IAsyncStreamReader<ConsoleBytes> console, bool isRaw, CancellationToken stop)
    {
        var (decoder, filter) = (Encoding.UTF8.GetDecoder(), new TerminalFilter());
        while (await console.MoveNext(stop))
        {
            var chars = new char[Encoding.UTF8.GetMaxCharCount(console.Current.Data.Length + 3)];
            var text = new string(chars, 0, decoder.GetChars(console.Current.Data.Span, chars, flush: false));
            surroundings.Out.Write(isRaw ? text : filter.Filter(text));
            await surroundings.Out.FlushAsync(stop);
        }
    }
}
