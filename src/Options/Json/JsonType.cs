using System.Text.Json.Nodes;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>The type and range of a JSON value. <see cref="JsonTypes"/> has the common ones.</summary>
/// <param name="Expected">What a value must be, for errors.</param>
/// <param name="Example">A value as it is written in a file, for errors.</param>
/// <param name="Read">Returns null for an invalid value, which it has reported.</param>
internal sealed record JsonType<T>(
    string Expected,
    string Example,
    Func<JsonObject> Schema,
    Func<JsonInput, Located<T>?> Read
)
{
    /// <param name="convert">May throw <see cref="BadValueException"/>.</param>
    public JsonType<TResult> Select<TResult>(Func<T, TResult> convert) =>
        new(Expected, Example, Schema, input =>
            Read(input) is { } located ? input.Parse(() => convert(located.Value)) : null
        );

    public JsonType<T> Where(Func<T, bool> isValid) =>
        Select(value => isValid(value) ? value : throw new BadValueException());
}
