using System.Diagnostics;
using System.Globalization;
using System.Text;
using ClusterRas.Transport;

namespace ClusterRas.Local;

/// <summary>Writes one line per event to standard error. Each starts with the time, so that <c>sort</c> can merge several logs.</summary>
/// <remarks>
/// A separate thread writes the lines, because the node loop must never wait for the log's reader. If the queue overflows or a write fails,
/// lines are dropped and their count is logged. <see cref="LineRates"/> limits each event name, except for errors.
/// </remarks>
public sealed class LineLog : ILoggerProvider
{
    private const int LinesMax = 16_384;

    /// <summary group="rasd itself">Log lines were lost because their reader was too slow or the disk was
    /// full.</summary>
    /// <remarks>Check where rasd's standard error goes.</remarks>
    private const string DroppedEventName = "log.dropped";

    /// <summary group="rasd itself">One log event exceeded 100 lines a second after a burst of 1,000. Errors are never
    /// limited.</summary>
    /// <remarks>See the preceding lines of that event.</remarks>
    private const string LimitedEventName = "log.limited";

    private static readonly TimeSpan TellHeldEvery = TimeSpan.FromSeconds(1);

    // The last line gives the reason for an exit, and an overloaded machine can pause the writer for seconds.
    private static readonly TimeSpan FlushWithin = TimeSpan.FromSeconds(5);

    private readonly Lock gate = new();
    private readonly Processes.Wakeup wakeup = new();
    private readonly LineRates rates = new();
    private readonly TextWriter output;
    private readonly bool verbose;
    private readonly Thread writer;
    private List<string> lines = [];
    private List<string> batch = [];
    private long dropped;
    private long heldReportedAt;
    private bool isEnding;

    internal LineLog(TextWriter output, bool verbose)
    {
        this.output = output;
        this.verbose = verbose;
        writer = new Thread(Write) { Name = "log", IsBackground = true };
        writer.Start();
    }

    public LogNodeNames Names { get; init; } = new();

    /// <summary>Logs all of our events, but only warnings and errors from the web server.</summary>
    public static ILoggerFactory NewFactory(bool verbose, LogNodeNames names) =>
        LoggerFactory.Create(builder =>
        {
            builder.SetMinimumLevel(verbose ? LogLevel.Debug : LogLevel.Information);
            builder.AddFilter("Microsoft", LogLevel.Warning);

            // A failed start is logged as rasd.failed, without a stack trace.
            builder.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.Critical);

            // grpc-dotnet logs an error whenever a peer dies. FailureInterceptor logs the real failures.
            builder.AddFilter("Grpc", LogLevel.None);

            // Let the container create the provider, so that it also disposes of it. Otherwise a failing process would lose its last line.
            builder.Services.AddSingleton<ILoggerProvider>(_ => new LineLog(NewOutput(), verbose) { Names = names });
        });

    /// <inheritdoc />
    public ILogger CreateLogger(string categoryName) => new Logger(this, categoryName);

    /// <inheritdoc />
    public void Dispose()
    {
        lock (gate)
        {
            isEnding = true;
            wakeup.Set();
        }

        writer.Join(FlushWithin);
    }

    // Buffered. The writer thread flushes after each batch.
    private static StreamWriter NewOutput() =>
        new(System.Console.OpenStandardError(), new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));

    /// <summary>Checked before a line is formatted, so that suppressed lines are cheap.</summary>
    private bool IsWithinRate(LogLevel level, string name)
    {
        if (level >= LogLevel.Error)
        {
            return true;
        }

        lock (gate)
        {
            var wasHolding = rates.IsHolding;
            var isTaken = rates.TryTake(name);
            if (rates.IsHolding && !wasHolding)
            {
                // Wake the writer, so that it schedules the log.limited line.
                wakeup.Set();
            }

            return isTaken;
        }
    }

    private void Take(string line)
    {
        lock (gate)
        {
            if (isEnding)
            {
                return;
            }

            if (lines.Count >= LinesMax)
            {
                dropped++;
                return;
            }

            lines.Add(line);
        }

        wakeup.Set();
    }

    private void Write()
    {
        var isCutOff = false;
        while (TakeBatch(out var missing, out var held))
        {
            try
            {
                if (isCutOff)
                {
                    output.WriteLine();
                }

                WriteBatch(missing, held);
                isCutOff = false;
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // The disk may be full. Keep running without a log, and start with a newline next time, since the output may end mid-line.
                isCutOff = true;
                lock (gate)
                {
                    dropped += missing + batch.Count + held.Sum(one => one.Count);
                }
            }

            batch.Clear();
        }
    }

    private void WriteBatch(long missing, IReadOnlyList<(string Name, long Count)> held)
    {
        foreach (var line in batch)
        {
            output.WriteLine(line);
        }

        foreach (var (name, count) in held)
        {
            output.WriteLine(
                string.Create(CultureInfo.InvariantCulture, $"{Stamp()} WARN {LimitedEventName}: {count} lines {name}")
            );
        }

        if (missing > 0)
        {
            output.WriteLine(
                string.Create(CultureInfo.InvariantCulture, $"{Stamp()} WARN {DroppedEventName}: {missing} lines")
            );
        }

        output.Flush();
    }

    /// <summary>Returns false once the log is closing and empty.</summary>
    private bool TakeBatch(out long missing, out IReadOnlyList<(string Name, long Count)> held)
    {
        held = [];
        WaitForLines();
        lock (gate)
        {
            var now = Stopwatch.GetTimestamp();
            if (isEnding || Stopwatch.GetElapsedTime(heldReportedAt, now) >= TellHeldEvery)
            {
                held = rates.TakeHeld();
                heldReportedAt = now;
            }

            (lines, batch) = (batch, lines);
            (missing, dropped) = (dropped, 0);
            return batch.Count > 0 || held.Count > 0 || !isEnding;
        }
    }

    private void WaitForLines()
    {
        TimeSpan timeout;
        lock (gate)
        {
            if (isEnding)
            {
                return;
            }

            // Suppressed lines are counted in the log even if no other line follows.
            timeout = rates.IsHolding ? TellHeldEvery : TimeSpan.MaxValue;
        }

        wakeup.Wait(timeout);
    }

    // All processes on a machine share the monotonic clock, which never steps, so their timestamps can be subtracted.
    private string Stamp()
    {
        var utc = DateTimeOffset.UtcNow.ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture);
        return verbose
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{utc} mono={MonotonicClock.Now.Nanoseconds / 1000 / 1e6:F6}"
            )
            : utc;
    }

    private sealed class Logger(LineLog log, string category) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel != LogLevel.None;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter
        )
        {
            var name = eventId.Name ?? category;
            if ((logLevel < LogLevel.Error && IsPeerDisconnect(exception)) || !log.IsWithinRate(logLevel, name))
            {
                return;
            }

            var level = logLevel switch
            {
                LogLevel.Critical => "CRIT",
                LogLevel.Error => "ERROR",
                LogLevel.Warning => "WARN",
                LogLevel.Information => "INFO",
                _ => "DEBUG",
            };
            var cause = exception is null ? "" : " | " + exception.ToString().ReplaceLineEndings(" ");
            var message = Processes.InertText.OneLine(log.Names.Apply(formatter(state, exception), state));
            log.Take($"{log.Stamp()} {level} {name}: {message}{cause}");
        }

        /// <summary>Kestrel warns, with a stack trace, when a dead peer's socket fails. link.down already reports that.</summary>
        private bool IsPeerDisconnect(Exception? exception) =>
            category.StartsWith("Microsoft.AspNetCore.Server.Kestrel", StringComparison.Ordinal)
            && exception?.GetBaseException()
                is System.Net.Sockets.SocketException
                    or IOException
                    or OperationCanceledException;
    }
}
