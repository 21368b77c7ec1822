namespace ClusterRas.Evidence.ConmanFiles;

/// <summary>A conman.conf as conmand loads it: a faulty directive is reported and the others apply.</summary>
/// <param name="Port">The daemon's TCP port.</param>
/// <param name="IsLoopback">Null: not set, which before conman 0.2.8 means every interface.</param>
/// <param name="Consoles">In file order, with any repeated names; conmand keeps the first.</param>
public sealed record ConmanConf(
    int Port,
    bool? IsLoopback,
    IReadOnlyList<ConmanConsole> Consoles,
    IReadOnlyList<ConmanProblem> Problems
)
{
    /// <summary>conmand's port unless configured.</summary>
    public const int DefaultPort = 7890;

    /// <summary>Parses the text of a file; never throws.</summary>
    public static ConmanConf Parse(string text) => new ConmanConfParser().Parse(text);

    /// <summary>Reads a file of at most 16 MiB.</summary>
    /// <exception cref="IOException">It cannot be read.</exception>
    public static ConmanConf Load(string path) => Parse(ConmanText.Read(path));
}
