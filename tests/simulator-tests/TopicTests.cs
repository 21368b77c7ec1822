using System.Reflection;
using System.Reflection.Emit;
using ClusterRas.Protocol;
using ClusterRas.Simulator.Faults;
using ClusterRas.Simulator.Oracles;
using ClusterRas.Simulator.World;

namespace ClusterRas.Simulator.Tests;

/// <summary>An oracle is shown what it asks for; one that forgets to ask would be blind, and pass.</summary>
public sealed class TopicTests
{
    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly
        | BindingFlags.Public
        | BindingFlags.NonPublic
        | BindingFlags.Instance
        | BindingFlags.Static;

    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes)
        .GetFields()
        .Select(field => (OpCode)field.GetValue(null)!)
        .ToDictionary(code => code.Value);

    [Fact]
    public void Oracle_ThatLooksForSomething_AsksForATopicThatHasIt()
    {
        var oracles = AllOracles();
        var registers = oracles.SelectMany(oracle => oracle.Reads).Distinct();
        oracles
            .SelectMany(oracle => NeverShown(oracle.GetType(), oracle.Sees))
            .Concat(registers.SelectMany(register => NeverShown(register.GetType(), register.Sees)))
            .ShouldBeEmpty();
    }

    [Fact]
    public void Oracle_ThatForgetsATopic_IsNamed() =>
        NeverShown(typeof(ShortLog), new ShortLog(new ProtocolOptions()).Sees & ~Topic.Commit)
            .ShouldBe(["ShortLog looks for Committed"]);

    [Fact]
    public void Oracle_ThatIsWritten_IsSworn() =>
        AllOracles()
            .Select(oracle => oracle.GetType())
            .Distinct()
            .Append(typeof(TrueTuning))
            .ShouldBe(
                typeof(IOracle).Assembly.GetTypes().Where(type => type.IsClass && type.IsAssignableTo(typeof(IOracle))),
                ignoreOrder: true
            );

    [Fact]
    public void Step_ThatBringsNews_IsShownAndSoIsTheNext()
    {
        var seen = new List<Sighting>();
        using var cluster = new Cluster(FaultPlanner.Draw(1, nodeCount: 3), transcript: null, seen.Add);
        cluster.Run().ShouldBeNull();
        foreach (var ofNode in seen.Where(one => one is Sighting.Took or Sighting.Decided).GroupBy(one => one.Node))
        {
            var (isShown, isNews) = (false, false);
            foreach (var sighting in ofNode)
            {
                if (sighting is Sighting.Took)
                {
                    isShown = sighting.Topic.HasFlag(Topic.Step);
                    (isShown || !isNews).ShouldBeTrue();
                    isNews = false;
                }

                isNews |= !sighting.IsRoutine;
                (isShown || !isNews).ShouldBeTrue();
            }
        }

        seen.ShouldContain(one => one is Sighting.Took && !one.Topic.HasFlag(Topic.Step));
    }

    private static IOracle[] AllOracles()
    {
        var options = new ProtocolOptions();
        return [.. OracleSet.All(options), .. OracleSet.OfAnyTiming(options), .. OracleSet.OfStore(options)];
    }

    private static IEnumerable<string> NeverShown(Type reader, Topic sees) =>
        LookedFor(reader)
            .Distinct()
            .Where(type => TopicsWith(type) is var topics && topics != Topic.None && (topics & sees) == 0)
            .Select(type => $"{reader.Name} looks for {type.Name}");

    private static Topic TopicsWith(Type type) =>
        (type.DeclaringType?.Name, type.Name) switch
        {
            (nameof(Sighting), nameof(Sighting.Took)) => Topic.Step | Topic.Taken,
            (nameof(Sighting), nameof(Sighting.Done)) => Topic.Done | Topic.LeadSent | Topic.ReplySent,
            (nameof(Sighting), nameof(Sighting.Stored)) => Topic.Stored,
            (nameof(Sighting), nameof(Sighting.Shown)) => Topic.Shown,
            (nameof(Input), nameof(Input.Arrived)) => Topic.Step | Topic.Arrived,
            (nameof(Input), nameof(Input.Woke)) => Topic.Woke,
            (nameof(Input), _) => Topic.Step | Topic.InputTaken,
            (nameof(Effect), nameof(Effect.Send)) => Topic.Sent | Topic.LeadSent | Topic.ReplySent,
            (nameof(Effect), nameof(Effect.Persist)) => Topic.Persist | Topic.Done,
            (nameof(Effect), nameof(Effect.Committed) or nameof(Effect.Restored)) => Topic.Commit | Topic.Done,
            (nameof(Effect), _) when type != typeof(Effect.Note) => Topic.Act | Topic.Done,
            (nameof(DiagnosticEvent), nameof(DiagnosticEvent.EntryCommitted)) => Topic.CommitNoted,
            (nameof(DiagnosticEvent), _) => Topic.Note,
            _ => Topic.None,
        };

    // Every type that its code asks for with "is", "as" or a pattern.
    private static IEnumerable<Type> LookedFor(Type reader) =>
        reader.GetMethods(Declared).SelectMany(LookedFor).Concat(reader.GetNestedTypes(Declared).SelectMany(LookedFor));

    private static IEnumerable<Type> LookedFor(MethodInfo method)
    {
        var body = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var at = 0; at < body.Length; )
        {
            var code = Codes[body[at] == 0xFE ? (short)(0xFE00 | body[at + 1]) : body[at]];
            at += code.Size;
            if (code == OpCodes.Isinst)
            {
                var (ofType, ofMethod) = (method.DeclaringType!.GetGenericArguments(), method.GetGenericArguments());
                yield return method.Module.ResolveType(BitConverter.ToInt32(body, at), ofType, ofMethod);
            }

            at += code.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(body, at)),
                _ => 4,
            };
        }
    }
}
