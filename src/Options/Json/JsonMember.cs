using System.Text.Json.Nodes;
using ClusterRas.Fabric;

namespace ClusterRas.Options;

/// <summary>Declares a member of a JSON object. Its reader, its errors and its schema follow from this declaration.</summary>
internal abstract class JsonMember(JsonMemberForm form, bool isSecret)
{
    public string Name => Form.Name;

    public JsonMemberForm Form { get; } = form;

    /// <summary>Errors do not quote its value, or any value nested in it.</summary>
    public bool IsSecret => isSecret;

    public abstract JsonObject Schema();

    /// <summary>Returns a <see cref="Located{T}"/>, or null if the value is invalid.</summary>
    public abstract object? Read(JsonInput input);
}

/// <param name="fallback">The default: the value of a member that is missing or invalid.</param>
internal sealed class JsonMember<T>(
    string name,
    string description,
    JsonType<T> type,
    T fallback = default!,
    bool isRequired = false,
    bool isSecret = false
) : JsonMember(new(name, type.Expected, fallback is int and > 0 ? $"{fallback}" : type.Example, isRequired), isSecret)
{
    private readonly JsonType<T> type = type;

    public T Default { get; } = fallback;

    public override JsonObject Schema()
    {
        var schema = type.Schema();
        schema.Insert(0, "description", description);
        JsonNode? published = Default switch
        {
            true => true,
            int number and > 0 => number,
            string text => text,
            _ => (JsonNode?)null,
        };
        if (published is not null)
        {
            schema["default"] = published;
        }

        return schema;
    }

    public override object? Read(JsonInput input) => type.Read(input);
}
