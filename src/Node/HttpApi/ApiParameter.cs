namespace ClusterRas.Node.HttpApi;

/// <summary>A parameter of the query for GET, or a member of the body for POST.</summary>
/// <param name="Type">In JSON Schema: of the value, or of each one in a list.</param>
internal sealed record ApiParameter(string Name, string Description, string Type = "string")
{
    public bool IsList { get; init; }

    public bool IsRequired { get; init; }

    /// <summary>The words that it takes; null: any.</summary>
    public IReadOnlyCollection<string>? Choices { get; init; }

    /// <summary>The enumeration that <see cref="Choices"/> come from.</summary>
    public Type? Enumeration { get; init; }

    public ulong Max { get; init; } = long.MaxValue;

    public ulong? Default { get; init; }
}
