namespace ClusterRas.Ctl.Classify;

/// <summary>An output format of <c>rasctl classify</c>.</summary>
internal interface IClassifyOutput
{
    void Add(ReadOnlySpan<char> text);

    /// <summary>Writes what is buffered.</summary>
    void Flush() { }

    /// <summary>No more input for now.</summary>
    void Pause() { }

    /// <summary>The input has ended.</summary>
    void Finish();
}
