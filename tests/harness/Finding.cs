namespace ClusterRas.Harness;

/// <summary>A promise that was not kept.</summary>
/// <param name="Invariant">Its name: S3, L1, ...</param>
/// <param name="Text">What was seen, for people.</param>
public sealed record Finding(string Invariant, string Text)
{
    /// <inheritdoc />
    public override string ToString() => $"{Invariant}: {Text}";
}
