using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>A declaration together with the type of its value, which <see cref="OptionValues"/> returns for it.</summary>
public abstract record TypedOption(NodeOption Declaration)
{
    public static implicit operator NodeOption(TypedOption option) => option.Declaration;
}

public sealed record ValueOption<T>(NodeOption Declaration, T Default) : TypedOption(Declaration);

public sealed record ListOption<T>(NodeOption Declaration) : TypedOption(Declaration);

/// <summary>Thrown by the parser of an option or a JSON member.</summary>
/// <param name="fault">Follows the option's name in the message; null: the value is quoted.</param>
/// <param name="expected">Null: that of the declaration.</param>
internal sealed class BadValueException(string? fault = null, string? expected = null) : FormatException
{
    public string? Fault => fault;

    public string? Expected => expected;

    /// <summary>For a JSON member; null: its example is suggested.</summary>
    public string? Advice { get; init; }

    /// <summary>For a JSON member.</summary>
    public TopologyProblemCode Code { get; init; } = TopologyProblemCode.Option;

    /// <summary>The message gives the value's position in its list instead of quoting it.</summary>
    public bool MayBeSecret { get; init; }
}
