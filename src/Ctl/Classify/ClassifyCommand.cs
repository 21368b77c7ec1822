using System.CommandLine;
using ClusterRas.Ctl.Asking;
using ClusterRas.Ctl.Text;
using ClusterRas.Evidence.KernelLogs;
using ClusterRas.Options;

namespace ClusterRas.Ctl.Classify;

/// <summary><c>rasctl classify</c>.</summary>
internal static class ClassifyCommand
{
    private const int IdleMs = 200;

    public static Command Create(AskingOptions asking, Surroundings surroundings)
    {
        var file = new Argument<string>("FILE")
        {
            Description =
                "A console log, dmesg or journalctl output, syslog file or pstore record; - reads standard input",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var rules = new Option<string?>("--rules")
        {
            Description = "Site rules with known-issue notes and conditions",
            HelpName = "FILE",
        };
        var crashes = new Option<bool>("--crashes")
        {
            Description = "Print each crash with its cause and signature instead of lines",
        };
        var conditions = new Option<bool>("--conditions")
        {
            Description = "Print the conditions that a node with this log would set and clear",
        };
        var listRules = new Option<bool>("--list-rules")
        {
            Description = "Print the built-in condition rules, and read no log; with --json, as a rule file",
        };
        var command = new Command(
            "classify",
            "Find panics, lockups and hardware errors in a kernel log; needs no cluster."
        )
        {
            file,
            rules,
            crashes,
            conditions,
            listRules,
        };
        command.SetAction(
            async (parsed, stop) =>
            {
                if (new[] { crashes, conditions, listRules }.Count(parsed.GetValue) > 1)
                {
                    throw RefusedException.Usage("use only one of --crashes, --conditions and --list-rules");
                }

                if (parsed.GetValue(listRules))
                {
                    if ((parsed.GetValue(file) ?? parsed.GetValue(rules)) is not null)
                    {
                        throw RefusedException.Usage(
                            "--list-rules takes no file; to try rules on a log, use --conditions"
                        );
                    }

                    RuleList.Write(surroundings.Out, asking.IsJson(parsed));
                    return ExitCode.Done;
                }

                var log = parsed.GetValue(file)
                    ?? throw RefusedException.Usage("FILE is missing; name a log file, or - for standard input");
                List<string> errors = [];
                var siteRules = parsed.GetValue(rules) is { } path
                    ? SiteRuleFile.Load(path, errors, surroundings.Note)
                    : [];
                var classifier = new KernelLogClassifier(siteRules);
                if (errors.Count > 0)
                {
                    throw RefusedException.Usage(string.Join("\n  ", errors));
                }

                var reader = new LogReader(classifier);
                using var json = new JsonLinesOutput(reader, surroundings.Out);
                IClassifyOutput output = asking.IsJson(parsed) switch
                {
                    var isJson when parsed.GetValue(crashes) => new CrashOutput(
                        classifier,
                        reader,
                        surroundings,
                        isJson
                    ),
                    var isJson when parsed.GetValue(conditions) => new ConditionOutput(
                        siteRules,
                        reader,
                        surroundings,
                        isJson
                    ),
                    true => json,
                    false => new TextOutput(reader, surroundings.Out),
                };
                await RunAsync(log, output, surroundings, stop);
                if (reader.QuotedLines > 0 && output != json)
                {
                    surroundings.Note(
                        $"lines with a syslog prefix after a shell prompt: {reader.QuotedLines}; they were taken for an old log shown on the console. To read them, put them in a file of their own"
                    );
                }

                return ExitCode.Done;
            }
        );
        return command;
    }

    private static async Task RunAsync(
        string path,
        IClassifyOutput output,
        Surroundings surroundings,
        CancellationToken stop
    )
    {
        var lines = new LineSplitter(output.Add) { SplitsAtCarriageReturn = true };
        var gate = new Lock();
        var lastInputAt = Environment.TickCount64;

        // A pipe or terminal can block for ever, and Ctrl-C must still work.
        var reading = Task.Run(() => ReadAll(path, bytes =>
                {
                    lock (gate)
                    {
                        stop.ThrowIfCancellationRequested();
                        lines.Write(bytes);
                        output.Flush();
                        surroundings.Out.Flush();
                        lastInputAt = Environment.TickCount64;
                    }
                }), stop);
        while (!reading.IsCompleted)
        {
            await reading
                .WaitAsync(TimeSpan.FromMilliseconds(IdleMs), stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lock (gate)
            {
                stop.ThrowIfCancellationRequested();
                if (Environment.TickCount64 - lastInputAt >= IdleMs)
                {
                    output.Pause();
                }
            }
        }

        await reading;
        lines.Flush();
        output.Finish();
        if (lines.LongLines + lines.NoisyLines > 0)
        {
            await surroundings.Out.FlushAsync(stop);
            surroundings.Note(
                $"lines cut at {LineSplitter.MaxLineBytes} bytes: {lines.LongLines}; lines with binary noise removed: {lines.NoisyLines}"
            );
        }
    }

    private static void ReadAll(string path, Action<ReadOnlySpan<byte>> onBytes)
    {
        using var input = Reading(path, () => Open(path));
        var buffer = new byte[64 * 1024];
        for (var isFirst = true; Reading(path, () => input.Read(buffer)) is > 0 and var count; isFirst = false)
        {
            if (
                isFirst && buffer is [0x1f, 0x8b, 8, ..] or [0xfd, 0x37, 0x7a, 0x58, ..] or [0x28, 0xb5, 0x2f, 0xfd, ..]
            )
            {
                throw RefusedException.Usage(
                    $"{Printable.Of(path)} is compressed; pipe it through zcat, xzcat or zstdcat into rasctl classify -"
                );
            }

            onBytes(buffer.AsSpan(0, count));
        }
    }

    private static Stream Open(string path) =>
        path == "-" ? System.Console.OpenStandardInput()
        : Directory.Exists(path) ? throw new IOException("it is a directory")
        : !Path.Exists(path) ? throw new IOException("no such file")
        : new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);

    private static T Reading<T>(string path, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw RefusedException.Usage(
                Printable.Of($"cannot read \"{path}\": {error.Message}; expected a log file, or - for standard input")
            );
        }
    }
}
