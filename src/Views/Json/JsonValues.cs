namespace ClusterRas.Views.Json;

/// <summary>Protobuf says "not set" with an empty text or a zero. JSON says it with null.</summary>
public static class JsonValues
{
    public static string? OrNull(this string? text) => string.IsNullOrEmpty(text) ? null : text;

    public static ulong? OrNull(this ulong number) => number > 0 ? number : null;

    public static string? Word(this Enum value) => EnumNames.Word(value).OrNull();
}
