using System.Collections.Concurrent;
using System.Linq.Expressions;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>The oracles that look at one routine, asked in their order.</summary>
/// <remarks>This is a loop, written out when the program runs. In a plain one a single call leads to a hundred places in turn, and the processor
/// guesses wrong at nearly each: that costs more than most oracles do.</remarks>
internal sealed class Panel(IOracle[] oracles)
{
    private static readonly ConcurrentDictionary<EquatableArray<Type>, Round> Rounds = new();

    private readonly Round round = Rounds.GetOrAdd([.. oracles.Select(oracle => oracle.GetType())], WriteOut);

    private delegate string? Round(IOracle[] oracles, Sighting sighting, Chronicle chronicle, out int last);

    /// <returns>What the first one says that sees its promise broken; null: none does.</returns>
    public Violation? Ask(Sighting sighting, Chronicle chronicle) =>
        round(oracles, sighting, chronicle, out var last) is { } reason
            ? new Violation(oracles[last].Name, oracles[last].GetType(), sighting.At, reason)
            : null;

    // (last = 0, ((First)oracles[0]).See(...)) ?? (last = 1, ((Second)oracles[1]).See(...)) ?? ... ?? null
    private static Round WriteOut(EquatableArray<Type> types)
    {
        var all = Expression.Parameter(typeof(IOracle[]));
        var sighting = Expression.Parameter(typeof(Sighting));
        var chronicle = Expression.Parameter(typeof(Chronicle));
        var last = Expression.Parameter(typeof(int).MakeByRefType());
        Expression reason = Expression.Constant(null, typeof(string));
        for (var at = types.Count - 1; at >= 0; at--)
        {
            var oracle = Expression.Convert(Expression.ArrayIndex(all, Expression.Constant(at)), types[at]);
            var see = types[at].GetMethod(nameof(IOracle.See))!;
            var asked = Expression.Block(
                Expression.Assign(last, Expression.Constant(at)),
                Expression.Call(oracle, see, sighting, chronicle)
            );
            reason = Expression.Coalesce(asked, reason);
        }

        return Expression.Lambda<Round>(reason, all, sighting, chronicle, last).Compile();
    }
}
