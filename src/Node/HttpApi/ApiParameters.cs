using System.Text.Json;
using ClusterRas.Fabric;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using static ClusterRas.Node.HttpApi.ApiError;

namespace ClusterRas.Node.HttpApi;

/// <summary>Reads the query or the JSON body of a request as text. It refuses unknown names and empty values, which would select everything.</summary>
internal static class ApiParameters
{
    // Twice the longest host list.
    private const int BodyBytesMax = 2 * HostList.LengthMax;

    public static async Task<Dictionary<string, string[]>> ReadAsync(
        HttpRequest request,
        string[] known,
        CancellationToken stop
    )
    {
        if (!HttpMethods.IsPost(request.Method))
        {
            return ReadQuery(request, known);
        }

        return request.Query.Count > 0
            ? throw Invalid("an action takes its parameters in the JSON body, not in the query")
            : Checked(await ReadBodyAsync(request, stop), known);
    }

    public static Dictionary<string, string[]> ReadQuery(HttpRequest request, string[] known) =>
        Checked(
            request.Query.ToDictionary(
                static pair => pair.Key,
                static pair => pair.Value.Select(static value => value ?? "").ToArray()
            ),
            known
        );

    /// <summary>The near match, or else all choices.</summary>
    public static string Advice(string word, IReadOnlyCollection<string> choices) =>
        (Spelling.Closest(word, choices), choices.Count) switch
        {
            ({ } near, _) => $"did you mean {near}?",
            (_, 0) => "this request takes none",
            _ => $"expected one of: {string.Join(", ", choices)}",
        };

    private static Dictionary<string, string[]> Checked(Dictionary<string, string[]> given, string[] known)
    {
        foreach (var (name, values) in given)
        {
            if (!known.Contains(name))
            {
                throw Invalid($"unknown parameter {Spelling.Shown(name)}; {Advice(name, known)}");
            }

            if (values.Length == 0 || values.Any(string.IsNullOrWhiteSpace))
            {
                throw Invalid($"{name} is empty; nothing was selected or changed");
            }
        }

        return given;
    }

    private static async Task<Dictionary<string, string[]>> ReadBodyAsync(HttpRequest request, CancellationToken stop)
    {
        // Another site's page cannot send this type with a browser's cookie or certificate, because no preflight is granted.
        if (!request.HasJsonContentType())
        {
            throw Invalid("send a JSON object with the header Content-Type: application/json");
        }

        request.HttpContext.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize =
            BodyBytesMax;
        try
        {
            using var body = await JsonDocument.ParseAsync(
                request.Body,
                new() { AllowDuplicateProperties = false },
                stop
            );
            return body.RootElement.ValueKind == JsonValueKind.Object
                ? body.RootElement.EnumerateObject().ToDictionary(static member => member.Name, Values)
                : throw Invalid("the body must be a JSON object");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw Invalid($"the body is not valid JSON: {Spelling.Plain(error.Message, 200)}");
        }
        catch (IOException)
        {
            throw Invalid($"the body is incomplete, or larger than {BodyBytesMax} bytes");
        }
    }

    private static string[] Values(JsonProperty member)
    {
        return member.Value.ValueKind == JsonValueKind.Array
            ? [.. member.Value.EnumerateArray().Select(Text)]
            : [Text(member.Value)];

        string Text(JsonElement value) =>
            value.ValueKind switch
            {
                JsonValueKind.String => value.GetString()!,
                JsonValueKind.Null => "",
                JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
                _ => throw Invalid($"{Spelling.Shown(member.Name)} must be a plain value, or a list of them"),
            };
    }
}
