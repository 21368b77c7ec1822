using System.Collections.Immutable;
using System.Text.Encodings.Web;

namespace ClusterRas.Sentry.Stock;

/// <summary>Which part of sysSentry refuses a command.</summary>
public enum StockRefusal
{
    /// <summary>The command is accepted.</summary>
    Nobody,

    /// <summary>The command line's own parser; nothing is sent.</summary>
    Parser,

    /// <summary>The service, before it asks a driver, or because there is none.</summary>
    Service,

    /// <summary>A kernel driver. sentryctl then prints only that some parameters failed.</summary>
    Driver,
}

/// <summary>One write to a driver's file.</summary>
/// <param name="File">Below <c>/proc</c>: <c>sentry_remote_reporter/cna</c>.</param>
/// <param name="Text">What is written, with its newline.</param>
/// <param name="Errno">0: the driver takes it.</param>
public sealed record StockWrite(string File, string Text, int Errno);

/// <summary>How sysSentry responds to one <c>sentryctl set</c>.</summary>
/// <param name="ExitCode">0, 2 (parser) or 255. It is also 0 if the command only prints its help.</param>
/// <param name="Says">The error message, without the leading "failed"; empty on success.</param>
/// <param name="Reasons">Why the drivers refused the values, which sysSentry does not print.</param>
/// <param name="Writes">The writes in order. They stay in effect even if a later one fails.</param>
public sealed record StockVerdict(
    int ExitCode,
    StockRefusal RefusedBy,
    string Says,
    ImmutableArray<StockReason> Reasons,
    ImmutableArray<StockWrite> Writes
)
{
    public bool IsTaken => RefusedBy == StockRefusal.Nobody;

    /// <summary>What was wrong with a value that the service refuses without saying why; null: nothing to add.</summary>
    internal string? Hint { get; init; }

    /// <summary>The real reason for a refusal, also where sysSentry only says that some parameters failed.</summary>
    public string Explain() =>
        Reasons.IsEmpty
            ? Hint ?? Says
            : string.Join(
                "; ",
                Writes.Where(write => write.Errno != 0).Zip(Reasons, (write, reason) => $"{write.File}: {reason.Text}")
            );

    internal static string Quoted(string value) => $"'{JavaScriptEncoder.UnsafeRelaxedJsonEscaping.Encode(value)}'";

    internal static StockVerdict ByParser(string says) => new(2, StockRefusal.Parser, says, [], []);

    internal static StockVerdict ByService(string says, ImmutableArray<StockWrite> writes = default) =>
        new(255, StockRefusal.Service, says, [], writes.IsDefault ? [] : writes);
}

/// <summary>Why a driver refuses a value.</summary>
/// <param name="IsOfTheMachine">
/// The refusal depends on the machine's state: another machine, or this one after another command, would accept it.
/// </param>
public sealed record StockReason(string Text, bool IsOfTheMachine = false);
