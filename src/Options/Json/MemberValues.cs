using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>The members of one object, read by their declarations. An invalid value is reported, and reads as not set.</summary>
internal sealed class MemberValues
{
    private readonly Dictionary<JsonMember, object> values = [];

    /// <param name="owner">How errors name the object, such as <c>channel "pager"</c>.</param>
    public MemberValues(JsonTree.Object tree, string owner, JsonMember[] members, ProblemList problems, bool isSecret)
    {
        (Tree, Owner, Problems) = (tree, owner, problems);
        var known = new JsonMembers(tree, owner, Array.ConvertAll(members, member => member.Form), problems);
        foreach (var member in members)
        {
            if (
                known.Get<JsonTree>(member.Form) is { } value
                && member.Read(new(value, owner, member.Form, isSecret || member.IsSecret, problems)) is { } read
            )
            {
                values[member] = read;
            }
        }

        IsComplete = members.Where(member => member.Form.Required).All(values.ContainsKey);
    }

    public JsonTree.Object Tree { get; }

    public string Owner { get; }

    public ProblemList Problems { get; }

    /// <summary>Every required member has a valid value.</summary>
    public bool IsComplete { get; }

    /// <summary>The valid members that are strings, by name.</summary>
    public IEnumerable<KeyValuePair<string, Located<string>>> Texts =>
        values
            .Where(one => one.Value is Located<string>)
            .Select(one => KeyValuePair.Create(one.Key.Name, (Located<string>)one.Value));

    /// <summary>Whether the member is written, valid or not.</summary>
    public bool Has(JsonMember member) => ValueOf(member) is not null;

    /// <summary>The member's value as it is written, valid or not.</summary>
    public JsonTree? ValueOf(JsonMember member) => Tree.Members.Find(one => one.Name == member.Name)?.Value;

    public Located<T>? Find<T>(JsonMember<T> member) => (Located<T>?)values.GetValueOrDefault(member);

    public T Get<T>(JsonMember<T> member) => Find(member) is { } located ? located.Value : member.Default;

    /// <summary>Reports a broken rule between members, at the object.</summary>
    /// <param name="fault">Follows the object's name.</param>
    public void Refuse(string fault, string expected, string advice) =>
        Problems.Add(Tree.Offset, TopologyProblemCode.Option, $"{Owner} {fault}", expected, advice);

    /// <summary>Reports a broken rule at a member, if that member is written.</summary>
    /// <param name="fault">Follows the member's name.</param>
    public void Refuse(JsonMember member, string fault, string expected, string advice)
    {
        if (Tree.Members.Find(one => one.Name == member.Name) is { } written)
        {
            var found = $"{Owner}: {member.Name} {fault}";
            Problems.Add(written.Offset, TopologyProblemCode.Option, found, expected, advice);
        }
    }

    public void AtMostOne(params JsonMember[] members)
    {
        if (Array.FindAll(members, Has) is [var first, var second, ..])
        {
            Refuse($"has both {first.Name} and {second.Name}", "only one of them", "remove one");
        }
    }

    public void ExactlyOne(params JsonMember[] members)
    {
        AtMostOne(members);
        if (!members.Any(Has))
        {
            var (first, names) = (members[0].Form, members.Select(member => member.Name));
            Refuse(
                $"has neither {string.Join(" nor ", names)}",
                "one of them",
                $"add \"{first.Name}\": {first.Example}"
            );
        }
    }
}
