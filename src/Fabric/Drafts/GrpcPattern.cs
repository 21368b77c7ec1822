using System.Globalization;

namespace ClusterRas.Fabric.Drafts;

/// <summary>Where DIEs are dialled, by one pattern for all: <c>{name}-d{die}.example:7400</c>.</summary>
public static class GrpcPattern
{
    private const string Form = "host:port with {name}, {id} and {die}, e.g. {name}-d{die}.example:7400";

    /// <summary>The place of one DIE; null, with a problem: the pattern makes none.</summary>
    public static Located<HostPort>? Fill(Located<string> pattern, DraftNode node, int die, ProblemList problems) =>
        Fill(pattern, node, die, problems, defaultPort: null);

    /// <summary>The same, with a port for patterns that have none.</summary>
    public static Located<HostPort>? Fill(
        Located<string> pattern,
        DraftNode node,
        int die,
        ProblemList problems,
        int? defaultPort
    )
    {
        var culture = CultureInfo.InvariantCulture;
        var text = pattern
            .Value.Replace("{name}", node.Name?.Value ?? "", StringComparison.Ordinal)
            .Replace("{id}", (node.Id?.Value ?? 0).ToString(culture), StringComparison.Ordinal)
            .Replace("{die}", die.ToString(culture), StringComparison.Ordinal);
        if (
            HostPort.Refusal(HostPort.WithPort(text, defaultPort ?? TopologyDie.GrpcPortDefault), out var grpc)
            is not { } reason
        )
        {
            return new Located<HostPort>(grpc, pattern.At);
        }

        problems.Add(
            pattern.At,
            TopologyProblemCode.Address,
            string.Create(culture, $"{node.Owner} die{die}: grpc would be {Spelling.Shown(text)}, which {reason}"),
            Form,
            "correct the pattern"
        );
        return null;
    }

    /// <summary>The eid itself with port 7400; null, with a problem: it cannot be dialled.</summary>
    public static Located<HostPort>? Default(DraftDie die, ProblemList problems)
    {
        if (TopologyDie.TryGetGrpcDefault(die.Eid!.Value, out var grpc))
        {
            return new Located<HostPort>(grpc, die.Eid.At);
        }

        problems.Add(
            die.Eid.At,
            TopologyProblemCode.Address,
            $"{die.Owner}: eid {die.Eid.Value} cannot be dialled as an address",
            Form,
            "set the gRPC addresses with --grpc PATTERN"
        );
        return null;
    }
}
