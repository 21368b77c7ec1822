using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>A member's value or list item that is being read, with what its errors need.</summary>
/// <param name="Owner">How errors name the enclosing object, such as <c>channel "pager"</c>.</param>
internal sealed record JsonInput(JsonTree Tree, string Owner, JsonMemberForm Form, bool IsSecret, ProblemList Problems)
{
    public bool IsItem { get; init; }

    /// <summary>The result with the value's position; null if <paramref name="parse"/> throws <see cref="BadValueException"/>.</summary>
    public Located<T>? Parse<T>(Func<T> parse)
    {
        try
        {
            return new(parse(), Problems.At(Tree.Offset));
        }
        catch (BadValueException error)
        {
            Refuse(error);
            return null;
        }
    }

    public void Refuse(BadValueException error)
    {
        var found = error.Fault switch
        {
            { } fault when IsItem => $"an item of {Form.Name} {fault}",
            { } fault => $"{Form.Name} {fault}",
            null when IsSecret => $"{Form.Name} is invalid",
            null when IsItem && error.Code == TopologyProblemCode.WrongType =>
                $"an item of {Form.Name} is {Tree.Shown}",
            null => $"{Form.Name} {(IsItem ? "has" : "is")} {Tree.Shown}",
        };
        var usesValue = error.Code == TopologyProblemCode.WrongType && !IsSecret && !IsItem;
        var advice = error.Advice ?? (usesValue ? Form.AdviceFor(Tree) : Form.ExampleAdvice);
        Problems.Add(Tree.Offset, error.Code, $"{Owner}: {found}", error.Expected ?? Form.Expected, advice);
    }
}
