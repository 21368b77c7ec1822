namespace ClusterRas.Fabric;

/// <summary>A crash signature or its first digits, as given to select incidents.</summary>
public static class SignatureFilter
{
    private const int Digits = 16;

    /// <summary>Why no signature can match; null: one can.</summary>
    public static string? Refusal(string start) =>
        start.Length <= Digits && start.All(char.IsAsciiHexDigit)
            ? null
            : $"signature takes up to {Digits} hex digits without 0x, not {Spelling.Shown(start)}";
}
