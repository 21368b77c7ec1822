using System.Diagnostics;
using System.Globalization;
using System.Text;
using ClusterRas.Transport;

namespace ClusterRas.Local;

/// <summary>The log: one line per fact on standard error, time first, so that many logs can be merged by <c>sort</c>.</summary>
/// <remarks>Lines are written by a thread of its own, as the loop must never wait for whoever reads them. When too many
/// wait, or the disk takes none, they are dropped and their number is told. Of one name only so many are written as <see cref="LineRates"/> lets
/// pass; errors always are.</remarks>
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

    /// <summary>Everything of ours; of the web server only what is wrong with it.</summary>
    public static ILoggerFactory NewFactory(bool verbose, LogNodeNames names) =>
        LoggerFactory.Create(builder =>
        {
            builder.SetMinimumLevel(verbose ? LogLevel.Debug : LogLevel.Information);
            builder.AddFilter("Microsoft", LogLevel.Warning);

            // A failed start is logged as rasd.failed, without a stack trace.
            builder.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.Critical);

            // grpc-dotnet logs an error whenever a peer dies. FailureInterceptor logs the real failures.
            builder.AddFilter("Grpc", LogLevel.None);

            // Made by the factory, or it would not dispose it, and the last line of a process that fails would be lost.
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

        writer.Join(TimeSpan.FromSeconds(1));
    }

    // Flushed by us, when no more lines wait.
    private static StreamWriter NewOutput() =>
        new(System.Console.OpenStandardError(), new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));

    /// <summary>Asked before the line is made: what is held back shall cost nothing.</summary>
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
                // Somebody has to tell of it, in a while.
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
                // Its disk is full, say. The node goes on without a log, as it does without a ledger; what was written may end within a line.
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

    /// <returns>False: it is over, and nothing is left.</returns>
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

    // All processes of one machine share the monotonic clock, which nobody sets: their lines can be subtracted.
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
