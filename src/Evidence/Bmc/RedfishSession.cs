using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterRas.Fabric;

namespace ClusterRas.Evidence.Bmc;

/// <summary>Reads documents from one Redfish service. It logs in at its first read, and out when it is disposed.</summary>
/// <remarks>The login goes only to the inventory's address: no proxy, and no link or redirect to another host.</remarks>
internal sealed class RedfishSession(BmcTarget bmc, bool verifiesCertificate) : IAsyncDisposable
{
    public const string Root = "/redfish/v1/";

    private const int RedirectsMax = 3;

    private static readonly TimeSpan LogoutTimeout = TimeSpan.FromSeconds(5);

    private readonly Uri origin = new($"https://{bmc.Address}");
    private HttpClient http = RedfishClient.Create(verifiesCertificate, offersOlderSuites: false);
    private bool hasTriedOlderSuites;
    private bool isLoggedIn;
    private Uri? session;

    /// <summary>The BMC's clock at its last reply; null: it did not say.</summary>
    public DateTimeOffset? Date { get; private set; }

    /// <summary>A string property; empty: it is missing or something else.</summary>
    public static string Text(JsonElement parent, string name) => TextOf(Child(parent, name));

    /// <summary>A string; empty: it is something else.</summary>
    public static string TextOf(JsonElement value)
    {
        try
        {
            return value.ValueKind == JsonValueKind.String ? value.GetString()! : "";
        }
        catch (InvalidOperationException)
        {
            // It escapes half of a surrogate pair.
            return "";
        }
    }

    /// <summary>An integer property; null: it is missing or something else.</summary>
    public static int? Number(JsonElement parent, string name) =>
        Child(parent, name) is { ValueKind: JsonValueKind.Number } value && value.TryGetInt32(out var number)
            ? number
            : null;

    /// <summary>A property, or an undefined element.</summary>
    public static JsonElement Child(JsonElement parent, string name) =>
        parent.ValueKind == JsonValueKind.Object && parent.TryGetProperty(name, out var child) ? child : default;

    public static List<JsonElement> Items(JsonElement parent, string name) =>
        Child(parent, name) is { ValueKind: JsonValueKind.Array } items ? [.. items.EnumerateArray()] : [];

    /// <summary>The path that a reference names; empty: none.</summary>
    public static string Link(JsonElement reference) => Text(reference, "@odata.id");

    /// <summary>A date property in seconds; null: it is missing or not a date.</summary>
    public static long? TimeOf(JsonElement parent, string name) =>
        DateTimeOffset.TryParse(
            Text(parent, name),
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var time
        )
            ? time.ToUnixTimeSeconds()
            : null;

    /// <summary>The reason that was given to <see cref="Failure"/>.</summary>
    public static string ReasonOf(IOException failure) => failure.Message.Split(": Redfish: ", 2)[^1];

    public IOException Failure(string reason) => new($"{bmc}: Redfish: {Spelling.Plain(reason, 300)}");

    /// <exception cref="IOException">It cannot be read.</exception>
    public async Task<JsonElement> GetAsync(string path, CancellationToken stop)
    {
        if (!isLoggedIn)
        {
            await LoginAsync(stop);
            isLoggedIn = true;
        }

        using var reply = await SendAsync(HttpMethod.Get, Resolve(path), null, stop);
        return reply.IsSuccessStatusCode
            ? await ParseAsync(reply, stop) ?? throw Failure($"{path} is not JSON")
            : throw Refusal(reply, path);
    }

    // A BMC has few sessions, and one that is left open can lock everybody out until it expires.
    public async ValueTask DisposeAsync()
    {
        try
        {
            using var timeout = new CancellationTokenSource(LogoutTimeout);
            if (session is not null)
            {
                (await SendAsync(HttpMethod.Delete, session, null, timeout.Token)).Dispose();
            }
        }
        catch (Exception error) when (error is IOException or OperationCanceledException)
        {
            // The BMC expires it.
        }

        http.Dispose();
    }

    private static async Task<JsonElement?> ParseAsync(HttpResponseMessage reply, CancellationToken stop)
    {
        // Through a string, so that a byte order mark or a byte that is not UTF-8 does no harm.
        using var body = new StreamReader(await reply.Content.ReadAsStreamAsync(stop));
        try
        {
            return JsonElement.Parse(await body.ReadToEndAsync(stop));
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task LoginAsync(CancellationToken stop)
    {
        using var root = await SendAsync(HttpMethod.Get, Resolve(Root), null, stop);
        var links = Child(await ParseAsync(root, stop) ?? default, "Links");
        if (Link(Child(links, "Sessions")) is { Length: > 0 } sessions)
        {
            // Not cancellable, because only the reply says which session to close.
            var login = new JsonObject { ["UserName"] = bmc.Login.User, ["Password"] = bmc.Login.Password };
            using var reply = await SendAsync(
                HttpMethod.Post,
                Resolve(sessions),
                login.ToJsonString(),
                CancellationToken.None
            );
            if (reply.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
            {
                throw Refusal(reply, sessions);
            }

            if (reply.IsSuccessStatusCode && reply.Headers.TryGetValues("X-Auth-Token", out var tokens))
            {
                http.DefaultRequestHeaders.TryAddWithoutValidation("X-Auth-Token", tokens.First());
                var created = await ParseAsync(reply, CancellationToken.None) ?? default;
                var location = reply.Headers.Location?.OriginalString ?? Link(created);
                session = location.Length > 0 ? Resolve(location) : null;
                return;
            }
        }

        // It has no sessions, or none left.
        var basic = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{bmc.Login.User}:{bmc.Login.Password}"));
        http.DefaultRequestHeaders.Authorization = new("Basic", basic);
    }

    /// <summary>Takes only the path of a link. A BMC may name itself by another host name.</summary>
    private Uri Resolve(string link) =>
        Uri.TryCreate(origin, link, out var uri) && link.Length > 0 && uri.Scheme is "https" or "http"
            ? new($"https://{bmc.Address}{uri.PathAndQuery}")
            : throw Failure("a document lacks a link that is needed");

    private IOException Refusal(HttpResponseMessage reply, string path) =>
        Failure(
            reply.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden
                ? $"HTTP {(int)reply.StatusCode}; check the user and password"
                : $"HTTP {(int)reply.StatusCode} for {path}"
        );

    private async Task<HttpResponseMessage> SendAsync(HttpMethod method, Uri uri, string? json, CancellationToken stop)
    {
        try
        {
            for (var redirects = 0; ; redirects++)
            {
                using var request = new HttpRequestMessage(method, uri);
                request.Content = json is null
                    ? null
                    : new StringContent(json, new MediaTypeHeaderValue("application/json"));

                // The login needs a new connection: it is not repeated if the BMC has closed the old one.
                request.Headers.ConnectionClose = !isLoggedIn;
                var reply = await http.SendAsync(request, stop);
                Date = reply.Headers.Date;
                if (
                    (int)reply.StatusCode / 100 != 3
                    || reply.Headers.Location is not { } next
                    || redirects == RedirectsMax
                )
                {
                    return reply;
                }

                reply.Dispose();
                uri = Resolve(next.OriginalString);
            }
        }
        catch (HttpRequestException error)
            when (!isLoggedIn && !hasTriedOlderSuites && RedfishClient.MayLackSuites(error))
        {
            http.Dispose();
            (http, hasTriedOlderSuites) = (RedfishClient.Create(verifiesCertificate, offersOlderSuites: true), true);
            return await SendAsync(method, uri, json, stop);
        }
        catch (HttpRequestException error)
        {
            throw Failure(RedfishClient.Explain(error));
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw Failure("no answer");
        }
    }
}
