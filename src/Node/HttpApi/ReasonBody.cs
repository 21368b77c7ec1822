namespace ClusterRas.Node.HttpApi;

/// <summary>The body of an action that takes a reason.</summary>
internal class ReasonBody(ApiValues given)
{
    public string Why { get; } = given.Text("The reason, for the audit log.");
}
