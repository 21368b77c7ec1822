using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace ClusterRas.Views.Json;

/// <summary>A value that the serializer would write in another way.</summary>
public abstract record JsonScalar
{
    public abstract void Write(Utf8JsonWriter json);
}

/// <summary>For a member that can be absent, null or a text. An empty text is written as null.</summary>
[JsonConverter(typeof(JsonScalarConverter<TextOrNull>))]
public sealed record TextOrNull(string? Text) : JsonScalar
{
    public override void Write(Utf8JsonWriter json) => json.WriteStringValue(Text.OrNull());
}

/// <summary>A number whose exponent is written as in 1e-05.</summary>
[JsonConverter(typeof(JsonScalarConverter<Real>))]
public sealed record Real(double Value) : JsonScalar
{
    public static Real? Of(double? value) => value is { } known ? new(known) : null;

    public override void Write(Utf8JsonWriter json) =>
        json.WriteRawValue(Value.ToString(CultureInfo.InvariantCulture).ToLowerInvariant());
}

public sealed class JsonScalarConverter<T> : JsonConverter<T>
    where T : JsonScalar
{
    public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException();

    public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) => value.Write(writer);
}
