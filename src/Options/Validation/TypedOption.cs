namespace ClusterRas.Options;

/// <summary>A declaration together with the type of its value, which <see cref="OptionValues"/> returns for it.</summary>
internal abstract record TypedOption(NodeOption Declaration)
{
    public static implicit operator NodeOption(TypedOption option) => option.Declaration;
}

internal sealed record ValueOption<T>(NodeOption Declaration, T Default) : TypedOption(Declaration);

internal sealed record ListOption<T>(NodeOption Declaration) : TypedOption(Declaration);

/// <summary>Thrown by an option's parser.</summary>
/// <param name="fault">Follows the option's name in the message; null: the value is quoted.</param>
/// <param name="expected">Null: that of the declaration.</param>
internal sealed class BadValueException(string? fault = null, string? expected = null) : FormatException
{
    public string? Fault => fault;

    public string? Expected => expected;

    /// <summary>The message gives the value's position in its list instead of quoting it.</summary>
    public bool MayBeSecret { get; init; }
}
