namespace ClusterRas.Ctl.Json;

/// <summary>A reply that is one text, such as the path of a new file.</summary>
internal sealed class OneMemberJson : Dictionary<string, string?>, ICtlReply
{
    public static OneMemberJson Of(string name, string? value) => new() { [name] = value };
}
