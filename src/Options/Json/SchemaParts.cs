using System.Text.Json.Nodes;

namespace ClusterRas.Options;

/// <summary>Builds the parts of a JSON schema. An empty description is left out.</summary>
internal static class SchemaParts
{
    public const string Label = "^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$";
    public const string Host = "^[A-Za-z0-9][A-Za-z0-9.-]{0,253}$";
    public const string HostAndPort = ".:[0-9]{1,5}$";

    public static JsonObject ObjectOf(JsonMember[] members) =>
        ObjectOf(
            "",
            [.. members.Where(member => member.Form.Required).Select(member => member.Name)],
            [.. members.Select(member => (member.Name, member.Schema()))]
        );

    public static JsonObject Requiring(JsonObject form, string keyword, params string[][] alternatives)
    {
        form[keyword] = new JsonArray([
            .. alternatives.Select(names => new JsonObject
            {
                ["required"] = new JsonArray([.. names.Select(name => (JsonNode)name)]),
            }),
        ]);
        return form;
    }

    public static JsonObject ObjectOf(string what, string[] required, params (string Name, JsonObject Form)[] members)
    {
        var properties = new JsonObject();
        foreach (var (name, form) in members)
        {
            properties[name] = form;
        }

        var made = new JsonObject
        {
            ["description"] = what,
            ["type"] = "object",
            ["properties"] = properties,
        };
        if (required.Length > 0)
        {
            made["required"] = new JsonArray([.. required.Select(name => (JsonNode)name)]);
        }

        made["additionalProperties"] = false;
        return Without(made, what);
    }

    public static JsonObject TextOf(string what, string pattern)
    {
        var form = new JsonObject { ["description"] = what, ["type"] = "string" };
        if (pattern.Length > 0)
        {
            form["pattern"] = pattern;
        }

        return Without(form, what);
    }

    public static JsonObject WordOf(string[] words) =>
        new() { ["enum"] = new JsonArray([.. words.Select(word => (JsonNode)word)]) };

    public static JsonObject Number(string what, int min, int max) =>
        Without(
            new()
            {
                ["description"] = what,
                ["type"] = "integer",
                ["minimum"] = min,
                ["maximum"] = max,
            },
            what
        );

    public static JsonObject ListOf(string what, JsonObject item, int min, int? max)
    {
        var form = new JsonObject
        {
            ["description"] = what,
            ["type"] = "array",
            ["items"] = item,
        };
        if (min > 0)
        {
            form["minItems"] = min;
        }

        if (max is { } most)
        {
            form["maxItems"] = most;
        }

        return Without(form, what);
    }

    private static JsonObject Without(JsonObject form, string what)
    {
        if (what.Length == 0)
        {
            form.Remove("description");
        }

        return form;
    }
}
