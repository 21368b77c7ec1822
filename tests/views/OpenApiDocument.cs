using System.Runtime.CompilerServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterRas.Node.HttpApi;
using ClusterRas.Node.Security;
using ClusterRas.Security;
using Microsoft.AspNetCore.Http;

namespace ClusterRas.Views.Tests;

/// <summary>Generates schemas/openapi.json from the route table. It is here so that rasd only has to embed the result.</summary>
internal sealed class OpenApiDocument
{
    private const int LineLengthMax = 200;

    /// <summary>The request headers that every action takes.</summary>
    private static readonly ApiParameter[] ActionHeaders =
    [
        new(
            "Idempotency-Key",
            "The command's id: a new random value. Any server answers a retry with the first reply."
        ),
        new(
            "Command-Deadline",
            "A time such as 2027-01-20T12:00:30Z, at most 5 minutes ahead. No master accepts the command after it."
        ),
        new("On-Behalf-Of", "The person who uses a shared credential, percent-encoded. The audit log adds this name."),
    ];

    private static readonly ApiParameter[] PathParameters =
    [
        new("id", "The id of the incident or mute.", "integer"),
        new("key", "The action's Idempotency-Key."),
        new("name", "The node's name."),
        new("sha256", "From an incident's attachments."),
        new("signature", "16 hex digits."),
    ];

    private static readonly JsonSerializerOptions Readable = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly OpenApiSchemas schemas = new();

    public static IEnumerable<ApiRoute> Routes =>
        from type in typeof(IApiRoutes).Assembly.GetTypes()
        where type.IsClass && type.IsAssignableTo(typeof(IApiRoutes))
        from route in ((IApiRoutes)RuntimeHelpers.GetUninitializedObject(type)).Routes
        select route;

    public static string Generate() => Format(new OpenApiDocument().Document(), "", 0) + "\n";

    /// <summary>What fits goes on one line, so that a new member is one line of a diff.</summary>
    private static string Format(JsonNode? node, string indent, int column)
    {
        var line = Line(node);
        if (column + line.Length <= LineLengthMax || node is JsonValue)
        {
            return line;
        }

        var inner = indent + "  ";
        var items = node is JsonObject members
            ? members.Select(one => $"\"{one.Key}\": {Format(one.Value, inner, inner.Length + one.Key.Length)}")
            : node!.AsArray().Select(one => Format(one, inner, inner.Length));
        return $"{line[0]}\n{inner}{string.Join($",\n{inner}", items)}\n{indent}{line[^1]}";
    }

    private static string Line(JsonNode? node) =>
        node switch
        {
            JsonObject members =>
                $"{{{string.Join(", ", members.Select(one => $"\"{one.Key}\": {Line(one.Value)}"))}}}",
            JsonArray items => $"[{string.Join(", ", items.Select(Line))}]",
            _ => node!.ToJsonString(Readable),
        };

    private static string RoleOf(ApiRoute route)
    {
        var http = new DefaultHttpContext();
        http.SetEndpoint(new(null, new(route), null));
        return AccessRules.RoleFor(http)?.Name() ?? throw new InvalidOperationException($"{route.Rpc} has no role");
    }

    private static JsonObject Content(string type, JsonNode schema) =>
        new() { [type] = new JsonObject { ["schema"] = schema } };

    private JsonNode Document()
    {
        var document = JsonNode.Parse(
            """
            {
              "openapi": "3.1.0",
              "info": {
                "title": "ClusterRas HTTP API",
                "version": "1",
                "description": "Replies are what rasctl --json prints. Later releases can add fields and values to them, so ignore those that you do not know. x-role is the least role that an operation needs. See docs/reference/http-api.md.",
                "license": {"name": "Apache-2.0", "identifier": "Apache-2.0"}
              },
              "servers": [{"url": "https://{server}/api/v1", "variables": {"server": {"default": "localhost:7400", "description": "Any server of the cluster."}}}],
              "security": [{"token": []}, {"certificate": []}],
              "paths": {},
              "components": {
                "securitySchemes": {
                  "token": {"type": "http", "scheme": "bearer", "description": "From rasctl token create."},
                  "certificate": {"type": "mutualTLS", "description": "From rasctl pki issue."}
                },
                "headers": {"CommandResult": {"description": "done or unchanged. In an error, also refused, never, unknown, incomplete or not_sent. See docs/reference/commands.md.", "schema": {"type": "string"}}},
                "responses": {"Error": {"description": "The status is 400, 401, 403, 404, 405, 409, 429 or 503."}}
              }
            }
            """
        )!;
        foreach (var route in Routes.OrderBy(route => $"{route.Path} {route.Method}", StringComparer.Ordinal))
        {
            (document["paths"]![route.Path] ??= new JsonObject())[route.Method.ToLowerInvariant()] = Operation(route);
        }

        var components = document["components"]!;
        components["responses"]!["Error"]!["content"] = Content("application/json", schemas.Of(typeof(ErrorJson)));
        components["schemas"] = schemas.All();
        return document;
    }

    private JsonObject Operation(ApiRoute route)
    {
        var (method, isAction) = (route.Handler.Method, route is { Method: "POST", IsDirect: false });
        var operation = new JsonObject
        {
            ["operationId"] = JsonNamingPolicy.CamelCase.ConvertName(method.Name.Replace("Async", "")),
            ["summary"] = XmlDocs.SummaryOf(method)
                ?? throw new InvalidOperationException($"{method.Name} needs a summary"),
            ["x-role"] = RoleOf(route),
        };
        JsonArray parameters =
        [
            .. route
                .Path.Split('/')
                .Where(part => part.StartsWith('{'))
                .Select(part => Parameter(PathParameters.Single(one => one.Name == part[1..^1]), "path")),
            .. isAction
                ? ActionHeaders.Select(one => Parameter(one, "header"))
                : route.Parameters.Select(one => Parameter(one, "query")),
        ];
        if (parameters.Count > 0)
        {
            operation["parameters"] = parameters;
        }

        operation["responses"] = Responses(route);
        if (isAction)
        {
            var body = new JsonObject
            {
                ["required"] = true,
                ["content"] = Content("application/json", Body(route.Parameters)),
            };
            operation.Insert(operation.Count - 1, "requestBody", body);
            operation["responses"]!["200"]!["headers"] = new JsonObject
            {
                ["Command-Result"] = new JsonObject { ["$ref"] = "#/components/headers/CommandResult" },
            };
        }

        return operation;
    }

    private JsonObject Parameter(ApiParameter parameter, string place)
    {
        var described = new JsonObject
        {
            ["name"] = parameter.Name,
            ["in"] = place,
            ["description"] = parameter.Description,
            ["schema"] = schemas.Of(parameter),
        };
        if (place == "path" || parameter.IsRequired)
        {
            described.Insert(2, "required", true);
        }

        return described;
    }

    private JsonObject Body(IReadOnlyList<ApiParameter> members)
    {
        var body = new JsonObject { ["type"] = "object", ["properties"] = new JsonObject() };
        Describe(body, members);
        if (members.Any(one => one.IsRequired))
        {
            body["required"] = OpenApiSchemas.ListOf(members.Where(one => one.IsRequired).Select(one => one.Name));
        }

        body["additionalProperties"] = false;
        return body;
    }

    private void Describe(JsonObject schema, IEnumerable<ApiParameter> members)
    {
        foreach (var member in members)
        {
            var described = schemas.Of(member);
            described["description"] = member.Description;
            schema["properties"]![member.Name] = described;
        }
    }

    private JsonObject Responses(ApiRoute route)
    {
        var content = route.Reply is { } reply ? Content("application/json", schemas.Of(reply)) : [];
        if (route.TextType is { } type)
        {
            content[type] = new JsonObject { ["schema"] = new JsonObject { ["type"] = "string" } };
        }

        var responses = new JsonObject();
        if (content.Count > 0)
        {
            responses["200"] = new JsonObject { ["description"] = "Success.", ["content"] = content };
        }

        foreach (var other in XmlDocs.Of(route.Handler.Method)!.Elements("response"))
        {
            responses[other.Attribute("code")!.Value] = new JsonObject { ["description"] = XmlDocs.TextOf(other) };
        }

        responses["default"] = new JsonObject { ["$ref"] = "#/components/responses/Error" };
        return responses;
    }
}
