using System.Collections.Concurrent;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using ClusterRas.Protocol;

namespace ClusterRas.Simulator.Oracles;

/// <summary>The registers and oracles that look at one topic, told and asked in their order.</summary>
/// <remarks>This is a loop, written out when the program runs. In a plain one a single call leads to a hundred places in turn, and the processor
/// guesses wrong at nearly each: that costs more than most oracles do.</remarks>
internal sealed class Panel
{
    private static readonly ConcurrentDictionary<EquatableArray<Type>, Round> Rounds = new();

    private readonly object[] members;
    private readonly Round round;

    public Panel(IRegister[] registers, IOracle[] oracles)
    {
        members = [.. registers, .. oracles];
        round = Rounds.GetOrAdd([.. members.Select(member => member.GetType())], WriteOut);
    }

    private delegate string? Round(object[] members, Sighting sighting, Chronicle chronicle, out int last);

    /// <returns>What the first one says that sees its promise broken; null: none does.</returns>
    public Violation? Ask(Sighting sighting, Chronicle chronicle) =>
        round(members, sighting, chronicle, out var last) is { } reason
            ? new Violation(((IOracle)members[last]).Name, members[last].GetType(), sighting.At, reason)
            : null;

    // ((Register)members[0]).See(...), (last = 1, ((First)members[1]).See(...)) ?? (last = 2, ((Second)members[2]).See(...)) ?? ... ?? null
    private static Round WriteOut(EquatableArray<Type> types)
    {
        var all = Expression.Parameter(typeof(object[]));
        var sighting = Expression.Parameter(typeof(Sighting));
        var chronicle = Expression.Parameter(typeof(Chronicle));
        var last = Expression.Parameter(typeof(int).MakeByRefType());
        Expression reason = Expression.Constant(null, typeof(string));
        for (var at = types.Count - 1; at >= 0; at--)
        {
            // Unchecked: this round is for members of just these types, and to look at each one's would fetch it from memory.
            var member = Expression.Call(
                typeof(Unsafe),
                nameof(Unsafe.As),
                [types[at]],
                Expression.ArrayIndex(all, Expression.Constant(at))
            );
            var see = types[at].GetMethod(nameof(IOracle.See))!;
            reason = types[at].IsAssignableTo(typeof(IRegister))
                ? Expression.Block(Expression.Call(member, see, sighting), reason)
                : Expression.Coalesce(
                    Expression.Block(
                        Expression.Assign(last, Expression.Constant(at)),
                        Expression.Call(member, see, sighting, chronicle)
                    ),
                    reason
                );
        }

        return Expression.Lambda<Round>(reason, all, sighting, chronicle, last).Compile();
    }
}
