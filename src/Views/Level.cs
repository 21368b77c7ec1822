namespace ClusterRas.Views;

/// <summary>How something stands, for colours and symbols: the words beside it say what it is.</summary>
public enum Level
{
    /// <summary>As it should be.</summary>
    Good,

    /// <summary>Works, with less in reserve than it should have.</summary>
    Weak,

    /// <summary>Somebody has to look at it now.</summary>
    Bad,

    /// <summary>Nothing is known.</summary>
    Unknown,
}
