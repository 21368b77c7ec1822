using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Reads the optional choices and numbers of an object. Null: the member is missing, or wrong and reported.</summary>
internal sealed class MemberReader(JsonMembers members, ProblemList problems)
{
    public string? Read(ChoiceMember member)
    {
        var text = members.Get<JsonTree.Text>(member.Form);
        if (text is null || member.Choices.Contains(text.Value))
        {
            return text?.Value;
        }

        Refuse(text, member.Form);
        return null;
    }

    public int? Read(NumberMember member)
    {
        var value = members.GetNumber(member.Form, member.Maximum, TopologyProblemCode.Option);
        if (value != 0)
        {
            return value;
        }

        Refuse(members.Get<JsonTree.Number>(member.Form)!, member.Form);
        return null;
    }

    public bool? ReadFlag(JsonMemberForm form)
    {
        var literal = members.Get<JsonTree.Literal>(form);
        if (literal is { Raw: "null" })
        {
            Refuse(literal, form);
        }

        return literal is null ? null : literal.Raw == "true";
    }

    private void Refuse(JsonTree value, JsonMemberForm form) =>
        problems.Add(
            value.Offset,
            TopologyProblemCode.Option,
            $"{members.Owner}: {form.Name} is {value.Shown}",
            form.Expected,
            $"for example: {form.Example}"
        );
}

internal sealed record ChoiceMember(string Name, string[] Choices)
{
    public JsonMemberForm Form =>
        new(Name, $"one of {string.Join(", ", Choices)}", $"\"{Choices[0]}\"", Required: false);
}

internal sealed record NumberMember(string Name, int Maximum, int Example)
{
    public JsonMemberForm Form => new(Name, $"a whole number, 1 to {Maximum}", $"{Example}", Required: false);
}
