namespace ClusterRas.Fabric;

/// <summary>Words of people and of foreign programs, which the cluster keeps and decides nothing by.</summary>
public static class FreeText
{
    /// <summary>The longest, in UTF-16 characters: 512.</summary>
    public const int LengthMax = 512;

    /// <summary>Cuts it to <see cref="LengthMax"/>, and never through a character. To be done where it comes in: else a node's memory
    /// has another text than its disk.</summary>
    public static string Clip(string text) =>
        text.Length <= LengthMax
            ? text
            : text[..(char.IsHighSurrogate(text[LengthMax - 1]) ? LengthMax - 1 : LengthMax)];
}
